package intentapi_test

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/topology"
)

// TestRevocationBeforeWaves commits a revocation together with another change. last is what the last wave's cluster has during the
// rollout, and what all clusters have after its abort.
func TestRevocationBeforeWaves(t *testing.T) {
	const (
		pattern = `sa/(kiosk|web)|/call-\w|2099-\S+Z|192\.0\.2\.0/24|8081|timeout: 9s`
		both    = "clients: [till, kiosk]"
		timed   = "{name: kiosk, until: '2099-01-01T00:00:00Z'"
	)
	type version struct{ group, stock, pay string }
	for name, test := range map[string]struct {
		before, after version
		last          string
	}{
		"a removal":            {version{stock: both}, version{stock: "clients: [till], " + slowRoute}, ""},
		"a shorter allow list": {version{stock: "clients: [{name: kiosk, allow: [GET /call-a, GET /call-b]}]"}, version{stock: "clients: [{name: kiosk, allow: [GET /call-a]}], " + slowRoute}, "/call-a sa/kiosk"},
		"a group-wide client":  {version{group: "clients: [kiosk]", stock: "clients: [till]"}, version{group: "sidecarScope: true", stock: "clients: [till]"}, ""},
		"a grant elsewhere":    {version{stock: both}, version{stock: "clients: [till]", pay: "web"}, ""},
		"a time":               {version{stock: both}, version{stock: "clients: [till, " + timed + "}], " + slowRoute}, "2099-01-01T00:00:00Z sa/kiosk"},

		"a group-wide client that another service keeps": {
			version{group: "clients: [kiosk]", stock: "clients: [till]"}, version{stock: "clients: [till], " + slowRoute, pay: "kiosk"}, "",
		},
		"a neighbor that would open a call": {
			version{stock: "clients: [kiosk, {name: web, serviceAccount: pay, namespaces: [prod, x]}]"},
			version{stock: "clients: [{name: web, serviceAccount: pay, namespaces: [x]}], " + slowRoute},
			"",
		},

		"a group-wide client of a service that opens": {
			version{group: "clients: [kiosk]", stock: "clients: [till]"}, version{stock: "authorization: open"}, "sa/kiosk",
		},
		"a grant to the same app":  {version{stock: both}, version{stock: "clients: [till]", pay: "kiosk"}, "sa/kiosk"},
		"a grant at the same pods": {version{stock: both}, version{stock: "clients: [till, web]"}, "sa/kiosk"},
		"another name":             {version{stock: both}, version{stock: "clients: [till, {name: web, serviceAccount: kiosk}]"}, "sa/kiosk"},
		"altered requests":         {version{stock: both}, version{stock: "clients: [till], " + alteringRoute}, "sa/kiosk"},
		"a time and a grant": {
			version{stock: "clients: [{name: kiosk, allow: [GET /call-a]}]"}, version{stock: "clients: [" + timed + "}]"}, "/call-a 2099-01-01T00:00:00Z sa/kiosk",
		},
		"a time for a group-wide client, and a grant": {
			version{group: "clients: [kiosk]", stock: "clients: [till]"},
			version{group: "clients: [kiosk]", stock: "clients: [web, " + timed + "}]"},
			"2099-01-01T00:00:00Z sa/kiosk",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			write := func(v version) {
				r.group("prod", v.group)
				r.service("stock", v.stock)
				r.service("pay", "globalName: pay.example.com, clients: [till, "+v.pay+"]")
			}
			write(test.before)
			r.apply(200)
			write(test.after)
			rollout := r.startRollout()
			diff(t, "the last wave", test.last, r.matches("shop-3", pattern))
			r.abort(rollout)
			r.expect(pattern, test.last, test.last)
		})
	}
}

// TestHeldServiceStaysClosed removes a service's exposure together with the last client that limits its outside callers.
func TestHeldServiceStaysClosed(t *testing.T) {
	s := startStaffedHospital(t, hospital{}, "").admin
	s.must(202, "POST", "/v2/apply?confirm=true&"+withStrategy(firstClinic)[1:], hospital{"expose": "", "office": "", "records": timeoutRoute}.emr(), yamlHeader)
	held := s.store.State().BeforeRollouts()
	portal := held.Get(portalURL)
	diff(t, "exposed, limited, with its client", []bool{true, true, false},
		[]bool{portal.ServiceSpec().IsExposed(), topology.RestrictsAddresses(held, portal), held.Get(portalURL+"/clients/office") != nil})
}

const firstClinic = `{"waves":[{"clusters":["clinic-1"]}],"soak":"1h"}`

// TestRemovalsThatOpenCalls removes a client whose absence admits a refused call, from its document and by name.
func TestRemovalsThatOpenCalls(t *testing.T) {
	const denied = "{name: intern, deny: ['* /admin']},"
	out := &transcript{}
	for _, test := range []struct {
		name     string
		settings hospital
	}{
		{"it uses the account of another service", hospital{"intern": "{name: intern, serviceAccount: portal},"}},
		{"another client has cidrs", hospital{"intern": denied, "newClient": "{name: monitor, cidrs: [192.0.2.0/24]}"}},
		{"its cidrs limit another client", hospital{"intern": "{name: intern, cidrs: [192.0.2.0/24], deny: ['* /admin']},"}},
		{"a port is open", hospital{"intern": denied, "records": "openPorts: [9090],"}},
		{"a policy is kept", hospital{"intern": denied, "records": "keptPolicies: [{name: own, action: ALLOW}],"}},
		{"a gateway checks the addresses", tcpHospital.with(hospital{
			"records": "expose: {},", "ward": "", "newClient": "{name: office, cidrs: [192.0.0.0/16]}",
			"intern": "{name: intern, app: outsider, cidrs: [192.0.2.0/24], deny: [{ports: [8080]}]},",
		})},
		{"the pods have no proxy", hospital{
			"records": "mesh: no-proxy,", "ward": "", "reports": "", "groupClients": "",
			"intern": "{name: intern, cidrs: [192.0.2.0/24], deny: [{ports: [8080]}]},", "newClient": "{name: office, cidrs: [192.0.0.0/16]}",
		}},
	} {
		staff := startStaffedHospital(t, test.settings, protectedEMR)
		removed := test.settings.with(hospital{"intern": ""})
		out.apply(staff.ops, test.name+": an editor removes it", "", removed.emr())
		out.apply(staff.admin, test.name+": an admin removes it", "", removed.emr())
		fmt.Fprintln(out, "the editor also changes a route:", edit("", "portal", timeoutRoute).try(staff.ops, removed))

		staff.ops.must(200, "DELETE", recordsURL+"/clients/intern", "")
		fmt.Fprintf(out, "after the editor deletes it by name: %s\n", strings.TrimSpace(staff.ops.must(200, "GET", recordsURL+"/clients/intern", "").body))
		diff(t, test.name+": whether it counts as deleted", true, staff.ops.intentStatus("client/emr/prod/records/intern").Deleted != nil)
	}
	golden.Check(t, "testdata/opening-removals.txt", regexp.MustCompile(`http://[\d.:]+#`).ReplaceAllString(out.String(), ""))
}

// TestWavesInProtectedNamespace sends ordinary commits with a strategy, as the documented pipeline does.
func TestWavesInProtectedNamespace(t *testing.T) {
	usual := hospital{"records": "openPorts: [9090],", "reportsPlacement": "clusters: [dc-1, clinic-1, clinic-2]"}
	out := &transcript{}
	for _, w := range []way{
		edit("a timeout", "portal", timeoutRoute),
		edit("a revocation and a timeout", "reports", "", "portal", timeoutRoute),
		edit("a time and a timeout", "reports", "{name: reports, project: billing, group: prod, until: '2099-01-01 12:00+0100'},", "portal", timeoutRoute),
		edit("no exposure", "expose", ""),
		edit("no open port", "records", ""),
		edit("a smaller placement", "reportsPlacement", "clusters: [dc-1, clinic-1]"),
		edit("no exposure, and a timeout", "expose", "", "portal", timeoutRoute),
		edit("a route that blocks a path", "portal", blockingRoute),
		edit("a client and its app removed, and a timeout", "reports", "", "reportsApp", "ledger", "portal", timeoutRoute),
	} {
		s := startStaffedHospital(t, usual, protectedEMR).ops
		send := func(confirmation string) reply {
			query := withStrategy(firstClinic) + "&set=main&confirmations=" + url.QueryEscape(confirmation)
			return s.do("POST", "/v2/apply"+query, usual.with(w.settings).documents(), yamlHeader)
		}
		r := send("")
		fmt.Fprintf(out, "== %s\n", w.title)
		if r.status == 409 {
			var p problem.Problem
			parseInto(t, r.body, &p)
			fmt.Fprintf(out, "needs a confirmation: %q\n", p.Losses.Effects)
			r = send(p.Losses.Confirmation)
		}
		fmt.Fprintln(out, r.status)
		for _, w := range r.namedWarnings(t) {
			if strings.HasPrefix(string(w.Name), "Revocation") || w.Name == warning.RolloutBypassed {
				fmt.Fprintf(out, "%s: %s\n", w.Name, w.Message)
			}
		}
	}
	golden.Check(t, "testdata/protected-waves.txt", out.String())
}

func TestRoutesInProtectedNamespace(t *testing.T) {
	canary := func(weight int) string {
		return fmt.Sprintf(`routes: [{name: old, match: [{path: {prefix: /v1}}], rewrite: {path: /}},
  {name: canary, split: [{weight: %d, version: {labels: {v: '2'}}}, {weight: %d, version: {labels: {v: '1'}}}]}],`, weight, 100-weight)
	}
	for name, test := range map[string]struct{ before, after, want string }{
		"a block ends":                     {blockingRoute, "", "refused"},
		"a block becomes partial":          {blockingRoute, strings.Replace(blockingRoute, "100", "99", 1), "refused"},
		"a route passes a block":           {blockingRoute, strings.Replace(blockingRoute, "[", "[{name: first, timeout: 1s}, ", 1), "refused"},
		"a partial abort ends":             {strings.Replace(blockingRoute, "100", "50", 1), "", "passes"},
		"a split moves beside a rewrite":   {canary(50), canary(10), "passes"},
		"a match changes beside a rewrite": {canary(50), strings.Replace(canary(50), "/v1", "/v2", 1), "refused"},
	} {
		s := startStaffedHospital(t, hospital{"records": test.before}, protectedEMR).ops
		diff(t, name, test.want, edit(name, "records", test.after).try(s, hospital{}))
	}
}

func TestApproverWithoutRole(t *testing.T) {
	staff := startStaffedHospital(t, hospital{}, protectedEMR)
	staff.admin.must(200, "POST", "/v2/delete", `{"names": ["rolebinding/officer"]}`)
	const want = "an approver applies the change, and so needs the editor role too"
	if body := staff.officer.must(403, "POST", "/v2/apply", hospital{}.emr(), yamlHeader).body; !strings.Contains(body, want) {
		t.Errorf("got %s, want %q in it", body, want)
	}
}

// TestNewIdentityIsNoRemoval checks that a grant doesn't skip the waves without a confirmation, although its abort is a grant too.
func TestNewIdentityIsNoRemoval(t *testing.T) {
	s := startStaffedHospital(t, hospital{}, protectedEMR).officer
	s.must(409, "POST", "/v2/apply"+withStrategy(firstClinic), hospital{"wardApp": "serviceAccount: nurse"}.emr(), yamlHeader)
}

// TestAbortKeepsNoClientOfNewGroup checks that the stored objects stay valid.
func TestAbortKeepsNoClientOfNewGroup(t *testing.T) {
	r := newRepository(t)
	r.group("other", "")
	r.service("stock", "clients: [till, kiosk, {name: web, group: other, allow: [], deny: ['* /admin']}], "+slowRoute)
	r.abort(r.startRollout())
	r.must(404, "GET", "/v2/projects/retail/groups/prod/services/stock/clients/web", "")
}

func TestDeleteManyClients(t *testing.T) {
	clients, names := "{name: intern, serviceAccount: portal},", `"client/emr/prod/records/intern"`
	for i := range 40 {
		clients += fmt.Sprintf("{name: c%d, app: intern, serviceAccount: c%[1]d},", i)
		names += fmt.Sprintf(`, "client/emr/prod/records/c%d"`, i)
	}
	s := startStaffedHospital(t, hospital{"intern": clients}, protectedEMR).ops
	s.must(200, "POST", "/v2/delete", `{"names": [`+names+`]}`)
	var left []string
	for client := range s.store.State().ListStored(intent.KindClient, recordsURL) {
		left = append(left, client.Path.Name())
	}
	diff(t, "the remaining clients", []string{"intern", "reports", "ward"}, left)
}
