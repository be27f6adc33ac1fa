package audit

import (
	"context"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// accessBefore returns [Query.accessIn] for earlier. The changes led from there to later, whose access is known. If they
// affect only one cluster's calls, it evaluates only those, so that a growing fleet's history doesn't cost the square of its size.
func (q *Query) accessBefore(
	ctx context.Context,
	earlier, later *state.State,
	changes []state.Change,
	known map[access]response.Moment,
) (map[access]response.Moment, error) {
	if !q.affectsOneCluster(earlier, later, changes, known) {
		return q.accessIn(ctx, earlier)
	}

	cluster := changes[0].Path
	found := make(map[access]response.Moment, len(known))
	for a := range known {
		if a.cluster != cluster {
			found[a] = response.Moment{}
		}
	}
	if earlier.Get(cluster) == nil {
		return found, nil
	}

	ofCluster := *q
	ofCluster.Cluster = cluster
	own, err := ofCluster.accessIn(ctx, earlier)
	maps.Copy(found, own)
	return found, err
}

// affectsOneCluster reports whether the only change is a cluster's record, which affects only the calls from that cluster.
func (q *Query) affectsOneCluster(earlier, later *state.State, changes []state.Change, known map[access]response.Moment) bool {
	service := later.Get(q.Service)
	if len(changes) != 1 || changes[0].Path.Kind() != intent.KindCluster || service == nil || service.Kind() != intent.KindService {
		return false
	}
	cluster := changes[0].Path
	if cluster == q.Cluster || q.Cluster != "" && earlier.Get(cluster) != nil { // a question has only one filter
		return false
	}

	for _, st := range []*state.State{earlier, later} {
		if len(st.ActiveRollouts()) > 0 || st.Get(cluster).IsShutOut() {
			return false
		}
		for _, in := range slices.Concat(topology.PodServices(st, service), topology.IntentsOfService(st, service)) {
			isServer := sorted.Contains(topology.ServerClusters(st, in), cluster)
			if isServer && (hasNotes(known) || servesOthers(st, in, cluster)) || admitsOthers(st, in, cluster) {
				return false
			}
		}
	}
	return true
}

// hasNotes reports whether any access is described by a sentence, which names its serving clusters.
func hasNotes(found map[access]response.Moment) bool {
	for a := range found {
		if a.client == "" {
			return true
		}
	}
	return false
}

// servesOthers reports whether the calls of other clusters depend on a server.
func servesOthers(st *state.State, service *intent.Object, server intent.Path) bool {
	visibility := topology.VisibilityOf(st, service)
	for client := range st.List(intent.KindClient, service.Path) {
		if callers := visibility.CallersInScope(client, server); len(callers) > 1 || len(callers) == 1 && callers[0] != server {
			return true
		}
	}
	return len(topology.ServerClusters(st, service)) == 1 || visibility.HasCenters()
}

// admitsOthers reports whether the clients on a cluster may make a service's other servers admit callers elsewhere: by their
// CIDRs, or by an identity that other clusters share. They don't if another cluster already has the same effect.
func admitsOthers(st *state.State, service *intent.Object, cluster intent.Path) bool {
	visibility := topology.VisibilityOf(st, service)
	servers := visibility.ServersFor(cluster)
	hasSameEffect := func(other intent.Path) bool {
		if other == cluster || !slices.Equal(visibility.ServersFor(other), servers) {
			return false
		}
		domain := st.Get(cluster).ClusterSpec().TrustDomain
		return st.Get(other).ClusterSpec().TrustDomain == domain || len(slices.Collect(st.Lookup(state.ByTrustDomain, domain))) == 1
	}

	isLocal := slices.Equal(servers, []intent.Path{cluster})
	for client := range st.List(intent.KindClient, service.Path) {
		clusters := topology.ClientClusters(st, client)
		if !sorted.Contains(clusters, cluster) {
			continue
		}
		if len(clusters) == 1 || !isLocal && !slices.ContainsFunc(clusters, hasSameEffect) {
			return true
		}
	}
	return false
}
