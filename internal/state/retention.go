package state

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// A retention keeps routes at east-west gateways for callers whose clusters lack a write, see
// [intent.RetentionSpec]. The command that removes the routes makes it, and package
// clusters/retention deletes it.

// PodsOf returns the pods of an inbound.
func (s *Set) PodsOf(inbound *intent.Object) intent.AppPods {
	spec := inbound.Spec.(*intent.InboundSpec)
	return intent.AppPods{Group: inbound.Path.Group(), App: spec.App, Namespace: s.Namespace(inbound.Path), AppLabel: spec.AppLabel}
}

// InboundsOfPods returns the inbounds of an app that select some pods, in path order.
func (s *Set) InboundsOfPods(pods intent.AppPods) (out []*intent.Object) {
	for o := range s.InboundsSelecting(pods.Namespace, pods.AppLabel) {
		if o.Path.Group() == pods.Group && o.Spec.(*intent.InboundSpec).App == pods.App {
			out = append(out, o)
		}
	}
	return out
}

// Retentions returns the retentions for the pods of an inbound, in path order.
func (s *Set) Retentions(inbound *intent.Object) []*intent.Object {
	if s.Len(intent.KindRetention) == 0 {
		return nil
	}
	return slices.Collect(s.objectsAt(s.Lookup(ByRetainedPods, s.PodsOf(inbound).Key())))
}

// RetentionsWithServer yields the retentions that have a cluster among their servers. For the cluster "" it
// yields all that have servers.
func (s *Set) RetentionsWithServer(cluster intent.Path) iter.Seq[intent.Path] {
	return s.Lookup(ByRetainedServer, string(cluster))
}

func addRetentionKeys(r *intent.RetentionSpec, add func(Index, string)) {
	add(ByRetainedPods, r.Pods.Key())
	if len(r.Servers) > 0 {
		add(ByRetainedServer, "")
	}
	for _, cluster := range r.Servers {
		add(ByRetainedServer, string(cluster))
	}
	for _, service := range r.Services {
		if service.Host != "" {
			add(ByRetainedHost, service.Host)
		}
	}
}

// FormerServers returns the servers of a retention on which its app no longer runs, in path order.
func (s *Set) FormerServers(r *intent.RetentionSpec) []intent.Path {
	if len(r.Servers) == 0 || len(s.InboundsOfPods(r.Pods)) == 0 {
		return nil
	}
	current := s.ClustersOfApp(r.Pods.Group, r.Pods.App)
	return slices.DeleteFunc(slices.Clone(r.Servers), func(cluster intent.Path) bool {
		return s.Get(cluster) == nil || s.IsQuarantined(cluster) || contains(current, cluster)
	})
}

// hostClaims are the classes of the index by which an intent gives a host a meaning.
var hostClaims = []Index{ByHost, ByOutboundHost, ByEntryHost, ByRuleHost}

// CanRetainHost reports whether a former global name of an inbound's service has no other meaning. The
// Kubernetes name of a service always has one.
func (s *Set) CanRetainHost(inbound *intent.Object, host string) bool {
	if strings.Contains(host+".", ".svc.") || slices.ContainsFunc(hostClaims, func(c Index) bool { return s.has(c, host) }) {
		return false
	}
	for o := range s.objectsAt(s.Lookup(ByRetainedHost, host)) {
		r := o.Spec.(*intent.RetentionSpec)
		isOther := func(other intent.RetainedService) bool {
			return other.Host == host && other.Name != inbound.Spec.(*intent.InboundSpec).ServiceName
		}
		if r.Pods != s.PodsOf(inbound) || slices.ContainsFunc(r.Services, isOther) {
			return false
		}
	}
	return true
}

// RetentionsWithHostOf returns the retentions for which an object may decide [Set.CanRetainHost].
func (s *Set) RetentionsWithHostOf(o *intent.Object) (out []intent.Path) {
	for _, key := range s.keysOf(o) {
		if parts := strings.Split(key, "\x00"); Index(parts[0]) == ByRetainedHost || slices.Contains(hostClaims, Index(parts[0])) {
			out = slices.AppendSeq(out, s.Lookup(ByRetainedHost, parts[1]))
		}
	}
	return out
}

// RetentionCallers returns the clusters that may use the routes of a retention, in path order. They are
// those of the current clients: nobody waits for a client that was revoked. Callers must not modify the list.
func (s *Set) RetentionCallers(r *intent.RetentionSpec) []intent.Path {
	var lists [][]intent.Path
	for _, inbound := range s.InboundsOfPods(r.Pods) {
		reach, spec := s.Reach(inbound), inbound.Spec.(*intent.InboundSpec)
		if !spec.HasSidecar() {
			continue
		}
		hasOtherNames := slices.ContainsFunc(r.Services, func(service intent.RetainedService) bool { return service.Name == spec.ServiceName })
		var choices []intent.ClusterChoice
		for client := range s.List(intent.KindClient, inbound.Path) {
			choices = append(choices, s.clientPlacement(client))
		}
		if spec.ExternalSupport && reach.scope != intent.ScopeDefault { // its ingress gateways call other clusters
			choices = append(choices, reach.servers)
		}
		for _, callers := range choices {
			if lists = append(lists, reach.callersOfServers(callers, r)); hasOtherNames {
				lists = append(lists, reach.remoteCallers(callers))
				for _, other := range s.Retentions(inbound) { // their callers use the names, too
					lists = append(lists, reach.callersOfServers(callers, other.Spec.(*intent.RetentionSpec)))
				}
			}
		}
	}
	return UniteClusters(lists...)
}

// remoteCallers returns the clusters of a choice that may reach an instance on another cluster.
func (r Reach) remoteCallers(callers intent.ClusterChoice) []intent.Path {
	switch {
	case r.scope == intent.ScopeCluster || len(r.set.SelectClusters(r.servers)) == 0:
		return nil
	case r.scope == intent.ScopeDefault:
		return r.clustersWithoutInstance(callers)
	}
	return slices.DeleteFunc(slices.Clone(r.set.SelectClusters(callers)), func(caller intent.Path) bool {
		return !slices.ContainsFunc(r.ServersFor(caller), func(server intent.Path) bool { return server != caller })
	})
}

// callersOfServers returns the clusters of a choice that reach another cluster only by the servers of a retention.
func (r Reach) callersOfServers(callers intent.ClusterChoice, retention *intent.RetentionSpec) []intent.Path {
	byValue := map[string][]intent.Path{} // the value is "" unless the scope is shared
	for _, server := range r.set.FormerServers(retention) {
		if value, _ := r.scope.ValueOf(r.set.Get(server)); len(r.ServersFor(server)) > 0 {
			byValue[value] = append(byValue[value], server)
		}
	}
	var lists [][]intent.Path
	if r.scope == intent.ScopeDefault {
		lists = append(lists, CommonClusters(retention.Callers, r.set.SelectClusters(callers)))
	}
	for _, value := range slices.Sorted(maps.Keys(byValue)) {
		servers := byValue[value]
		shared, _ := r.callersInScope(callers, servers[0])
		if len(servers) == 1 && contains(shared, servers[0]) {
			shared = slices.DeleteFunc(slices.Clone(shared), func(caller intent.Path) bool { return caller == servers[0] })
		}
		lists = append(lists, shared)
	}
	return UniteClusters(lists...)
}

// isRetainedOn reports whether a retention has a cluster among the servers of the service.
func (r Reach) isRetainedOn(server intent.Path) bool {
	return slices.ContainsFunc(r.set.Retentions(r.inbound), func(o *intent.Object) bool { return contains(o.Spec.(*intent.RetentionSpec).Servers, server) })
}

// retainedCallers returns the clusters of a client that have got an instance of their own, and may still
// call that on a server. Only the default scope depends on where the instances are, and it is no boundary: a
// stated scope holds at once.
func (r Reach) retainedCallers(client *intent.Object, server intent.Path) (out []intent.Path) {
	if r.scope != intent.ScopeDefault {
		return nil
	}
	for _, o := range r.set.Retentions(r.inbound) {
		if spec := o.Spec.(*intent.RetentionSpec); contains(spec.Servers, server) {
			out = UniteClusters(out, CommonClusters(spec.Callers, r.set.ClientClusters(client)))
		}
	}
	return out
}

// RetentionWait returns the revision that the callers of a retention must confirm, and the time at which it
// ends without them. While its rollout is active it does not end, and the time is zero.
func (s *Set) RetentionWait(o *intent.Object) (since intent.Revision, until time.Time) {
	rollout := s.Get(o.Spec.(*intent.RetentionSpec).Rollout)
	if IsActiveRollout(rollout) {
		return o.Revision(), time.Time{}
	}
	last := slices.MaxFunc([]*intent.Object{o, cmp.Or(rollout, o)}, func(a, b *intent.Object) int { return cmp.Compare(a.Revision(), b.Revision()) })
	return last.Revision(), last.Metadata.UpdatedAt.Add(intent.RetentionLimit)
}

// Successor returns an inbound that describes the service which one of an older Set did, or nil.
func (s *Set) Successor(old *Set, inbound *intent.Object) *intent.Object {
	for o := range s.objectsAt(s.Lookup(ByService, old.Namespace(inbound.Path)+"/"+inbound.Spec.(*intent.InboundSpec).ServiceName)) {
		if intent.IsSameService(inbound, o) {
			return o
		}
	}
	return s.Get(inbound.Path)
}
