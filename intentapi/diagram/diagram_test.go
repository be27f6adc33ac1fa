package diagram

import (
	"encoding/xml"
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// TestDiagrams renders the fleet in testdata/fleet.yaml in each format, and compares the results with golden files.
func TestDiagrams(t *testing.T) {
	st := fleettest.ReadFleet(t, "testdata/fleet.yaml")
	g, err := traffic.NewGraph(t.Context(), st, traffic.Query{})
	if err != nil {
		t.Fatal(err)
	}
	inSync := why.QueryContext{
		State: st, CanSee: func(intent.Path, ...intent.Path) bool { return true },
		Confirmed: func(clusters ...intent.Path) map[intent.Path]why.Confirmation {
			revisions := map[intent.Path]why.Confirmation{}
			for _, cluster := range clusters {
				revisions[cluster] = why.Confirmation{Revision: st.Revision()}
			}
			return revisions
		},
	}
	if err := why.AddOutcomes(t.Context(), inSync, g, ""); err != nil {
		t.Fatal(err)
	}
	svg, err := SVG(g)
	if err != nil {
		t.Fatal(err)
	}
	for file, got := range map[string]string{"../../docs/images/calls.svg": svg, "testdata/calls.dot": DOT(g), "testdata/calls.mermaid": Mermaid(g)} {
		golden.Check(t, file, got)
	}
}

// TestOutcomes checks that an arrow shows the outcomes of a call that the configuration allows.
func TestOutcomes(t *testing.T) {
	works := response.Outcome{Verdict: response.VerdictUnknown, Cause: response.CauseDependsOnRequest}
	fails, doubtful := response.Outcome{Verdict: response.VerdictRefused}, response.Outcome{Verdict: response.VerdictUnknown}
	ends := response.Outcome{Verdict: response.VerdictAllowed, Until: "2099-03-01T18:00:00Z"}
	for want, outcomes := range map[string][]response.ClusterOutcome{
		`"stock:80\nuntil 2099-03-01T18:00:00Z"`: {{Outcome: ends}, {Outcome: ends}},

		`"stock:80"`: {{Outcome: works}},
		`"stock:80 refused", style=dashed, color=red`:               {{Outcome: fails}},
		`"stock:80 partly refused", style=dotted, color=darkorange`: {{Outcome: fails}, {Outcome: works}},
		`"stock:80 unknown", style=dotted, color=darkorange`:        {{Outcome: doubtful}, {Outcome: works}},
	} {
		got := DOT(&response.Traffic{
			Nodes: []response.TrafficNode{{ID: "till"}, {ID: "stock"}},
			Calls: []response.Call{{From: "till", To: "stock", Host: "stock.shop", Port: 80, Ways: []response.Way{{Possible: true, Outcomes: outcomes}}}},
		})
		if !strings.Contains(got, "n0 -> n1 [label="+want+"]") {
			t.Errorf("want an arrow with %s, got:\n%s", want, got)
		}
	}
}

// TestLongNames checks that a label shortens only names, and keeps the port and the verdict.
func TestLongNames(t *testing.T) {
	refused := []response.Way{{Outcomes: []response.ClusterOutcome{{Outcome: response.Outcome{Verdict: response.VerdictRefused}}}}}
	const long = "inventory-reservation-service"
	for want, call := range map[string]response.Call{
		"inventory-reservation-s…:8080":                  {Host: long + ".shop"},
		"inventory-reservation-s…:8080 refused":          {Host: long + ".shop", Ways: refused},
		"stock:8080 as inventory-reservation-s… refused": {Host: "stock.shop", Identity: "shop/" + long, Ways: refused},
		"inventory-reservation:8080 by cluster refused":  {Host: response.AnyInstance + "inventory-reservation.shop", Ways: refused},
	} {
		call.From, call.To, call.Port = "till", "stock", 8080
		got := DOT(&response.Traffic{Nodes: []response.TrafficNode{{ID: "till"}, {ID: "stock"}}, Calls: []response.Call{call}})
		if !strings.Contains(got, `n0 -> n1 [label="`+want+`"`) {
			t.Errorf("want an arrow with the label %s, got:\n%s", want, got)
		}
	}
}

// TestGlobalName checks that an arrow shows a whole globalName, whose first label need not identify the service.
func TestGlobalName(t *testing.T) {
	if got := drawCatalog(t, "globalName: api.shop.example, clients: [till]"); !strings.Contains(got, `[label="api.shop.example:8080"]`) {
		t.Errorf("want an arrow with the global name, got:\n%s", got)
	}
}

// TestDenyRules checks that an arrow shows its client's deny rules, and no rule that they void.
func TestDenyRules(t *testing.T) {
	for rules, want := range map[string]string{
		"":                                       `catalog:8080`,
		"deny: [DELETE *]":                       `catalog:8080\ndeny DELETE`,
		"deny: [DELETE *], allow: ['* /menu/*']": `catalog:8080\ndeny DELETE\n/menu/*`,
		"deny: [DELETE *], allow: [GET /a, DELETE /a]":         `catalog:8080\ndeny DELETE\nGET /a`,
		"deny: ['* /admin'], allow: [GET /a, PUT /b, POST /c]": `catalog:8080\ndeny /admin or /admin/*\nGET /a\nand 2 more`,
	} {
		if got := drawCatalog(t, "clients: [{name: till, "+rules+"}]"); !strings.Contains(got, `[label="`+want+`"]`) {
			t.Errorf("%s: want an arrow with the label %s, got:\n%s", rules, want, got)
		}
	}
}

// drawCatalog returns the DOT graph of a fleet with the service catalog and the app till. fields is added to the service's spec.
func drawCatalog(t *testing.T, fields string) string {
	t.Helper()
	st := fleettest.ReadFleet(t, testfile.Write(t, filepath.Join(t.TempDir(), "fleet.yaml"), `
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-1}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  placements: [{apps: [catalog, till], clusters: [shop-1]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec: {labels: {app: catalog}, port: 8080, targetPort: 8080, protocol: HTTP, `+fields+`}
`))
	g, err := traffic.NewGraph(t.Context(), st, traffic.Query{})
	if err != nil {
		t.Fatal(err)
	}
	return DOT(g)
}

// TestEscaping checks that a name can't inject markup into the SVG file.
func TestEscaping(t *testing.T) {
	evil := &response.Traffic{Nodes: []response.TrafficNode{{ID: `"><script>`, Kind: response.NodeHost, Name: `<script>"&`}}}
	svg, err := SVG(evil)
	if err != nil {
		t.Fatal(err)
	}
	for d := xml.NewDecoder(strings.NewReader(svg)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		if element, ok := token.(xml.StartElement); ok && element.Name.Local == "script" {
			t.Error("a name was written as an element")
		}
	}
}
