package effect

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// notes describes the effects of a write other than allowing or breaking the calls of declared clients. It returns
// sentences about pod ports that open or close, and about services whose identity can't be verified by callers.
func (c *comparison) notes() (out []string) {
	before := c.before
	after := c.after
	old := c.before.State
	next := c.after.State
	clusters := map[note][]clusterclass.Ref{}
	var order []note
	for _, path := range c.units {
		service := next.Get(path)
		if path.Kind() != intent.KindService || service == nil || !service.ServiceSpec().HasSidecar() {
			continue
		}
		classes := c.fleet.DivisionOf(service)
		servers := slices.DeleteFunc(classes.Among(topology.ServerClusters(next, service)), func(cluster intent.Path) bool {
			return !after.CanSee(cluster, path)
		})
		for _, cluster := range servers {
			for _, n := range append(portNotes(before, after, service, cluster), patternNotes(before, after, service, cluster)...) {
				if clusters[n] == nil {
					order = append(order, n)
				}
				class := clusterclass.Ref{Division: classes, Representative: cluster.ClusterName()}
				if !slices.Contains(clusters[n], class) {
					clusters[n] = append(clusters[n], class)
				}
			}
		}

		isVisible := len(servers) > 0 || after.CanSee("", path)
		if isVisible && isUnverified(next, service) && !isUnverified(old, old.Get(path)) {
			out = append(out, fmt.Sprintf("callers on other clusters accept any workload in the mesh as %s: set apps.%s.serviceAccount in the service's group",
				next.Host(service), service.ServiceSpec().App))
		}
	}

	// Merge the notes that apply to the same clusters and differ only in appLabel. To compare the notes, prepend
	// "on <clusters>" to the predicate field, and move appLabel into the labels map.
	var merged []note
	labels := map[note][]string{}
	for _, n := range order {
		label := n.appLabel
		names := c.groups.OfClasses(clusters[n])
		n.appLabel = ""
		n.predicate = "on " + wording.ListClusters(c.groups.Groups, names) + " " + n.predicate
		if labels[n] == nil {
			merged = append(merged, n)
		}
		labels[n] = append(labels[n], label)
	}
	for _, n := range merged {
		out = append(out, n.sentence(slices.Compact(labels[n])))
	}
	return slices.Compact(out)
}

// isUnverified reports whether other clusters call service without being able to verify its identity. service
// may be nil.
func isUnverified(st *state.State, service *intent.Object) bool {
	if service == nil || st.Get(service.Path.Group()).GroupSpec().ServiceAccounts[service.ServiceSpec().App] != "" {
		return false
	}
	visibility := topology.VisibilityOf(st, service)
	servers := topology.ServerClusters(st, service)
	if visibility.HasUniformCallers() { // every server cluster has the same callers, apart from itself, so checking two is enough
		servers = servers[:min(2, len(servers))]
	}
	for client := range st.List(intent.KindClient, service.Path) {
		for _, server := range servers {
			if slices.ContainsFunc(visibility.CallersOf(client, server), func(caller intent.Path) bool { return caller != server }) {
				return true
			}
		}
	}
	return false
}

// portNotes reports which ports of service's pods the write opens or closes on cluster. It considers only unlisted
// ports, which are the pod ports that no service declares in its port or ports field.
func portNotes(before, after *traffic.Builder, service *intent.Object, cluster intent.Path) (out []note) {
	labels := after.State.PodLabels(service)
	namespace := after.State.Namespace(service.Path)
	if namespace == after.State.Get(cluster).ClusterSpec().RootNamespace() { // no policies are generated in the root namespace
		return nil
	}
	previous, wasOpen := otherPortsOf(before, namespace, labels, cluster)
	current, open := otherPortsOf(after, namespace, labels, cluster)
	if current != "" && current != previous {
		out = append(out, note{
			subject:   "the other ports",
			appLabel:  labels,
			namespace: namespace,
			predicate: "are closed to " + current + ": to keep a port open, list it in openPorts",
		})
	}
	for _, port := range open {
		if current != "" && !slices.Contains(wasOpen, port) {
			out = append(out, note{
				subject:   "port " + strconv.Itoa(port),
				appLabel:  labels,
				namespace: namespace,
				predicate: "is open to every caller",
			})
		}
	}
	for _, port := range wasOpen {
		if current != "" && !slices.Contains(open, port) {
			out = append(out, note{
				subject:   "port " + strconv.Itoa(port),
				appLabel:  labels,
				namespace: namespace,
				predicate: "is no longer open to every caller",
			})
		}
	}
	return out
}

// otherPortsOf describes access to the unlisted ports (see [portNotes]) of the pods in namespace that match appLabel.
// closedTo describes the callers that are refused, or is "" if the ports are unrestricted. open contains the
// unlisted ports that a service's openPorts field opens to every caller.
func otherPortsOf(s *traffic.Builder, namespace, appLabel string, cluster intent.Path) (closedTo string, open []int) {
	record := s.State.Get(cluster)
	var listed []int
	isRestricted := false
	for service := range topology.ServicesSelecting(s.State, namespace, appLabel) {
		spec := service.ServiceSpec()
		if !spec.HasSidecar() {
			continue
		}
		if record == nil || !topology.IsAppOnCluster(s.State, service.Path.Group(), spec.App, record) {
			continue
		}
		open = append(open, spec.OpenPorts...)
		isRestricted = isRestricted || intent.RestrictsCallers(service)
		for _, port := range spec.AllPorts() {
			listed = append(listed, port.PodPort())
		}
		if spec.EffectiveTLSMode() == v1.TLSIstioMutual && !spec.IsAudited() {
			closedTo = "callers without a sidecar"
		}
	}
	if isRestricted {
		closedTo = "all callers that are not explicitly allowed"
	}
	return closedTo, slices.DeleteFunc(open, func(port int) bool { return slices.Contains(listed, port) })
}
