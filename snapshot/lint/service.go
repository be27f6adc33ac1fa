package lint

import (
	"net/netip"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// unplacedServiceWarnings warns of a service that runs on no cluster. Each cluster with
// clients has a problem that says the same.
func unplacedServiceWarnings(st *state.State, service *intent.Object) []plan.Problem {
	if len(st.ServerClusters(service)) > 0 {
		return nil
	}
	app := service.ServiceSpec().App
	return []plan.Problem{plan.NewProblem(service.Path, "the service runs on no cluster: add app %s to the placements of its group", app)}
}

// overlappingSelectorWarnings finds services whose policies affect each other, because they
// select the same pods.
func overlappingSelectorWarnings(st *state.State, service *intent.Object) []plan.Problem {
	spec := service.ServiceSpec()
	var out []plan.Problem
	for other := range st.ServicesWithSamePods(service) {
		theirs := other.ServiceSpec()
		if !runTogether(st, service, other) || !spec.HasSidecar() || !theirs.HasSidecar() {
			continue
		}
		limits, limited := intent.RestrictsCallers(service), intent.RestrictsCallers(other)
		shared := plan.CommonPorts(plan.TargetPorts(spec.AllPorts()), other)
		if intent.IsSameService(service, other) {
			if spec.TLSMode() == intent.TLSNone && !spec.ExternalSupport && theirs.TLSMode() == intent.TLSMutual && len(shared) > 0 {
				out = append(out, plan.NewProblem(service.Path, "management.tlsType %s has no effect on ports %s: %s describes the same service and requires mutual TLS there", intent.TLSNone, strings.Join(shared, ", "), other.Path))
			}
			continue
		}
		if !limited || len(shared) == 0 {
			continue
		}
		if limits && spec.App == theirs.App && (isForPeersOnly(st, service) || isForPeersOnly(st, other)) {
			continue
		}
		if limits {
			out = append(out, plan.NewProblem(service.Path, "%s has the same pods (namespace and appLabel) and ports %s: on these ports, a client of either may call both, and a DENY of either applies to both", other.Path, strings.Join(shared, ", ")))
		} else {
			out = append(out, plan.NewProblem(service.Path, "%s has the same pods (namespace and appLabel) and ports %s, and limits who may call: on these ports, the limit applies to this service, too", other.Path, strings.Join(shared, ", ")))
		}
	}
	return out
}

// isForPeersOnly reports whether a service only lets its pods find each other, like the headless Service of a StatefulSet.
func isForPeersOnly(st *state.State, service *intent.Object) bool {
	return service.ServiceSpec().Headless && hasNoClient(st, service) && plan.PeerAccessOf(st, service).IsAllowed
}

// nestedSelectorWarnings warns about a service whose pods are also selected by a service with fewer labels.
func nestedSelectorWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	labels := st.PodLabels(service)
	for other := range st.ServicesSelecting(st.Namespace(service.Path), labels) {
		if st.PodLabels(other) != labels && runTogether(st, service, other) {
			out = append(out, plan.NewProblem(service.Path, "the labels of %s also select the pods of this service, so its clients, denials and TLS mode apply to them too: use the same labels for both, or add a label that tells the pods apart", other.Path))
		}
	}
	return out
}

// runTogether reports whether the services of two service intents have a cluster in common.
func runTogether(st *state.State, a, b *intent.Object) bool {
	return state.HaveCommonCluster(st.ServerClusters(a), st.ServerClusters(b))
}

// sidecarlessWarnings finds settings that have no effect without a sidecar, and clients
// for which every address is accepted.
func sidecarlessWarnings(st *state.State, service *intent.Object) []plan.Problem {
	spec := service.ServiceSpec()
	if spec.HasSidecar() {
		return nil
	}
	var out []plan.Problem
	warn := func(p intent.Path, format string, args ...any) {
		out = append(out, plan.NewProblem(p, format, args...))
	}
	if !spec.IsInMesh() {
		if spec.TrafficPolicy != nil {
			warn(service.Path, "trafficPolicy has no effect without the mesh's proxies")
		}
		if spec.GlobalName != "" {
			warn(service.Path, "globalName has no effect without a mesh: clients call the service as %s.%s", spec.ServiceName, st.Namespace(service.Path))
		}
		if spec.Management != nil && spec.Management.SidecarProxy == "yes" {
			warn(service.Path, "management.sidecarProxy has no effect without a mesh")
		}
	}
	for client := range st.List(intent.KindClient, service.Path) {
		for _, cidr := range client.ClientSpec().CIDRs {
			if prefix, err := netip.ParsePrefix(cidr); err == nil && prefix.Bits() == 0 {
				warn(client.Path, "%s accepts every address, and without a sidecar nothing authenticates callers", cidr)
			}
		}
	}
	for o := range st.List(intent.KindAccessPoint, service.Path) {
		ap := o.AccessPointSpec()
		methods, paths := plan.HTTPLimits(ap)
		if len(methods)+len(paths)+len(ap.Users)+len(ap.When) > 0 {
			warn(o.Path, "methods, paths, users and when can't be checked without a sidecar: only ports are")
		}
	}
	return out
}
