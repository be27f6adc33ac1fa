package traffic

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Notes returns the effects of the changes between two Sets that belong to no declared call, each as a
// sentence: ports of the pods that open or close, and services whose identity callers can't check.
func Notes(old, next *state.Set, changes []state.Change, canSee func(cluster intent.Path, intents ...intent.Path) bool) (out []string) {
	before, after := newSurvey(old, canSee), newSurvey(next, canSee)
	clusters := map[note][]string{}
	var order []note
	for _, path := range changedUnits(old, next, changes) {
		inbound := next.Get(path)
		if path.Kind() != intent.KindInbound || inbound == nil || !inbound.Spec.(*intent.InboundSpec).HasSidecar() {
			continue
		}
		servers := slices.DeleteFunc(slices.Clone(next.ServerClusters(inbound)), func(c intent.Path) bool { return !after.canSee(c, path) })
		for _, cluster := range servers {
			for _, n := range append(portNotes(before, after, inbound, cluster), patternNotes(before, after, inbound, cluster)...) {
				if clusters[n] == nil {
					order = append(order, n)
				}
				if !slices.Contains(clusters[n], cluster.ClusterName()) {
					clusters[n] = append(clusters[n], cluster.ClusterName())
				}
			}
		}
		if len(servers) > 0 && isUnverified(next, inbound) && !isUnverified(old, old.Get(path)) {
			out = append(out, fmt.Sprintf("callers on other clusters accept any workload of the mesh as %s: name the account of app %s in the group's serviceAccounts",
				next.Host(inbound), inbound.Spec.(*intent.InboundSpec).App))
		}
	}
	for _, n := range order {
		out = append(out, n.subject+" on "+listClusters(clusters[n], "")+" "+n.predicate)
	}
	return slices.Compact(out)
}

// A note is a sentence about some pods, without their clusters.
type note struct{ subject, predicate string }

// isUnverified reports whether other clusters call an inbound, which may be nil, without knowing its identity.
func isUnverified(set *state.Set, inbound *intent.Object) bool {
	if inbound == nil || set.Get(inbound.Path.Group()).Spec.(*intent.GroupSpec).ServiceAccounts[inbound.Spec.(*intent.InboundSpec).App] != "" {
		return false
	}
	servers := set.ServerClusters(inbound)
	for client := range set.List(intent.KindClient, inbound.Path) {
		callers := set.ClientClusters(client)
		if len(callers) > 0 && len(servers) > 0 && (len(servers) > 1 || !slices.Equal(callers, servers)) {
			return true
		}
	}
	return false
}

// portNotes says how the ports of an inbound's pods that no service has close or open on a cluster.
func portNotes(before, after *survey, inbound *intent.Object, cluster intent.Path) (out []note) {
	spec, namespace := inbound.Spec.(*intent.InboundSpec), after.set.Namespace(inbound.Path)
	if namespace == plan.RootNamespace(clusterSpec(after.set, cluster)) { // it gets no policies
		return nil
	}
	pods := " of the pods with " + spec.AppLabel + " in " + namespace
	was, wasOpen := before.otherPorts(namespace, spec.AppLabel, cluster)
	is, open := after.otherPorts(namespace, spec.AppLabel, cluster)
	if is != "" && is != was {
		out = append(out, note{"the other ports" + pods, "are closed to " + is + ": openPorts leaves a port open"})
	}
	for _, port := range open {
		if is != "" && !slices.Contains(wasOpen, port) {
			out = append(out, note{"port " + strconv.Itoa(port) + pods, "is open to every caller"})
		}
	}
	for _, port := range wasOpen {
		if is != "" && !slices.Contains(open, port) {
			out = append(out, note{"port " + strconv.Itoa(port) + pods, "is no longer open to every caller"})
		}
	}
	return out
}

// otherPorts returns the callers to whom the intents close the unlisted ports of some pods, or "", and
// the ports that stay open.
func (s *survey) otherPorts(namespace, appLabel string, cluster intent.Path) (closedTo string, open []int) {
	record := s.set.Get(cluster)
	var listed []int
	isRestricted := false
	for inbound := range s.set.InboundsSelecting(namespace, appLabel) {
		spec := inbound.Spec.(*intent.InboundSpec)
		if record == nil || !spec.HasSidecar() || !s.set.IsAppOnCluster(inbound.Path.Group(), spec.App, record) {
			continue
		}
		open, isRestricted = append(open, spec.OpenPorts...), isRestricted || s.set.RestrictsCallers(inbound)
		for _, port := range spec.AllPorts() {
			listed = append(listed, port.PodPort())
		}
		if spec.TLSMode() == intent.TLSMutual && !spec.IsAudited() {
			closedTo = "callers without a sidecar"
		}
	}
	if isRestricted {
		closedTo = "every caller that no intent admits there"
	}
	return closedTo, slices.DeleteFunc(open, func(port int) bool { return slices.Contains(listed, port) })
}
