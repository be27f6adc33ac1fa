package scaffold

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestReportedClients checks that the hub's callers become clients without rules, and that each gap in the
// reports causes a warning.
func TestReportedClients(t *testing.T) {
	summary := response.AuditedCalls{Current: 7, Stale: 2, Off: 1, Omitted: 5, Calls: []response.AuditedCall{
		{App: "catalog", PodPort: 8080, Namespace: "shop", ServiceAccount: "web", Clusters: 9},
		{App: "catalog", PodPort: 8080, Namespace: "bank", ServiceAccount: "intruder", Clusters: 1},
		{App: "catalog", PodPort: 8080, Clusters: 1},
	}}
	options := Options{Project: "shop", Namespace: "shop", Clusters: []string{"shop-1"}, AuditedCalls: func(_, group string) (response.AuditedCalls, error) {
		return map[string]response.AuditedCalls{"shop": summary}[group], nil
	}}
	got, err := Generate(parseManifests(t, testfile.Read(t, "testdata/audit/manifests.yaml")), options)
	if err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "testdata/audit/reported.yaml", string(got.Documents)+"# warning: "+strings.Join(got.Warnings, "\n# warning: ")+"\n")
}
