package effect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// accessNotes describes changes to the access that services grant implicitly, beyond the declared calls.
func (c *comparison) accessNotes() (out []string) {
	old, next := c.before.State, c.after.State
	for _, path := range sorted.Unique(slices.Concat(c.units, affected.UnitsSharingAccounts(next, c.changes))) {
		if !c.after.CanSee("", path) {
			continue
		}
		out = append(out, c.exposureNotes(path)...)
		out = append(out, c.admittingNotes(path)...)
		out = append(out, c.endNotes(path)...)

		before, after := EnforcedService(old, path), EnforcedService(next, path)
		if after == nil {
			continue
		}
		out = append(out, c.filterNotes(before, after)...)
		out = append(out, c.peerNotes(before, after)...)
		out = append(out, c.clientPortNotes(before, after)...)
		out = append(out, c.sharedAccountNotes(before, after)...)
	}
	return slices.Compact(out)
}

// EnforcedService returns the service at p if it runs on at least one cluster and restricts its callers.
// Otherwise it returns nil.
func EnforcedService(st *state.State, p intent.Path) *intent.Object {
	o := st.Get(p)
	if o == nil || o.Kind() != intent.KindService {
		return nil
	}
	if !intent.RestrictsCallers(o) || len(topology.ServerClusters(st, o)) == 0 {
		return nil
	}
	return o
}

// exposureNotes says what a service's new exposure or gateway client makes reachable from outside the mesh.
func (c *comparison) exposureNotes(p intent.Path) []string {
	old, next := c.before.State, c.after.State
	before, after := old.Get(p), next.Get(p)
	if after == nil || after.Kind() != intent.KindService || len(topology.ServerClusters(next, after)) == 0 {
		return nil
	}

	spec := after.ServiceSpec()
	added := slices.DeleteFunc(slices.Clone(next.ExternalHosts(after)), func(host string) bool {
		return before != nil && slices.Contains(old.ExternalHosts(before), host)
	})
	if len(added) > 0 {
		part := "all paths"
		if !spec.IsHTTP() {
			part = "the ports"
		} else if prefix := spec.PathPrefix(); prefix != "" {
			part = "all paths under " + prefix
		}
		return []string{
			fmt.Sprintf("the ingress gateways publish %s of %s as %s, whatever the app's own gateway routes allow",
				part, next.Host(after), strings.Join(added, " and ")),
		}
	}
	if topology.GatewayClient(next, p) != nil && topology.GatewayClient(old, p) == nil {
		return []string{"no route to " + next.Host(after) + " is generated for the ingress gateways, so callers outside the mesh reach only what your own routes lead to"}
	}
	return nil
}

// filterNotes says what it means that a service begins to restrict outside callers beside a kept ALLOW policy. before may be nil.
func (c *comparison) filterNotes(before, after *intent.Object) []string {
	wasFiltered := before != nil && applied.IsFilteredBesideKeptAllow(c.before.State, before)
	if wasFiltered || !applied.IsFilteredBesideKeptAllow(c.after.State, after) {
		return nil
	}
	return []string{"the cidrs and jwt of " + c.after.State.Host(after) +
		" also apply to your own routes through the ingress gateways, and within those limits " + wording.KeptAllowCaveat}
}

// peerNotes reports that a service starts or stops admitting its own pods. If the write turns enforcement on,
// before is nil, and the write produces a warning instead.
func (c *comparison) peerNotes(before, after *intent.Object) []string {
	access := topology.PeerAccessOf(c.after.State, after)
	if before == nil || topology.PeerAccessOf(c.before.State, before).IsAllowed == access.IsAllowed {
		return nil
	}
	subject := "the pods of " + c.after.State.Host(after)
	switch {
	case access.IsAllowed:
		return []string{subject + " can now call each other as peers, on all ports"}
	case access.Obstacle != "":
		return []string{subject + " can no longer call each other as peers, because " + access.Obstacle}
	}
	return []string{subject + " can no longer call each other as peers"}
}

// clientPortNotes reports that a service's clients or ingress gateways gain or lose access to pod ports that the service
// doesn't list.
func (c *comparison) clientPortNotes(before, after *intent.Object) (out []string) {
	var old []string
	if before != nil {
		old = AdmittedToAllPorts(c.before.State, before)
	}
	host := c.after.State.Host(after)
	for _, callers := range AdmittedToAllPorts(c.after.State, after) {
		if !slices.Contains(old, callers) {
			out = append(out, callers+" "+host+" can call all ports of its pods: to restrict them to the listed ports, specify targetPort for each port")
		}
	}
	if plan.HasKnownPodPorts(after.ServiceSpec()) {
		for _, callers := range old {
			out = append(out, callers+" "+host+" can no longer call the unlisted ports of its pods")
		}
	}
	return out
}

// AdmitsToAllPorts reports whether the policies of a service can't name its ports on some cluster, because a targetPort is unknown.
func AdmitsToAllPorts(st *state.State, service *intent.Object) bool {
	if spec := service.ServiceSpec(); !spec.HasSidecar() || plan.HasKnownPodPorts(spec) {
		return false
	}
	clusters := topology.ServerClusters(st, service)
	for other := range topology.ServicesWithSamePods(st, service) { // services that share pods are limited to their own ports
		clusters = sorted.Without(clusters, topology.ServerClusters(st, other))
	}
	return len(clusters) > 0
}

// AdmittedToAllPorts returns the callers that can call every port of a service's pods. Each is described by the words that
// precede the service's name.
func AdmittedToAllPorts(st *state.State, service *intent.Object) (callers []string) {
	if !AdmitsToAllPorts(st, service) {
		return nil
	}

	hasNoPorts := func(rule plan.ClientRule) bool { return len(rule.Spec.Ports) == 0 }
	for o := range st.List(intent.KindClient, service.Path) {
		client := plan.NewClient(st, o)
		allow, _ := client.SplitByAction()
		isUnlimited := !topology.RestrictsClient(st, o) || slices.ContainsFunc(allow, hasNoPorts)
		if isUnlimited && !plan.IsIngressClient(st, o) {
			callers = []string{"the clients of"}
		}
	}
	if service.ServiceSpec().IsExposed() {
		callers = append(callers, "the ingress gateways that expose")
	}
	return callers
}

// sharedAccountNotes names the apps whose access to a service begins or changes because they share a service account.
func (c *comparison) sharedAccountNotes(before, after *intent.Object) (out []string) {
	old, next := c.before.State, c.after.State
	known := map[intent.Path][]state.App{}
	if before != nil {
		for _, shared := range plan.SharedAccounts(old, before) {
			if shared.AdmittedBy == after.Path || c.isSameClient(shared.AdmittedBy) {
				known[shared.AdmittedBy] = append(known[shared.AdmittedBy], shared.Others...)
			}
		}
	}

	for _, shared := range plan.SharedAccounts(next, after) {
		var names []string
		for _, app := range shared.Others {
			if !slices.Contains(known[shared.AdmittedBy], app) && c.after.CanSee("", app.Group) {
				names = append(names, document.FullName(app.Group)+"/"+app.Name)
			}
		}
		if len(names) > 0 {
			out = append(out, fmt.Sprintf("%s can call %s with the permissions of app %s, through the shared service account %s/%s",
				wording.JoinWith(names, " and "), next.Host(after), shared.App.Name, shared.Namespace, shared.Name))
		}
	}
	return out
}
