package traffic

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// drainTime is how long a sidecar keeps the connections of a filter chain that it has replaced, unless
// the mesh sets another drainDuration.
const drainTime = "45 s"

// drains returns the services whose open connections the changes will close. A sidecar keeps its policies and
// TCP routes in its listeners' filter chains. When a filter chain changes, Envoy closes all of the chain's
// connections, regardless of the caller.
func (c *comparison) drains() (out []response.Drain) {
	before, after, old, next := c.before, c.after, c.before.state, c.after.state
	for _, path := range c.units {
		was, is := old.Get(path), next.Get(path)
		if path.Kind() != intent.KindService || was == nil && is == nil {
			continue
		}
		s, service := after, is
		if is == nil {
			s, service = before, was
		}
		if !service.ServiceSpec().HasSidecar() {
			continue
		}
		var servers, drained []string
		for _, cluster := range s.among(s.state.ServerClusters(service)) {
			isNewPlace := old.Get(cluster) == nil || was != nil && !old.IsAppOnCluster(path.Group(), was.ServiceSpec().App, old.Get(cluster))
			if isNewPlace || next.Get(cluster) == nil || !s.canSee(cluster, path) ||
				!s.state.DataPlane(path.Group(), service.ServiceSpec().App, s.state.Get(cluster)).HasSidecars() {
				continue
			}
			servers = append(servers, cluster.ClusterName())
			if c.hasOtherListener(s.podsOf(service, cluster)) {
				drained = append(drained, cluster.ClusterName())
			}
		}
		add := func(clusters []string, format string) {
			d := response.Drain{Intent: path, Host: s.state.Host(service), Clusters: c.groups.ofKinds(clusters)}
			d.Text = fmt.Sprintf(format, d.Host, listClusters(d.Clusters), drainTime)
			if len(clusters) > 0 && !slices.ContainsFunc(out, func(other response.Drain) bool { return other.Text == d.Text }) {
				out = append(out, d)
			}
		}
		add(drained, "open connections to %s on %s will be closed within %s, because the pods' policies change")
		if was != nil && is != nil && !reflect.DeepEqual(plan.ConnectionSplit(old, was), plan.ConnectionSplit(next, is)) {
			add(servers, "open TCP connections to %s on %s will be closed within %s, because their routes change")
		}
	}
	return out
}

// hasOtherListener reports whether the changes replace the inbound listener of p. p's cluster must exist in
// both States.
func (c *comparison) hasOtherListener(p pods) bool {
	return !slices.Equal(c.before.listenerConfig(p), c.after.listenerConfig(p))
}

// listenerConfig returns a fingerprint of the objects that make up p's inbound listener. It changes whenever
// the listener does.
func (s *graphBuilder) listenerConfig(p pods) (out []string) {
	policies := s.policiesOf(p)
	for _, o := range slices.Concat(policies, s.rawObjectsOf(p, resource.EnvoyFilter, resource.WasmPlugin, resource.TrafficExtension)) {
		switch {
		case hasTargets(o), o.Type.ID == resource.PeerAuthentication:
		case o.Type.ID == resource.AuthorizationPolicy: // the policy's name is part of Envoy's configuration
			out = append(out, fmt.Sprint(o.Namespace, "/", o.Name, isDryRun(o), resource.MustMarshal(o.Spec)))
		default:
			out = append(out, resource.MustMarshal(o.Spec))
		}
	}
	root, authentications := plan.RootNamespace(clusterSpec(s.state, p.cluster)), ofType(policies, resource.PeerAuthentication)
	general, _ := tlsModeAt(authentications, root, 0)
	for _, port := range portsWithOwnMode(authentications) {
		if mode, _ := tlsModeAt(authentications, root, port); mode != general {
			out = append(out, fmt.Sprint(port, mode))
		}
	}
	return sorted.Unique(append(out, general.String()))
}
