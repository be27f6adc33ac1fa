package delivery

import (
	"context"
	"encoding/json"
	"iter"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// intentStates lists the states that an intent can have on a cluster, the worst first.
var intentStates = []response.State{
	response.StateIncomplete, response.StateRejected, response.StateUnverified, response.StateUnknown, response.StateDisconnected,
	response.StateNeverSeen, response.StatePending, response.StateSent, response.StateInSync,
}

func isWorse(a, b response.State) bool {
	return slices.Index(intentStates, a) < slices.Index(intentStates, b)
}

// IntentOptions modifies the result of [Observer.Intent].
type IntentOptions struct {
	DeletedAt    intent.Revision        // the revision that deleted the intent, or 0
	MarksOffline bool                   // offline clusters are marked as such, and grouped separately
	CanRead      func(intent.Path) bool // selects the intents whose problems are considered
}

// Intent returns the delivery status of the intent p for each cluster, or group of equivalent clusters, that the intent
// affects or on which it is still in effect. The result has no warnings and no message.
func (o *Observer) Intent(ctx context.Context, st *state.State, p intent.Path, options IntentOptions) *response.IntentStatus {
	out := &response.IntentStatus{Path: p, Revision: st.Revision(), Clusters: []response.IntentDelivery{}, Warnings: []response.IntentProblem{}}
	building, cancel := context.WithTimeout(ctx, o.BuildTimeout)
	defer cancel()
	o.WaitForBuild(building, st.Revision())
	q := o.newStatesWithoutView(st, options.CanRead).newQuery(ctx, o, p, options.DeletedAt)
	listed := q.withFormerClusters()
	if len(listed) == 0 {
		return out
	}
	o.waitForCache(building, func() bool {
		isMissing := func(cluster intent.Path) bool { return o.Snapshots.Summary(cluster) == nil }
		return o.Snapshots.IsComplete() || !slices.ContainsFunc(listed, isMissing)
	})
	q.view = o.newView(ctx, st, listed...)
	out.SilentMembers = q.view.silent

	for _, merged := range q.mergeDeliveries(listed, options.MarksOffline) {
		for _, name := range st.NameClusters(&out.ClusterGroups, merged.clusters) {
			d := merged.delivery
			d.Cluster = name
			if cluster := intent.ParseClusterName(name); st.Facts(cluster).Facts != nil {
				d.Findings, _ = q.view.healthOf(cluster, new(q.view.xdsStatus(cluster))).Findings(p, options.CanRead, options.CanRead)
			}
			out.Clusters = append(out.Clusters, d)
		}
	}
	slices.SortFunc(out.Clusters, func(a, b response.IntentDelivery) int { return natural.Compare(a.Cluster, b.Cluster) })
	return out
}

// ExplainNoEffect returns why the intent with the given status generates no configuration, or "" if it does.
func ExplainNoEffect(st *state.State, status *response.IntentStatus) string {
	if client := st.Get(status.Path); status.Path.Kind() == intent.KindClient && len(st.ClientClusters(client)) == 0 && !client.ClientSpec().IngressGateway {
		app := client.ClientSpec().App
		if st.HasPlacement(intent.ClientGroup(client), app) {
			return "the placement of the client's app " + app + " selects no cluster, so no configuration is generated for its calls: check the placement's selector, and whether its clusters are quarantined or retired"
		}
		return "the client's app " + app + " is not placed on any registered cluster, so no configuration is generated for its calls"
	}
	switch {
	case len(status.Clusters) > 0:
		return ""
	case status.Path.Kind() == intent.KindGenerator:
		return "the generator has not returned objects for any cluster yet"
	}
	return "no cluster is affected: the apps are not placed on any registered cluster, or the object contains no intents yet"
}

// A sharedDelivery is the delivery status of an intent on several clusters.
type sharedDelivery struct {
	delivery response.IntentDelivery
	clusters []intent.Path // in path order
}

// mergeDeliveries merges the cluster classes whose differences are not visible in the intent's status.
func (q *query) mergeDeliveries(listed []intent.Path, marksOffline bool) (merged []sharedDelivery) {
	indexes := map[string]int{} // by the status as the API shows it
	for clusters, d := range q.deliveries(listed) {
		e := q.classOf(clusters[0]).evidence
		d.IsOffline = e != nil && (marksOffline || e.isPlanned()) && !e.isOnline()
		shown, _ := json.Marshal(d) //nolint:errchkjson // A response always encodes.
		i, isKnown := indexes[string(shown)]
		if !isKnown {
			i, indexes[string(shown)], merged = len(merged), len(merged), append(merged, sharedDelivery{delivery: d})
		}
		merged[i].clusters = append(merged[i].clusters, clusters...)
	}
	for _, m := range merged {
		slices.Sort(m.clusters)
	}
	return merged
}

// A query computes the delivery status of one intent.
type query struct {
	*States
	state        *state.State
	path         intent.Path
	deletedAt    intent.Revision                         // 0 if the intent exists
	affected     []intent.Path                           // the clusters that should have the intent's objects
	unanswered   map[intent.Path]response.IntentDelivery // the clusters for which an external generator has no current response
	rollouts     []*intent.Object                        // the active rollouts that hold versions of the intent
	omitsObjects bool                                    // the caller needs only the states
}

func (s *States) newQuery(ctx context.Context, o *Observer, p intent.Path, deletedAt intent.Revision) *query {
	q := &query{States: s, state: s.history.current, path: p, deletedAt: deletedAt}
	q.rollouts = q.state.RolloutsHolding(p)
	if s.unit == nil || s.unit.path != p.Document() {
		s.unit = s.history.of(p.Document())
	}
	if deletedAt == 0 {
		if p.Kind() == intent.KindGenerator {
			q.unanswered = o.generatorStates(ctx, q.state, p)
		}
		q.affected = state.UniteClusters(plan.ClustersOf(q.state, p), slices.Sorted(maps.Keys(q.unanswered)))
	}
	return q
}

// A batch is a set of clusters on which an intent currently has the same objects.
type batch struct {
	*class
	isAffected      bool
	isBeyondHistory bool
	heldBy          intent.Path // the rollout that holds another version of the intent for these clusters, or ""
	unanswered      intent.Path // the batch's only cluster, if an external generator has no current response for it
}

// deliveries yields sets of equivalent clusters together with their delivery status. It skips clusters that
// neither need nor have the intent. listed must be in path order and include the affected clusters.
func (q *query) deliveries(listed []intent.Path) iter.Seq2[[]intent.Path, response.IntentDelivery] {
	var batches []batch
	members, affected := map[batch][]intent.Path{}, q.affected
	for _, cluster := range listed {
		b := batch{class: q.classOf(cluster), isBeyondHistory: q.isBeyondHistory(cluster), heldBy: q.heldBy(cluster)}
		if len(affected) > 0 && affected[0] == cluster {
			b.isAffected, affected = true, affected[1:]
		}
		if _, ok := q.unanswered[cluster]; ok {
			b.unanswered = cluster
		}
		if members[b] == nil {
			batches = append(batches, b)
		}
		members[b] = append(members[b], cluster)
	}

	return func(yield func([]intent.Path, response.IntentDelivery) bool) {
		for _, b := range batches {
			past, parts := q.pastOf(b.class, members[b]), [][]intent.Path{members[b]}
			for _, revision := range past.revisions { // clusters that are equivalent now may have differed at that revision
				parts = plan.SplitByIntent(q.history.stateAt(revision), q.path, parts)
			}
			for _, part := range parts {
				d := q.delivery(b, part[0], past)
				isListed := b.isAffected || d.Sync.State != response.StateInSync || len(d.StillInEffect) > 0
				if isListed && !yield(part, d) {
					return
				}
			}
		}
	}
}

// heldBy returns the rollout that keeps cluster from receiving the stored version of the intent, or "". A cluster that
// is in none of a rollout's steps is not affected by its change, unless the cluster is newer than the rollout.
func (q *query) heldBy(cluster intent.Path) intent.Path {
	for _, o := range q.rollouts {
		progress, name := &o.RolloutSpec().Progress, cluster.ClusterName()
		isAffected := slices.ContainsFunc(progress.Steps, func(s waves.Step) bool { return s.Has(name) })
		if record := q.state.Get(cluster); progress.Holds(name) && (isAffected || record != nil && record.Metadata.CreatedAt.After(o.Metadata.CreatedAt)) {
			return o.Path
		}
	}
	return ""
}

// delivery returns the intent's delivery status on cluster, which belongs to batch b.
func (q *query) delivery(b batch, cluster intent.Path, past past) response.IntentDelivery {
	d := response.IntentDelivery{
		Sync: response.Condition{State: response.StateInSync}, Health: b.health.Condition(q.path),
		Objects: []response.ObjectRef{}, Problems: []response.IntentProblem{},
	}
	isComplete := b.isInSync && b.summary.Problems == 0 && b.unanswered == "" && b.heldBy == ""
	if q.omitsObjects && isComplete {
		return d
	}
	q.Deliveries++

	var objects objectList
	if b.isAffected {
		snap := q.view.Snapshots.Snapshot(cluster)
		if snap == nil || b.evidence == nil || snap.Summary().View() != b.summary.View() {
			snap = q.unit.snapshotAt(q.state.Revision(), cluster)
		}
		objects, d.Problems = snap.ObjectsOf(q.path), ReadableProblems(snap.Problems(q.path), q.canRead)
		for _, o := range objects {
			d.Objects = append(d.Objects, refOf(o))
		}
	}
	switch {
	case len(d.Problems) > 0:
		d.Sync = response.Condition{State: response.StateIncomplete, Message: "some of the intent's objects could not be generated: see problems"}
	case b.evidence == nil:
		d.Sync = response.Condition{State: response.StatePending, Message: notBuiltMessage}
	case len(objects) == 0:
		d.Sync.Message = "the intent requires no objects on this cluster"
	default:
		d.Sync = b.sync(q.scopeOf(b.evidence, cluster, objects, past)).worst()
	}
	if b.evidence != nil {
		q.addFormerObjects(&d, b, cluster, past)
	}
	if b.heldBy != "" && isWorse(response.StatePending, d.Sync.State) {
		d.Sync = response.Condition{State: response.StatePending, Message: "rollout " + b.heldBy.Name() + " has not reached the cluster"}
		if b.evidence != nil && !b.isOnline() {
			d.Sync.State = response.StateDisconnected
		}
	}
	if u, ok := q.unanswered[cluster]; ok && !isWorse(d.Sync.State, u.Sync.State) {
		d.Sync, d.Problems = u.Sync, append(d.Problems, u.Problems...)
	}
	if b.evidence != nil {
		d.Sync = b.withNeverSeen(d.Sync)
	}
	return d
}

// scopeOf returns the scope that requires the cluster to have the intent's current objects.
func (q *query) scopeOf(e *evidence, cluster intent.Path, objects objectList, past past) scope {
	s := scope{failures: objects}
	byType := map[*resource.Type]objectList{}
	hasOnlyNamespaces := !slices.ContainsFunc(objects, func(o *resource.Resource) bool { return o.Type.ID != resource.Namespace })
	for _, o := range objects {
		t := o.Type
		byType[t] = append(byType[t], o)
		if len(byType[t]) > 1 || t.ID == resource.Namespace && !hasOnlyNamespaces { // a namespace in which apps run already exists
			continue
		}
		isInstalled := e.summary.NeedsBundle(t) || e.installer != nil && e.installer.hasAll
		awaitsXDS := t.IsXDS() && e.usesXDS() && (e.xds.Connectivity == response.Connected || !isInstalled)
		if awaitsXDS {
			s.overXDS = append(s.overXDS, t)
		}
		if !awaitsXDS || e.summary.NeedsBundle(t) {
			s.inBundle = append(s.inBundle, t)
		}
	}

	s.isUnchanged = func(t *resource.Type, since intent.Revision) bool {
		differs := func(revision intent.Revision) bool {
			then := q.unit.snapshotAt(revision, cluster)
			return then == nil || then.Delivery != e.summary.Delivery || !byType[t].isIn(then)
		}
		if since < past.knownSince || since > q.state.Revision() || differs(since) {
			return false
		}
		if slices.Contains(s.inBundle, t) && !q.history.hasInstalled(e, t) {
			return false
		}
		return !slices.ContainsFunc(past.revisions, func(revision intent.Revision) bool { return revision > since && differs(revision) })
	}
	return s
}

// objectList is a [failureFilter] that matches a list of objects that the reader is allowed to see.
type objectList []*resource.Resource

func (l objectList) includes(f intent.FailedObject) bool {
	return f.Kind == intent.BundleKind || slices.ContainsFunc(l, func(o *resource.Resource) bool {
		return f.Kind == o.Type.Kind && (f.Name == "*" || f.Namespace == o.Namespace && f.Name == o.Name)
	})
}

func (objectList) canName(f intent.FailedObject) bool           { return f.Kind != intent.BundleKind }
func (objectList) mayBeOmitted(int, []intent.FailedObject) bool { return true }

// isIn reports whether a snapshot contains exactly these versions of the objects.
func (l objectList) isIn(snap *snapshot.Snapshot) bool {
	return !slices.ContainsFunc(l, func(o *resource.Resource) bool {
		other := snap.Resources(o.Type.ID).Get(o.FullName())
		return other == nil || other.Hash != o.Hash
	})
}
