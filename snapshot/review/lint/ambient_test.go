package lint

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// TestRemoteCallerWarning checks the write that makes a service on c0 mixed.
func TestRemoteCallerWarning(t *testing.T) {
	const warning = "on c0, clients or ingress gateways in other clusters can call only the pods that have sidecars, so their calls fail as the pods move to ambient mode: " +
		"set dataPlane to sidecar for app server, or run the service in its callers' clusters"
	place := func(app string, plane v1.DataPlane, clusters ...int) intent.Placement {
		return intent.Placement{App: app, Clusters: fleettest.ClusterRefs(clusters...), DataPlane: plane}
	}
	group := func(placements ...intent.Placement) intent.Op {
		return fleettest.PutOp(t, fleettest.GroupPath(0), &intent.GroupSpec{Namespace: "shop", Placements: placements})
	}
	record := fleettest.ClusterSpec(0)
	record.DataPlane = v1.Mixed
	for name, test := range map[string]struct {
		write intent.Op
		want  []string
	}{
		"by its placement":         {group(place("server", v1.Mixed, 0), place("client", "", 1)), []string{warning}},
		"by its cluster":           {fleettest.PutOp(t, fleettest.ClusterPath(0), record), []string{warning}},
		"with a local client too":  {group(place("server", v1.Mixed, 0), place("client", "", 0, 1)), []string{warning}},
		"with only a local client": {group(place("server", v1.Mixed, 0), place("client", "", 0)), nil},
		"in each client's cluster": {group(place("server", v1.Mixed, 0, 1), place("client", "", 0, 1)), nil},
		"only the client is mixed": {group(place("server", "", 0, 1), place("client", v1.Mixed, 0)), nil},
	} {
		m, service := fleettest.Fleet(t, 2), fleettest.ServiceSpec(0)
		service.Ports[0].TargetPort = service.Ports[0].Port
		m.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(0, 0), service))
		warnings, err := WriteWarnings(t.Context(), diff.New(m.MustChange(t, test.write)), nil)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, w := range warnings {
			if strings.Contains(w.Message, "in other clusters") {
				got = append(got, w.Message)
			}
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
