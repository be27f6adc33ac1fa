package effect

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// TestPlanShowsEachChangeOfAccess checks that a plan has a call or a note whenever the delivered objects change what a service's pods
// admit, or which hosts a namespace knows. Only a plan with neither says "0 calls".
func TestPlanShowsEachChangeOfAccess(t *testing.T) {
	quiet := 0
	for e := range fleettest.RandomEdits(t, 140) {
		var p response.Preview
		traffictest.Must(&p, AddEffects(t.Context(), &p, diff.New(e.Old, e.New, e.Changes), nil))
		if len(p.Traffic)+len(p.Notes) > 0 {
			continue
		}

		quiet++
		cache := snapshot.New(snapshot.DefaultConfig())
		for cluster := range e.New.List(intent.KindCluster, "") {
			if old := e.Old.Get(cluster.Path); old == nil || old.IsShutOut() || cluster.IsShutOut() { // such a cluster receives no change
				continue
			}
			if change := findChangeOfAccess(e, cluster, cache.Build(e.Old, cluster.Path), cache.Build(e.New, cluster.Path)); change != "" {
				t.Errorf("%s: the plan says nothing, but on %s it %s", e.Name, cluster.Path.Name(), change)
			}
		}
	}
	if quiet == 0 {
		t.Error("each write changed a call")
	}
}

// findChangeOfAccess describes how two snapshots of a cluster differ for any call, or returns "".
func findChangeOfAccess(e fleettest.Edit, cluster *intent.Object, before, after *snapshot.Snapshot) string {
	if old, next := knownHosts(before), knownHosts(after); !slices.Equal(old, next) {
		return fmt.Sprintf("changes the Sidecars from %v to %v", old, next)
	}

	for _, st := range []*state.State{e.Old, e.New} {
		for service := range st.List(intent.KindService, "") {
			if !topology.IsAppOnCluster(st, service.Path.Group(), service.ServiceSpec().App, st.Get(cluster.Path)) {
				continue
			}
			namespace, labels := st.Namespace(service.Path), plan.Labels(st.PodLabels(service))
			old := traffictest.PoliciesAtPods(traffictest.DeliveredPolicies(before), namespace, labels)
			next := traffictest.PoliciesAtPods(traffictest.DeliveredPolicies(after), namespace, labels)
			if call, isCertain := admit.Gain(old, next, cluster.ClusterSpec(), new(admit.Budget)); call != nil && isCertain {
				return fmt.Sprint("allows ", call, " at ", service.Path)
			}
			if call, isCertain := admit.Gain(next, old, cluster.ClusterSpec(), new(admit.Budget)); call != nil && isCertain {
				return fmt.Sprint("refuses ", call, " at ", service.Path)
			}
		}
	}
	return ""
}

// knownHosts returns each namespace that has a generated Sidecar, with the Sidecar's hosts, in sorted order.
func knownHosts(s *snapshot.Snapshot) (scopes []string) {
	for o := range s.Objects() {
		if o.Type.ID == resource.Sidecar && strings.HasPrefix(o.Name, v1.GeneratedPrefix) {
			scopes = append(scopes, fmt.Sprint(o.Namespace, traffictest.Must(o.Spec()).(*networking.Sidecar).Egress[0].Hosts))
		}
	}
	slices.Sort(scopes)
	return scopes
}
