package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// addAutoMTLSWarning warns about those of clusters on which a service's callers insisted on mutual TLS before the write.
// On all of clusters, the callers use Istio's auto mTLS after the write.
func (w *writeWarnings) addAutoMTLSWarning(d *diff.Diff, service *intent.Object, clusters []intent.Path) {
	before := d.Old.Get(service.Path)
	if before == nil || len(clusters) == 0 {
		return
	}
	before = topology.IntentsOfService(d.Old, before)[0] // only the first document's plan has the routes
	servers := topology.ServerClusters(d.Old, before)
	clusters = slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool {
		_, wasServer := slices.BinarySearch(servers, cluster)
		return !wasServer
	})

	for _, members := range plan.ClassesOf(d.Old, before, plan.RoutingPart).Partition(d.Old, clusters) {
		s := plan.BuildParts(d.Old, before, d.Old.Get(members[0]), plan.RoutingPart).Service
		if s != nil && s.TLSMode == v1.TLSIstioMutual && !s.UsesAutoMTLS {
			problem := plan.NewProblem(warning.CallersUseAutoMTLS, service.Path,
				"callers in the same cluster no longer insist on mutual TLS, and would send plain text to an endpoint without a sidecar: to prevent that, set tlsMode to ISTIO_MUTUAL")
			w.add([]plan.Problem{problem}, members...)
		}
	}
}
