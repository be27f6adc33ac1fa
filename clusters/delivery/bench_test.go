package delivery

import (
	"strings"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/snapshot/resource"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func (r *rig) newStates() *States {
	return r.observer.NewStates(r.t.Context(), r.State(), func(intent.Path) bool { return true })
}

// newDeletedChain returns a rig for chain in which the chain's group has been deleted and the snapshots are
// already built.
func newDeletedChain(t testing.TB, chain fleettest.Chain) *rig {
	store := fleettest.Shops(t, chain)
	store.MustApply(t, fleettest.RemoveOp(fleettest.ChainGroup))
	r := newRigOf(t, store)
	r.newStates()
	return r
}

func BenchmarkDeletedGroup(b *testing.B) {
	r := newDeletedChain(b, fleettest.Chain{Shops: 1000, MoreServices: 470})
	for b.Loop() {
		r.deliveries(fleettest.ChainGroup)
	}
}

func BenchmarkServiceStates(b *testing.B) {
	r := newRigOf(b, fleettest.Shops(b, fleettest.Chain{Shops: 10_000}))
	r.newStates()
	for b.Loop() {
		states := r.newStates()
		for service := range r.State().List(intent.KindService, "") {
			states.Intent(b.Context(), service.Path)
		}
	}
}

// newReportingChain returns a rig in which every cluster has a connected agent that has reported its pods and a refused call.
func newReportingChain(b *testing.B, shops int) *rig {
	r, watchlists := newRigOf(b, fleettest.Shops(b, fleettest.Chain{Shops: shops})), &health.Cache{}
	r.newStates()
	for cluster := range r.State().List(intent.KindCluster, "") {
		k := &intent.KubernetesFacts{
			Istiods: []intent.IstiodFacts{{Namespace: "istio-system", Revision: "default", ClusterDomain: "cluster.local"}},
			Roots:   []string{"root"}, Network: cluster.ClusterSpec().NetworkName(), Namespaces: []intent.NamespaceFacts{{Name: "shop", Injection: "enabled"}},
		}
		for _, w := range watchlists.Watchlist(r.State(), cluster.Path).Workloads {
			k.Workloads = append(k.Workloads, intent.WorkloadFacts{
				Workload: w, HasReadyPod: true, Pods: []intent.PodFacts{{ServiceAccount: strings.TrimPrefix(w.Selector, "app="), DataPlane: v1.Sidecar, DNSCapture: true}},
				Service: &intent.ServiceFacts{Ports: []intent.PortFacts{{Port: 8080, TargetPorts: []int{8080}, Protocol: "HTTP"}}},
			})
		}
		refused := intent.FailedCallFacts{TrustDomain: "cluster.local", Count: 1, FailedCallKey: intent.FailedCallKey{
			Reporter: intent.Pods{Namespace: "shop", Selector: "app=local-5"}, IsIncoming: true, Reason: intent.FailureDenied,
			Caller: intent.Account{Namespace: "shop", Name: "local-12"}, Port: 8080,
		}}

		c, summary := r.connect(cluster.Path, clusters.AgentProtocol), r.observer.Snapshots.Summary(cluster.Path)
		for _, t := range resource.XDSTypes {
			version, _ := summary.XDSVersion(t.ID)
			c.Sent(t.GroupKind(), version, summary.Revision)
			c.Acknowledged(t.GroupKind(), version)
		}
		r.tracker.RecordReport(cluster.Path, summary.XDSHash(), summary.Revision, &intent.AgentReport{})
		r.tracker.RecordFacts(cluster.Path, "digest", &intent.ClusterFacts{Kubernetes: k, FailedCalls: []intent.FailedCallFacts{refused}})
	}
	r.store(r.tracker.TakeAcknowledgments()...)
	return r
}

// BenchmarkAfterWrite measures the first read after a write that affects none of 10,000 shops.
func BenchmarkAfterWrite(b *testing.B) {
	r := newReportingChain(b, 10_000)
	measure := func(name string, read func()) {
		b.Run(name, func(b *testing.B) {
			read()
			for b.Loop() {
				r.put(fleettest.GroupPath(99), &intent.GroupSpec{Namespace: "other-" + r.State().Revision().String()})
				read()
			}
		})
	}
	measure("status", func() { r.observer.Fleet(b.Context(), r.State(), 10) })
	measure("services", func() {
		states := r.newStates()
		for service := range r.State().List(intent.KindService, "") {
			states.Intent(b.Context(), service.Path)
		}
	})
}
