package intentapi_test

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// unhealthyNames holds the values of the path parameters that name the objects of [startUnhealthy].
var unhealthyNames = map[string][]string{
	"{provider}":        {"acme"},
	"{cluster}":         {"acme~north", "acme~south", "acme~unused", "north"},
	"{project}":         {"shop"},
	"{group}":           {"depot", "empty"},
	"{service}":         {"stock", "scale", "archive", "labels", "prices", "vault", "returns"},
	"{client}":          {"till", "picker"},
	"{clientRule}":      {"read"},
	"{route}":           {"slow"},
	"{externalService}": {"tax"},
	"{istioResource}":   {"logs"},
	"{applySet}":        {"depot"},
	"{logicalCloud}":    {"depot"},
	"{reference}":       {"latest"},

	// EMCO's paths
	"{compositeApp}": {"default"},
	"{version}":      {"v1"},
	"{tg}":           {"default"},
	"{inbound}":      {"stock", "returns"},
	"{ap}":           {"read"},
	"{rule}":         {"slow"},
	"{outbound}":     {"tax"},
	"{name}":         {"logs"},
}

// startUnhealthy starts a hub with the fleet in testdata/unhealthy.yaml, and an active rollout. One cluster is connected, and the others
// have never been. It also returns the rollout's name.
func startUnhealthy(t *testing.T) (*server, string) {
	t.Helper()
	s := start(t)
	fleet := testfile.Read(t, "testdata/unhealthy.yaml")
	s.must(200, "POST", "/v2/apply?set=depot&dryRun=true", fleet, "Content-Type: application/yaml")
	s.must(200, "POST", "/v2/apply?set=depot", fleet, "Content-Type: application/yaml")
	s.putSpec(201, "/v2/projects/shop/logical-clouds/depot", `"namespace":"depot"`)
	s.must(201, "POST", acmePrefix+"south/join-tokens", "{}")
	s.stayInSync("north")

	const stock = "/v2/projects/shop/groups/depot/services/stock"
	started := s.must(202, "PATCH", stock+allAtOnce, `{"spec":{"routes":[{"name":"slow","timeout":"9s"}]}}`, mergePatchHeader)
	return s, started.member(t, "name").(string)
}

// TestEveryReadOfUnhealthyFleet sends each GET operation of the OpenAPI document. [server.do] checks the responses.
func TestEveryReadOfUnhealthyFleet(t *testing.T) {
	t.Parallel()
	s, rollout := startUnhealthy(t)
	names := maps.Clone(unhealthyNames)
	names["{rollout}"] = []string{rollout}
	for _, noun := range document.Nouns {
		names["{kind}"] = append(names["{kind}"], string(noun.Kind))
	}

	queries := map[string][]string{
		"/v2/traffic": {
			"", "?drawing=true", "?cluster=acme/north", "?cluster=acme/south", "?cluster=acme/unused", "?path=group/shop/empty",
		},
		"/v2/calls":         {"?app=till", "?app=picker", "?app=vault"},
		"/v2/resolve":       {"?kind=service&name=stock"},
		"/v2/audited-calls": {"?path=group/shop/depot", "?path=group/shop/empty"},
		"/v2/diff":          {"?from=1"},
		"/v2/history":       {"", "?omitObjects=true", "?by=nobody"},
	}
	for _, service := range append(slices.Clone(names["{service}"]), "tax") {
		name := "service/" + service
		if service == "tax" {
			name = "externalservice/tax"
		}
		queries["/v2/callers"] = append(queries["/v2/callers"], "?service="+name)
		queries["/v2/caller-periods"] = append(queries["/v2/caller-periods"], "?from=1&service="+name)
		for _, client := range names["{client}"] {
			call := "?service=" + name + "&client=" + client
			queries["/v2/why"] = append(queries["/v2/why"], call, call+"&method=GET&path=/items")
		}
	}

	// The fleet has nothing that these operations could return.
	lacksObjects := regexp.MustCompile(`/(mesh-ca|agent-ca|login)$|/(docs|leases|role-bindings|generators|shared-tokens|blobs)/|` +
		`{(clusterLabel|clusterReference|placementIntent|groupIntent)}`)
	paths := asMap(s.openapi.tree["paths"])
	for _, template := range slices.Sorted(maps.Keys(paths)) {
		if asMap(paths[template])["get"] == nil || strings.HasSuffix(template, "/watch") {
			continue
		}
		var statuses []int
		for _, path := range expandTemplate(template, names) {
			if queries[template] == nil {
				statuses = append(statuses, s.do("GET", path, "").status)
			}
			for _, query := range queries[template] {
				statuses = append(statuses, s.must(200, "GET", path+query, "").status)
			}
		}
		if slices.Max(statuses) >= 500 || (!slices.Contains(statuses, http.StatusOK) && !lacksObjects.MatchString(template)) {
			t.Errorf("GET %s: statuses %v, want a 200 and no server error: extend the fleet or the queries", template, statuses)
		}
	}

	// [server.stream] checks the events.
	for _, path := range []string{"/v2/status/watch", "/v2/watch?sinceRevision=0", "/v2/services?watch=true&sinceRevision=0"} {
		next(t, s.stream(t.Context(), path))
	}
}

var pathParameter = regexp.MustCompile(`\{\w+\}`)

// expandTemplate returns the paths with all combinations of the parameters' values. A parameter without values becomes "missing".
func expandTemplate(template string, values map[string][]string) (paths []string) {
	parameter := pathParameter.FindString(template)
	if parameter == "" {
		return []string{template}
	}
	choices := values[parameter]
	if choices == nil {
		choices = []string{"missing"}
	}
	for _, value := range choices {
		paths = append(paths, expandTemplate(strings.Replace(template, parameter, value, 1), values)...)
	}
	return paths
}

// TestOmittedListStaysOmitted reads a client without `allow`, which may send any request, and one with an empty list, which may send none.
func TestOmittedListStaysOmitted(t *testing.T) {
	t.Parallel()
	s, _ := startUnhealthy(t)
	const stock = "/v2/projects/shop/groups/depot/services/stock"
	want := parse(t, `[{"name":"picker","allow":[]},"scale"]`)
	clients := func(object any) []any {
		isTill := func(client any) bool { return asMap(client)["name"] == "till" }
		return slices.DeleteFunc(asMap(asMap(object)["spec"])["clients"].([]any), isTill)
	}
	diff(t, "the document", want, any(clients(s.must(200, "GET", stock, "").decoded(t))))
	history := s.must(200, "GET", stock+"/history", "").items(t)
	diff(t, "the history", want, any(clients(asMap(history[len(history)-1])["after"])))
}
