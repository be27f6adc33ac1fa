package delivery

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/plugin"
)

// States finds the states of many clusters and intents for one request. It asks the other nodes once, and looks at the
// objects of an intent only on the clusters that are not in sync as a whole.
type States struct {
	view     *view
	stored   *storedProgress
	history  *history
	failures map[intent.Path]int // of external generators, by cluster
	canRead  func(intent.Path) bool
	isInSync map[intent.Path]bool // by cluster

	behind      []intent.Path // clusters that may have objects which no intent generates any more
	knowsBehind bool

	// Consecutive parts of one service, such as its clients, share the snapshots of that service.
	builtIntent intent.Path
	built       map[intent.Path]*snapshot.Snapshot // by cluster

	// Deliveries counts the pairs of an intent and an out-of-sync cluster that were examined so far.
	Deliveries int
}

// NewStates waits for the snapshot cache like [Observer.Fleet]. Only the problems of intents that canRead allows count.
func (o *Observer) NewStates(ctx context.Context, st *state.State, canRead func(intent.Path) bool) *States {
	o.waitForCache(ctx, func() bool { return o.isBuilt(st.Revision()) && o.Snapshots.IsComplete() })
	var only []intent.Path
	if st.Len(intent.KindCluster) <= maxDetailedReports {
		for cluster := range st.List(intent.KindCluster, "") {
			only = append(only, cluster.Path)
		}
	}
	return &States{
		view: o.newView(ctx, st, only...), stored: o.newStoredProgress(st, o.isBuilt(st.Revision())), history: o.newHistory(st, ""),
		failures: o.generatorReport(ctx, st, plugin.Query{}).FailureCounts, canRead: canRead, isInSync: map[intent.Path]bool{},
	}
}

// SilentMembers lists the nodes that did not answer.
func (s *States) SilentMembers() []string { return s.view.silent }

// Cluster returns the status of a cluster, without its connections, problems and warnings.
func (s *States) Cluster(cluster intent.Path) response.ClusterStatus {
	status, _ := s.view.briefStatus(cluster, s.stored.isBuilt, s.failures)
	return status
}

// An IntentState sums up the deliveries of [Observer.Intent].
type IntentState struct {
	Worst   response.State // "" without clusters
	InWorst int            // the number of clusters in that state
	Total   int
}

func (s *IntentState) add(state response.State, clusters int) {
	if s.Total == 0 || isWorse(state, s.Worst) {
		s.Worst, s.InWorst = state, 0
	}
	if state == s.Worst {
		s.InWorst += clusters
	}
	s.Total += clusters
}

// Intent returns the state of a stored intent on the clusters that it affects, or on which it is still in force.
func (s *States) Intent(ctx context.Context, p intent.Path) (out IntentState) {
	v, revision := s.view, s.view.state.Revision()
	if p.Kind() == intent.KindGenerator { // it also waits for answers, of which only the leader knows
		deliveries, groups, _ := v.Intent(ctx, v.state, p, 0, revision, s.canRead)
		for _, d := range deliveries {
			out.add(d.Sync.State, len(response.ExpandClusters([]string{d.Cluster}, groups)))
		}
		s.Deliveries += out.Total
		return out
	}
	contents, removal := v.newIntentContents(p, s.canRead, s.builderOf(cmp.Or(p.Service(), p))), v.newRemoval(v.state, p, 0, s.stored.isBuilt)
	removal.storedProgress, removal.history.states = s.stored, s.history.states // neither depends on the intent
	affected := plan.ClustersOf(v.state, p)
	for _, cluster := range affected {
		if s.isClusterInSync(cluster) {
			out.add(response.StateInSync, 1)
			continue
		}
		d, _ := contents.deliveryWithRemoval(removal, cluster, true, revision)
		out.add(d.Sync.State, 1)
		s.Deliveries++
	}
	for _, cluster := range s.clustersBehind() {
		if _, isAffected := slices.BinarySearch(affected, cluster); isAffected {
			continue
		}
		s.Deliveries++
		if !removal.mayHaveIntent(cluster) {
			continue
		}
		if d, _ := contents.deliveryWithRemoval(removal, cluster, false, revision); d.Sync.State != response.StateInSync {
			out.add(d.Sync.State, 1)
		}
	}
	return out
}

// builderOf is like [snapshot.Cache.Builder], but reuses the snapshots if the previous call was for the same intent.
func (s *States) builderOf(p intent.Path) func(cluster intent.Path) *snapshot.Snapshot {
	if p != s.builtIntent {
		s.builtIntent, s.built = p, map[intent.Path]*snapshot.Snapshot{}
	}
	build := s.view.Snapshots.Builder(s.view.state, p)
	return func(cluster intent.Path) *snapshot.Snapshot {
		if s.built[cluster] == nil {
			s.built[cluster] = build(cluster)
		}
		return s.built[cluster]
	}
}

func (s *States) isClusterInSync(cluster intent.Path) bool {
	isInSync, isKnown := s.isInSync[cluster]
	if !isKnown {
		isInSync = s.Cluster(cluster).Sync.State == response.StateInSync
		s.isInSync[cluster] = isInSync
	}
	return isInSync
}

func (s *States) clustersBehind() []intent.Path {
	if !s.knowsBehind {
		s.behind, s.knowsBehind = s.stored.behind(), true
	}
	return s.behind
}
