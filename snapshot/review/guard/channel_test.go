package guard

import (
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// TestRecordEdits checks which edits to a serving cluster's record require confirmation.
func TestRecordEdits(t *testing.T) {
	type record = v1.ClusterSpec
	const (
		noXDS = " removes Istio objects from the API server, and no agent has reported that every istiod receives them over xDS, " +
			"so pods may lose their routes and policies: first add Meshwright to istiod's configSources"
		noPolicies = "dataPlane: sidecar removes the policies from the API server, so anyone could call the pods that are still in ambient mode"
	)
	both, xds, bundle := record{}, record{Delivery: v1.DeliverXDS}, record{Delivery: v1.DeliverBundle}
	mixed := record{DataPlane: v1.Mixed}
	serving, idle := &intent.AgentReport{}, &intent.AgentReport{AckError: "no istiod is connected"}
	for name, test := range map[string]struct {
		old, next record
		agent     *intent.AgentReport
		want      string
	}{
		"to bundle":                     {both, bundle, nil, ""},
		"from xds":                      {xds, both, nil, ""},
		"from bundle":                   {bundle, both, serving, ""},
		"from bundle, too early":        {bundle, both, idle, "delivery: both" + noXDS},
		"from bundle, without an agent": {bundle, xds, nil, "delivery: xds" + noXDS},
		"to xds":                        {both, xds, serving, ""},
		"to xds, with a lost source":    {both, xds, idle, "delivery: xds" + noXDS},
		"to sidecars":                   {mixed, both, serving, ""},
		"to sidecars and xds":           {mixed, xds, serving, noPolicies},
		"to sidecars, without an agent": {mixed, both, nil, noPolicies},
		"revision and version":          {both, record{Istio: &v1.IstioInstall{Revision: "canary", Version: "1.30"}}, idle, ""},
		"cluster domain":                {both, record{ClusterDomain: "k8s.local"}, idle, ""},
		"root namespace of the service": {both, record{Istio: &v1.IstioInstall{RootNamespace: "shop"}}, serving, "anyone could call the pods with app=server0 in shop, which would lose authorization and mutual TLS"},
	} {
		t.Run(name, func(t *testing.T) {
			m, path := fleettest.Fleet(t, 2), fleettest.ClusterPath(0)
			m.MustApply(t, fleettest.PutOp(t, path, &test.old, "index", "0"))
			if test.agent != nil {
				now := intent.Acknowledgment{Version: "v", At: time.Now()}
				status := intent.ClusterStatus{
					Cluster:   path,
					Agent:     &intent.AgentStatus{Acknowledgment: now, Report: test.agent},
					Installer: &intent.InstallerStatus{Acknowledgment: now, IsFromAgent: true},
				}
				if err := m.Run(rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{status}}); err != nil {
					t.Fatal(err)
				}
			}

			old := m.State()
			m.MustApply(t, fleettest.PutOp(t, path, &test.next, "index", "0"))
			report, err := Losses(t.Context(), diff.New(old, m.State(), old.ChangesTo(m.State(), []intent.Path{path})), nil, nil)
			if got := strings.TrimPrefix(strings.Join(report.Effects, "\n"), "on c0: "); err != nil || got != test.want {
				t.Errorf("got %q and the error %v, want %q", got, err, test.want)
			}
		})
	}
}
