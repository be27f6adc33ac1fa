package lint

import (
	"reflect"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// unplacedServiceWarnings warns about a service that doesn't run on any cluster. Each cluster with clients of
// the service reports a problem with the same text, so that a write's warnings list it only once.
func unplacedServiceWarnings(st *state.State, service *intent.Object) []plan.Problem {
	if len(topology.ServerClusters(st, service)) > 0 {
		return nil
	}
	return []plan.Problem{plan.NewProblem(warning.AppNotPlaced, service.Path, "%s", plan.ExplainUnplaced(st, service))}
}

// overlappingSelectorWarnings finds services whose policies affect each other, because they
// select the same pods.
func overlappingSelectorWarnings(st *state.State, service *intent.Object) []plan.Problem {
	spec := service.ServiceSpec()
	var out []plan.Problem
	for other := range topology.ServicesWithSamePods(st, service) {
		theirs := other.ServiceSpec()
		if !runTogether(st, service, other) || !spec.HasSidecar() || !theirs.HasSidecar() {
			continue
		}

		limits := intent.RestrictsCallers(service)
		limited := intent.RestrictsCallers(other)
		shared := plan.CommonPorts(plan.TargetPorts(spec.AllPorts()), other)
		if intent.IsSameService(service, other) {
			wantsPlaintext := spec.EffectiveTLSMode() == v1.TLSDisable && !spec.IsExposed()
			if wantsPlaintext && theirs.EffectiveTLSMode() == v1.TLSIstioMutual && len(shared) > 0 {
				out = append(out, plan.NewProblem(warning.TLSModeOverridden, service.Path,
					"tlsMode %s has no effect on %s: %s describes the same service and requires mutual TLS there",
					v1.TLSDisable, plan.NamePorts(shared), other.Path))
			}
			continue
		}

		if !limited || len(shared) == 0 {
			continue
		}
		if limits && spec.App == theirs.App {
			isHarmless := isForPeersOnly(st, service) || isForPeersOnly(st, other) || haveSameClients(st, service, other)
			if isHarmless {
				continue
			}
		}
		if limits {
			out = append(out, plan.NewProblem(warning.PodPortShared, service.Path,
				"%s selects the same pods (namespace and labels) and shares %s: there, a client of either service can call both, and a deny rule of either service applies to both",
				other.Path, plan.NamePorts(shared)))
		} else {
			out = append(out, plan.NewProblem(warning.PodPortRestricted, service.Path,
				"%s selects the same pods (namespace and labels), shares %s, and restricts its callers: there, the restriction applies to this service too",
				other.Path, plan.NamePorts(shared)))
		}
	}
	return out
}

// isForPeersOnly reports whether a service only lets its pods find each other, like the headless Service of a StatefulSet.
func isForPeersOnly(st *state.State, service *intent.Object) bool {
	return service.ServiceSpec().Headless &&
		hasNoClient(st, service) &&
		topology.PeerAccessOf(st, service).IsAllowed
}

// haveSameClients reports whether two services of one group have equal clients with equal rules, so that neither
// service changes who may call the other. That is the case while a service has both its old and its new name.
func haveSameClients(st *state.State, a, b *intent.Object) bool {
	type ruleKey struct{ client, clientRule string }
	rulesOf := func(service *intent.Object) map[ruleKey]intent.Spec {
		specs := map[ruleKey]intent.Spec{}
		for client := range st.List(intent.KindClient, service.Path) {
			specs[ruleKey{client: client.Path.Name()}] = client.Spec
			for rule := range st.List(intent.KindClientRule, client.Path) {
				specs[ruleKey{client.Path.Name(), rule.Path.Name()}] = rule.Spec
			}
		}
		return specs
	}
	isAlike := a.Path.Group() == b.Path.Group() && a.ServiceSpec().Authorization == b.ServiceSpec().Authorization
	return isAlike && !hasNoClient(st, a) && reflect.DeepEqual(rulesOf(a), rulesOf(b))
}

// nestedSelectorWarnings warns about a service whose pods are also selected by a service with fewer labels.
func nestedSelectorWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	labels := st.PodLabels(service)
	for other := range topology.ServicesSelecting(st, st.Namespace(service.Path), labels) {
		if st.PodLabels(other) != labels && runTogether(st, service, other) {
			out = append(out, plan.NewProblem(warning.PodLabelsOverlap, service.Path,
				"the labels of %s also select this service's pods, so its clients, deny rules and TLS mode apply to these pods too: use the same labels for both services, or add a label that distinguishes the pods",
				other.Path))
		}
	}
	return out
}

// overlappingApps finds the [nestedSelectorWarnings] between different apps. The services of one app may select some of its
// pods, as for a primary and its replicas.
func overlappingApps(st *state.State, service *intent.Object) (out []fault) {
	for _, p := range nestedSelectorWarnings(st, service) {
		if st.Get(p.Other).ServiceSpec().App != service.ServiceSpec().App {
			out = append(out, fault{Problem: p, subject: string(p.Other)})
		}
	}
	return out
}

// runTogether reports whether services a and b run on a common cluster.
func runTogether(st *state.State, a, b *intent.Object) bool {
	return state.HaveCommonCluster(topology.ServerClusters(st, a), topology.ServerClusters(st, b))
}

// sidecarlessWarnings finds settings that have no effect without a sidecar.
func sidecarlessWarnings(st *state.State, service *intent.Object) []plan.Problem {
	spec := service.ServiceSpec()
	if spec.HasSidecar() {
		return nil
	}
	var out []plan.Problem
	warn := func(name warning.Name, p intent.Path, format string, args ...any) {
		out = append(out, plan.NewProblem(name, p, format, args...))
	}
	if !spec.IsInMesh() {
		if spec.TrafficPolicy != nil {
			warn(warning.SettingNeedsMesh, service.Path, "trafficPolicy has no effect without the mesh's proxies")
		}
		if spec.GlobalName != "" {
			warn(warning.SettingNeedsMesh, service.Path, "globalName has no effect without a mesh: clients call the service as %s.%s",
				spec.ServiceName, st.Namespace(service.Path))
		}
		if spec.EMCO.Management.SidecarProxy == "yes" {
			warn(warning.SettingNeedsMesh, service.Path, "EMCO's sidecarProxy has no effect without a mesh")
		}
	}
	for o := range st.List(intent.KindClientRule, service.Path) {
		rule := o.ClientRuleSpec()
		methods, paths := intent.HTTPLimits(rule)
		if len(methods)+len(paths)+len(rule.Users)+len(rule.When) > 0 {
			warn(warning.RuleNeedsSidecar, o.Path,
				"methods, paths, users and when can't be enforced without a sidecar: only ports are checked")
		}
	}
	return out
}
