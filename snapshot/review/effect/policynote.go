package effect

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// policyNotes names the services whose pods receive other policies. It compares the generated objects, so it finds the changes
// that affect no declared call, and that no other note describes.
func (c *comparison) policyNotes() (out []string) {
	old, next := c.before.State, c.after.State
	for _, path := range c.units {
		for _, s := range []*traffic.Builder{c.before, c.after} {
			service := s.State.Get(path)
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
				out = append(out, "the pods of "+s.State.Host(service)+" on "+clusters+" get other policies, which may affect undeclared callers")
			}
		}
	}
	return sorted.Unique(out)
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
