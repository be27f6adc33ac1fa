package effect

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// policyNotes names the services whose pods receive other policies, and the namespaces whose Sidecar changes. It compares the generated
// objects, so it finds the changes that affect no declared call, and that no other note describes.
func (c *comparison) policyNotes() (out []string) {
	old, next := c.before.State, c.after.State
	for _, path := range c.units {
		for _, s := range []*traffic.Builder{c.before, c.after} {
			service := s.State.Get(path)
			if service != nil && path.Kind() == intent.KindGroup && s.CanSee("", path) && c.changesKnownHosts(s.State, service) {
				out = append(out, "the sidecars in "+s.State.Namespace(path)+" know other services, which may affect undeclared calls")
			}
			if service == nil || path.Kind() != intent.KindService {
				continue
			}

			var changed []string
			classes := c.fleet.DivisionOf(service)
			for _, cluster := range classes.Among(topology.ServerClusters(s.State, service)) {
				if !isInService(old, cluster) || !isInService(next, cluster) || !s.CanSee(cluster, path) {
					continue
				}
				pods := s.PodsOf(service, cluster)
				if !slices.Equal(enforcedPolicies(c.before, pods), enforcedPolicies(c.after, pods)) {
					changed = append(changed, cluster.ClusterName())
				}
			}
			if len(changed) > 0 {
				clusters := wording.ListClusters(c.groups.Groups, c.groups.OfClasses(classes.Refs(changed)))
				out = append(out, "the pods of "+s.State.Host(service)+" on "+clusters+
					" get other policies, which may affect undeclared callers")
			}
		}
	}
	return sorted.Unique(out)
}

// changesKnownHosts reports whether the generated Sidecar in the namespace of a group in st lists other hosts after the write.
func (c *comparison) changesKnownHosts(st *state.State, group *intent.Object) bool {
	spec := group.GroupSpec()
	if !spec.SidecarScope {
		return false
	}
	hostsOn := func(s *traffic.Builder, cluster intent.Path) []string {
		owner := topology.SidecarScopeGroup(s.State, spec.Namespace, cluster)
		if owner == nil {
			return nil
		}
		planned := s.GroupPlan(owner, s.State.Get(cluster)).Group
		if planned == nil || planned.SidecarScope == nil {
			return nil
		}
		hosts := slices.Clone(planned.SidecarScope.Hosts)
		for _, entry := range planned.SidecarScope.ServiceEntries {
			hosts = append(hosts, state.EntryHosts(entry.Object)...)
		}
		return sorted.Unique(hosts)
	}

	clusters := slices.DeleteFunc(slices.Clone(plan.GroupClusters(st, group)), func(cluster intent.Path) bool {
		return !isInService(c.before.State, cluster) || !isInService(c.after.State, cluster)
	})
	for _, class := range plan.ClassesOf(st, group, plan.AllParts).Partition(st, clusters) {
		if !slices.Equal(hostsOn(c.before, class[0]), hostsOn(c.after, class[0])) {
			return true
		}
	}
	return false
}

func isInService(st *state.State, cluster intent.Path) bool {
	return st.Get(cluster) != nil && !st.IsShutOut(cluster)
}

// enforcedPolicies returns a fingerprint of the policies that decide which calls p admits.
func enforcedPolicies(s *traffic.Builder, p applied.Pods) (specs []string) {
	for _, o := range s.PoliciesOf(p) {
		if !admit.IsDryRun(o) {
			specs = append(specs, o.Type.Kind+resource.MustMarshal(o.Spec))
		}
	}
	return sorted.Unique(specs)
}
