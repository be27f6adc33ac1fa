package lint

import (
	"math"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// istioResourceWarnings warns about an IstioResource that selects no cluster, and forwards the warnings from
// Istio's validation.
func istioResourceWarnings(st *state.State, unit *intent.Object) []plan.Problem {
	var out []plan.Problem
	if len(plan.UnitClusters(st, unit)) == 0 {
		out = append(out, plan.Problem{Name: warning.NoClusterSelected, Intent: unit.Path, Message: "the selector matches no registered cluster, so this resource is not delivered anywhere"})
	}
	if r, violation := generate.Decode(plan.IstioResource(st, unit)); violation == nil {
		if text, err := check.ValidateWithWarning(r); err == nil && text != "" {
			out = append(out, plan.Problem{Name: warning.IstioValidationWarning, Intent: unit.Path, Message: "Istio warns: " + text})
		}
	}
	return out
}

// sharedAddressWarnings warns about a ServiceEntry that has the same address and port as a ServiceEntry for
// other hosts. A proxy has a single listener for both, which can distinguish hosts only in HTTP requests.
func sharedAddressWarnings(st *state.State, unit *intent.Object) (out []plan.Problem) {
	entry, namespaces := serviceEntryOf(st, unit)
	for _, address := range entry.GetAddresses() {
		for other := range topology.ResourcesWithAddress(st, address) {
			theirs, theirNamespaces := serviceEntryOf(st, other)
			port, isShared := sharedConnectionPort(entry, theirs)
			if !isShared || slices.Equal(entry.Hosts, theirs.Hosts) || !shareNamespace(namespaces, theirNamespaces) {
				continue
			}
			if state.HaveCommonCluster(plan.UnitClusters(st, unit), plan.UnitClusters(st, other)) {
				out = append(out, plan.NewProblem(warning.AddressConflict, unit.Path,
					"the ServiceEntry has the same address %s and port %d as the ServiceEntry in %s, "+
						"so proxies send all of these connections to the same destination: use a different address for each",
					address, port, other.Path))
			}
		}
	}
	return out
}

// serviceEntryOf returns the ServiceEntry of an Istio resource, or nil, and the namespaces that see it.
func serviceEntryOf(st *state.State, unit *intent.Object) (entry *networking.ServiceEntry, namespaces []string) {
	if unit.IstioResourceSpec().Resource.Kind != resource.Types[resource.ServiceEntry].Kind { // decoding is costly
		return nil, nil
	}
	r, violation := generate.Decode(plan.IstioResource(st, unit))
	if violation != nil {
		return nil, nil
	}
	entry, _ = r.Spec.(*networking.ServiceEntry)
	return entry, resource.VisibleNamespaces(r.Namespace, entry.GetExportTo())
}

// sharedConnectionPort returns a port that a and b both define, and that at least one of them uses for a
// protocol other than HTTP.
func sharedConnectionPort(a, b *networking.ServiceEntry) (number uint32, isShared bool) {
	isHTTP := func(port *networking.ServicePort) bool {
		return v1.Protocol(strings.ToUpper(port.Protocol)).IsHTTP()
	}
	for _, port := range a.GetPorts() {
		for _, other := range b.GetPorts() {
			if port.Number == other.Number && (!isHTTP(port) || !isHTTP(other)) {
				return port.Number, true
			}
		}
	}
	return 0, false
}

// shareNamespace reports whether two results of [resource.VisibleNamespaces] have a namespace in common.
func shareNamespace(a, b []string) bool {
	isShared := func(namespace string) bool { return namespace == "*" || slices.Contains(b, namespace) }
	return slices.Contains(b, "*") || slices.ContainsFunc(a, isShared)
}

// xdsWarnings warns about an object that doesn't work on the clusters that receive it over xDS.
func xdsWarnings(st *state.State, unit *intent.Object) clusterWarner {
	r, violation := generate.Decode(plan.IstioResource(st, unit))
	if violation != nil || resource.XDSLimitation(r, math.MaxInt) == "" {
		return nil
	}
	return func(cluster *intent.Object) []clusterWarning {
		limitation := resource.XDSLimitation(r, plan.ReleaseOf(cluster))
		if limitation == "" || cluster.ClusterSpec().Delivery == v1.DeliverBundle {
			return nil
		}
		return []clusterWarning{{warning.XDSUnsupported, limitation}}
	}
}
