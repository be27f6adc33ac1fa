package agent

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestIstiodReturnsAfterRestart moves a route to another host while the agent is down. The agent receives the
// change before its istiod reconnects. It must still send the new host first, then the route, and only then
// remove the old host.
func TestIstiodReturnsAfterRestart(t *testing.T) {
	f := newFleet(t, fleettest.Clusters(t, 2))
	f.store.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 1))...)
	routeTo := func(name string) {
		route, entry := fleettest.IstioResourceSpec("route", 1), fleettest.IstioResourceSpec(name, 1)
		route.Resource.Spec = json.RawMessage(`{"hosts":["h.example.com"],"http":[{"route":[{"destination":{"host":"` + name + `.example.com"}}]}]}`)
		entry.Resource.Kind = "ServiceEntry"
		entry.Resource.Spec = json.RawMessage(`{"hosts":["` + name + `.example.com"],"resolution":"DNS","ports":[{"number":80,"name":"http","protocol":"HTTP"}]}`)
		f.store.MustApply(t, fleettest.PutOp(t, fleettest.IstioResourcePath(0, 0), route), fleettest.PutOp(t, fleettest.IstioResourcePath(0, 1), entry))
	}
	routeTo("old")
	h := f.startHub("")
	config := f.config(fleettest.ClusterPath(1), h)
	mustStop(t, f.startInSync(config, h))
	routeTo("new")

	istiod := xdstest.NewIstiod(t.Context(), t, xdstest.Dial(t, f.startInSync(config, h).XDSAddr().String()))
	for _, typ := range resource.XDSTypes {
		istiod.Ask(typ.APIVersion() + "/" + typ.Kind)
	}
	var got []string
	for len(got) < 3 {
		response := istiod.Next()
		if istiod.Ack(response); len(response.Resources) > 0 {
			got = append(got, fmt.Sprint(xdstest.Names(t, response)))
		}
	}
	if diff := cmp.Diff([]string{"[shop/new shop/old]", "[shop/route]", "[shop/new]"}, got); diff != "" {
		t.Errorf("responses (-want +got):\n%s", diff)
	}
}
