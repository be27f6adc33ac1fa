package traffic

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// notes describes the effects of a write other than allowing or breaking the calls of declared clients. It returns
// sentences about pod ports that open or close, and about services whose identity can't be verified by callers.
func (c *comparison) notes() (out []string) {
	before := c.before
	after := c.after
	old := c.before.state
	next := c.after.state
	clusters := map[note][]classRef{}
	var order []note
	for _, path := range c.units {
		service := next.Get(path)
		if path.Kind() != intent.KindService || service == nil || !service.ServiceSpec().HasSidecar() {
			continue
		}
		classes := c.fleet.divisionOf(service)
		servers := slices.DeleteFunc(classes.among(topology.ServerClusters(next, service)), func(cluster intent.Path) bool {
			return !after.canSee(cluster, path)
		})
		for _, cluster := range servers {
			for _, n := range append(portNotes(before, after, service, cluster), patternNotes(before, after, service, cluster)...) {
				if clusters[n] == nil {
					order = append(order, n)
				}
				if class := (classRef{classes, cluster.ClusterName()}); !slices.Contains(clusters[n], class) {
					clusters[n] = append(clusters[n], class)
				}
			}
		}

		isVisible := len(servers) > 0 || after.canSee("", path)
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
		names := c.groups.ofClasses(clusters[n])
		n.appLabel = ""
		n.predicate = "on " + listClusters(c.groups.groups, names) + " " + n.predicate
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

// A note holds the parts of a sentence, such as the subject "port 9090" and the predicate "is open to every
// caller". If namespace is set, the sentence is about the pods in that namespace that match appLabel.
// [comparison.notes] adds the names of the affected clusters.
type note struct{ subject, appLabel, namespace, predicate string }

// sentence formats the note for the pods with any of labels. If there are many labels, it lists the first few.
func (n note) sentence(labels []string) string {
	const most = 3
	if n.namespace == "" {
		return n.subject + " " + n.predicate
	}
	pods := joinOr(labels)
	if len(labels) > most+1 {
		pods = abbrev.Join(labels, most) + " apps"
	}
	return n.subject + " of the pods with " + pods + " in " + n.namespace + " " + n.predicate
}

// isUnverified reports whether other clusters call service without being able to verify its identity. service
// may be nil.
func isUnverified(st *state.State, service *intent.Object) bool {
	if service == nil || st.Get(service.Path.Group()).GroupSpec().ServiceAccounts[service.ServiceSpec().App] != "" {
		return false
	}
	visibility := topology.VisibilityOf(st, service)
	servers := topology.ServerClusters(st, service)
	if !visibility.Scope().IsShared() { // every server cluster has the same callers, apart from itself, so checking two is enough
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
func portNotes(before, after *graphBuilder, service *intent.Object, cluster intent.Path) (out []note) {
	labels := after.state.PodLabels(service)
	namespace := after.state.Namespace(service.Path)
	if namespace == clusterSpec(after.state, cluster).RootNamespace() { // no policies are generated in the root namespace
		return nil
	}
	previous, wasOpen := before.otherPorts(namespace, labels, cluster)
	current, open := after.otherPorts(namespace, labels, cluster)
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

// otherPorts describes access to the unlisted ports (see [portNotes]) of the pods in namespace that match appLabel.
// closedTo describes the callers that are refused, or is "" if the ports are unrestricted. open contains the
// unlisted ports that a service's openPorts field opens to every caller.
func (s *graphBuilder) otherPorts(namespace, appLabel string, cluster intent.Path) (closedTo string, open []int) {
	record := s.state.Get(cluster)
	var listed []int
	isRestricted := false
	for service := range topology.ServicesSelecting(s.state, namespace, appLabel) {
		spec := service.ServiceSpec()
		if !spec.HasSidecar() {
			continue
		}
		if record == nil || !topology.IsAppOnCluster(s.state, service.Path.Group(), spec.App, record) {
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
