package traffic

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// accessNotes describes changes to the access that services grant implicitly, beyond the declared calls.
func (c *comparison) accessNotes() (out []string) {
	old, next := c.before.state, c.after.state
	for _, path := range c.units {
		was, is := enforcedService(old, path), enforcedService(next, path)
		if is == nil || !c.after.canSee("", path) {
			continue
		}
		out = append(out, c.peerNotes(was, is)...)
		out = append(out, c.clientPortNotes(was, is)...)
	}
	return slices.Compact(out)
}

// enforcedService returns the service at a path if it runs on some cluster and restricts its callers, or else nil.
func enforcedService(st *state.State, p intent.Path) *intent.Object {
	o := st.Get(p)
	if o == nil || o.Kind() != intent.KindService {
		return nil
	}
	if !intent.RestrictsCallers(o) || len(st.ServerClusters(o)) == 0 {
		return nil
	}
	return o
}

// peerNotes says that a service starts or stops admitting its own pods. When enforcement begins, was is nil,
// and the write has a warning instead.
func (c *comparison) peerNotes(was, is *intent.Object) []string {
	access := plan.PeerAccessOf(c.after.state, is)
	if was == nil || plan.PeerAccessOf(c.before.state, was).IsAllowed == access.IsAllowed {
		return nil
	}
	subject := "the pods of " + c.after.state.Host(is)
	switch {
	case access.IsAllowed:
		return []string{subject + " can now call each other as peers, on all ports"}
	case access.Obstacle != "":
		return []string{subject + " can no longer call each other as peers, because " + access.Obstacle}
	}
	return []string{subject + " can no longer call each other as peers"}
}

// clientPortNotes says that the clients of a service start or stop being admitted to its unlisted ports.
func (c *comparison) clientPortNotes(was, is *intent.Object) []string {
	wasOpen, isOpen := was != nil && admitsToAllPorts(c.before.state, was), admitsToAllPorts(c.after.state, is)
	subject := "the clients of " + c.after.state.Host(is)
	switch {
	case isOpen && !wasOpen:
		return []string{subject + " can call all ports of its pods: to limit them to the listed ports, give each port its targetPort"}
	case wasOpen && plan.HasKnownPodPorts(is.ServiceSpec()):
		return []string{subject + " can no longer call the unlisted ports of its pods"}
	}
	return nil
}

// admitsToAllPorts reports whether a client can call every port of a service's pods, because a targetPort is missing.
func admitsToAllPorts(st *state.State, service *intent.Object) bool {
	if spec := service.ServiceSpec(); !spec.HasSidecar() || plan.HasKnownPodPorts(spec) {
		return false
	}
	clusters := st.ServerClusters(service)
	for other := range st.ServicesWithSamePods(service) { // services that share pods are limited to their own ports
		clusters = withoutClusters(clusters, st.ServerClusters(other))
	}
	if len(clusters) == 0 {
		return false
	}

	hasNoPorts := func(ap plan.AccessPoint) bool { return len(ap.Spec.Ports) == 0 }
	for o := range st.List(intent.KindClient, service.Path) {
		client := plan.NewClient(st, o)
		allow, _ := client.SplitByAction()
		isUnlimited := !st.RestrictsClient(o) || slices.ContainsFunc(allow, hasNoPorts)
		if isUnlimited && !plan.IsIngressClient(st, o) {
			return true
		}
	}
	return false
}
