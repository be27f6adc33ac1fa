package guard

import (
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// originationLosses returns the clusters on which the app of an external service keeps running, but its proxies no longer
// encrypt its calls, or no longer insist on the server's CA. The app itself sends plain text.
func originationLosses(old, next *state.State, unit intent.Path) map[loss][]intent.Path {
	before := old.Get(unit)
	if before == nil || before.Kind() != intent.KindExternalService || !before.ExternalServiceSpec().OriginatesTLS() {
		return nil
	}
	spec := before.ExternalServiceSpec()
	calls := fmt.Sprintf("calls from %s to %s:%d", spec.App, spec.Host, spec.Port)
	placed := state.CommonClusters(topology.ClustersOfApp(old, unit.Group(), spec.App),
		topology.ClustersOfApp(next, unit.Group(), spec.App))

	out := map[loss][]intent.Path{}
	for _, cluster := range next.RecordsOf(placed) {
		var found loss
		switch after := originationOn(next, cluster, old.Namespace(unit), spec); {
		case after == nil:
			found.opening = calls + " could leave the mesh without TLS"
		case namesCA(spec.TLS) && !namesCA(after.TLS):
			found.opening = calls + " would trust every public CA"
		case spec.HasCredentials() && !after.EgressGateway && !labels.SelectorFromSet(after.Labels).Matches(labels.Set(spec.Labels)):
			found.opening = calls + " would lose their certificates in the pods that the new labels don't select"
		default:
			continue
		}
		out[found] = append(out[found], cluster.Path)
	}
	return out
}

// originationOn returns the external service by which proxies in a namespace of cluster originate TLS to the host and port of spec, or nil.
func originationOn(st *state.State, cluster *intent.Object, namespace string, spec *v1.ExternalServiceSpec) *v1.ExternalServiceSpec {
	var found *v1.ExternalServiceSpec
	for p := range st.Lookup(state.ByExternalService, namespace+"/"+spec.Host) {
		other := st.Get(p).ExternalServiceSpec()
		if other.Port == spec.Port && other.OriginatesTLS() && plan.Concerns(st, st.Get(p), cluster) {
			if found == nil || maps.Equal(other.Labels, spec.Labels) { // apps with other labels have their own settings
				found = other
			}
		}
	}
	return found
}

func namesCA(tls *v1.ExternalServiceTLS) bool {
	return tls.CACertificate != "" || tls.CredentialName != ""
}
