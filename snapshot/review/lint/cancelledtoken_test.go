package lint

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// faultsOf returns a line for each fault that find reports for a service with the given spec. It marks those that are never refused.
func faultsOf(t *testing.T, find faultFinder, spec string) (lines []string) {
	t.Helper()
	st := fleettest.ApplyDocuments(t, state.New(), fleettest.FormatDocument("Group", "name: prod, project: shop", "namespace: shop")+
		fleettest.FormatDocument("Service", "name: api, project: shop, group: prod", "labels: {app: api}", spec))
	for _, f := range find(st, st.Get("/v2/projects/shop/groups/prod/services/api")) {
		line := f.Intent.Parent().Name() + "/" + f.Intent.Name() + ": " + f.Message
		if f.isGuess || f.isExcused {
			line = "accepted: " + line
		}
		lines = append(lines, line)
	}
	return lines
}

// TestCancelledTokens puts rules that need no token beside a rule that requires one for some paths.
func TestCancelledTokens(t *testing.T) {
	const service = `ports: [{port: 80, targetPort: 80, protocol: HTTP}, {port: 81, targetPort: 81, protocol: HTTP},
  {port: 82, targetPort: 82, protocol: TCP}],
  expose: {hosts: [api.example]}, jwt: [{issuer: i, jwksUri: "https://i.example/keys", audiences: [shop]}], `
	words := strings.NewReplacer(
		"PUBLIC", "name: public, cidrs: [0.0.0.0/0]",
		"OFFICE", "name: office, cidrs: [192.0.2.0/24]",
		"ADMIN", "paths: [/admin/*], users: [{issuer: i}]",
		"ROLE", `when: [{key: "request.auth.claims[role]", values: [admin]}]`,
		"READ", "methods: [GET], anonymous: true",
		"TOKENLESS", `when: [{key: request.auth.principal, notValues: ["*"]}]`,
	)
	cancelled := func(rule, calls, by string) string {
		return rule + ": " + calls + " needs no token, because rule " + by + " also allows it: list only the public paths in that rule, " +
			"list only other methods in this rule, or add a deny rule as in `meshwright help tasks/token#make-all-but-one-path-public`"
	}
	read := cancelled("public/allow-1", "GET /admin/*", "public/allow-2")
	inMesh := "accepted: " + cancelled("web/allow-1", "GET /admin/*", "web/allow-get")

	for clients, want := range map[string]string{
		"{PUBLIC, allow: [{ADMIN}, {READ}]}":                                       read,
		"{PUBLIC, allow: [{ADMIN, methods: [GET, PUT]}, {READ, paths: [/*]}]}":     read,
		"{PUBLIC, allow: [{ADMIN}, {READ, ports: [80]}]}":                          read,
		"{PUBLIC, allow: [{ADMIN}, {READ}], deny: [{paths: [/other], TOKENLESS}]}": read,
		"{PUBLIC, allow: [{ADMIN}, {anonymous: true, paths: [/*]}]}":               cancelled("public/allow-1", "* /admin/*", "public/allow-2"),
		"{PUBLIC, allow: [{READ}]}, {OFFICE, allow: [{ADMIN}]}":                    cancelled("office/allow-1", "GET /admin/*", "public/allow-1"),
		"{name: web, allow: [{ADMIN}, 'GET *']}":                                   inMesh,
		"{PUBLIC, allow: [{paths: [/admin/*], ROLE}, {READ}]}":                     read,

		// Each of the remedies.
		"{PUBLIC, allow: [{ADMIN}, {READ, paths: [/items/*]}]}":                    "",
		"{PUBLIC, allow: [{ADMIN, methods: [PUT]}, {READ}]}":                       "",
		"{PUBLIC, allow: [{ADMIN}, {READ}], deny: [{paths: [/admin], TOKENLESS}]}": "",

		// Deliberate exemptions.
		"{PUBLIC, allow: [{ADMIN}, {READ, paths: [/admin/login]}]}":         "",
		"{PUBLIC, allow: [{ADMIN}, {READ, paths: [/admin/*]}]}":             "",
		"{PUBLIC, allow: [{ADMIN}, {methods: [OPTIONS], anonymous: true}]}": "",
		"{PUBLIC, allow: [{paths: [/*], users: [{issuer: i}]}, {READ}]}":    "",
		"{PUBLIC, allow: [{ADMIN}]}, {OFFICE, allow: [{READ}]}":             "",

		// Rules for other calls.
		"{PUBLIC, allow: [{ADMIN, ports: [81]}, {READ, ports: [80]}]}": "",
		"{name: web, allow: [{ADMIN}, {ports: [82]}]}":                 "",
		"{name: web, allow: [{ADMIN}]}, {name: job, allow: ['GET *']}": "",
		"{name: web, allow: [{ADMIN}, '* *']}":                         "", // AllowConditionShadowed reports it
	} {
		got := faultsOf(t, cancelledTokens, service+"clients: ["+words.Replace(clients)+"]")
		if diff := cmp.Diff(want, strings.Join(got, "\n")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", clients, diff)
		}
	}
}
