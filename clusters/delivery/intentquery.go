package delivery

import (
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// intentReasons lists the reasons why an intent can be out of sync on a cluster, the worst first.
var intentReasons = []string{
	response.ReasonIncomplete, response.ReasonRejected, response.ReasonNoEvidence, response.ReasonHistoryExpired,
	response.ReasonDisconnected,
	response.ReasonNeverSeen, response.ReasonWaitingForIstiod, response.ReasonBuilding, response.ReasonBehind, "",
}

func isWorse(reason, other string) bool {
	return slices.Index(intentReasons, reason) < slices.Index(intentReasons, other)
}

// An intentQuery computes the delivery status of one intent.
type intentQuery struct {
	*States
	state        *state.State
	path         intent.Path
	deletedAt    intent.Revision                         // 0 if the intent exists
	affected     []intent.Path                           // the clusters that should have the intent's objects
	unanswered   map[intent.Path]response.IntentDelivery // the clusters for which an external generator has no current response
	rollouts     []*intent.Object                        // the active rollouts that hold versions of the intent
	omitsObjects bool                                    // the caller needs only the states
}

func (s *States) newIntentQuery(ctx context.Context, o *Observer, p intent.Path, deletedAt intent.Revision) *intentQuery {
	q := &intentQuery{States: s, state: s.history.current, path: p, deletedAt: deletedAt}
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

// An intentClass is the part of a [clusterClass] on which an intent currently has the same objects.
type intentClass struct {
	intentClassKey
	members []intent.Path // in path order

	earlierRevisions []intent.Revision // from which the members may still have the intent's objects; the newest first
	knownSince       intent.Revision   // older revisions may be missing from earlierRevisions
}

type intentClassKey struct {
	*clusterClass
	isAffected      bool
	isBeyondHistory bool
	heldBy          intent.Path // the rollout that holds another version of the intent for these clusters, or ""
	unanswered      intent.Path // the only member, if an external generator has no current response for it
}

// classify divides the listed clusters into classes. listed must be in path order and include the affected clusters.
func (q *intentQuery) classify(listed []intent.Path) (classes []*intentClass) {
	byKey := map[intentClassKey]*intentClass{}
	affected := q.affected
	for _, cluster := range listed {
		key := intentClassKey{clusterClass: q.classOf(cluster), isBeyondHistory: q.isBeyondHistory(cluster), heldBy: q.heldBy(cluster)}
		if len(affected) > 0 && affected[0] == cluster {
			key.isAffected = true
			affected = affected[1:]
		}
		if _, ok := q.unanswered[cluster]; ok {
			key.unanswered = cluster
		}

		class := byKey[key]
		if class == nil {
			class = &intentClass{intentClassKey: key}
			byKey[key] = class
			classes = append(classes, class)
		}
		class.members = append(class.members, cluster)
	}

	for _, class := range classes {
		class.earlierRevisions, class.knownSince = q.earlierRevisions(class.clusterClass, class.members)
	}
	return classes
}

// deliveries yields sets of equivalent clusters together with their delivery status. It skips clusters that
// neither need nor have the intent. listed is the argument of [intentQuery.classify].
func (q *intentQuery) deliveries(listed []intent.Path) iter.Seq2[[]intent.Path, response.IntentDelivery] {
	return func(yield func([]intent.Path, response.IntentDelivery) bool) {
		for _, class := range q.classify(listed) {
			parts := [][]intent.Path{class.members}
			for _, revision := range class.earlierRevisions { // clusters that are equivalent now may have differed at that revision
				parts = plan.SplitByIntent(q.history.stateAt(revision), q.path, parts)
			}
			for _, part := range parts {
				d := q.delivery(class, part[0])
				isListed := class.isAffected || d.Sync.State != response.StateInSync || len(d.StillInEffect) > 0
				if isListed && !yield(part, d) {
					return
				}
			}
		}
	}
}

// heldBy returns the rollout that keeps cluster from receiving the stored version of the intent, or "". A cluster that
// is in none of a rollout's steps is not affected by its change, unless the cluster is newer than the rollout.
func (q *intentQuery) heldBy(cluster intent.Path) intent.Path {
	for _, o := range q.rollouts {
		progress := &o.RolloutSpec().Progress
		name := cluster.ClusterName()
		isAffected := slices.ContainsFunc(progress.Steps, func(s waves.Step) bool { return s.Has(name) })
		record := q.state.Get(cluster)
		isNewer := record != nil && record.Metadata.CreatedAt.After(o.Metadata.CreatedAt)
		if progress.Holds(name) && (isAffected || isNewer) {
			return o.Path
		}
	}
	return ""
}

// delivery returns the intent's delivery status on cluster, which belongs to class.
func (q *intentQuery) delivery(class *intentClass, cluster intent.Path) response.IntentDelivery {
	d := response.IntentDelivery{
		Sync: response.Condition{State: response.StateInSync}, Health: class.health.Condition(q.path),
		Objects: []response.ObjectRef{}, Problems: []response.IntentProblem{},
	}
	isWithheld := class.unanswered != "" || class.heldBy != ""
	isComplete := class.isInSync && class.summary.Problems == 0 && !isWithheld
	if q.omitsObjects && isComplete {
		return d
	}
	if q.omitsObjects && q.awaitsFirstContact(class, cluster) {
		d.Sync = response.Sync(response.ReasonNeverSeen, "")
		return d
	}
	q.Deliveries++

	var objects objectList
	if class.isAffected {
		snap := q.observation.Snapshots.Snapshot(cluster)
		if snap == nil || class.evidence == nil || snap.Summary().View() != class.summary.View() {
			snap = q.unit.snapshotAt(q.state.Revision(), cluster)
		}
		objects = snap.ObjectsOf(q.path)
		d.Problems = readableProblems(snap.Problems(q.path), q.canRead)
		for _, o := range objects {
			d.Objects = append(d.Objects, refOf(o))
		}
	}

	switch {
	case len(d.Problems) > 0:
		d.Sync = response.Sync(response.ReasonIncomplete, "some of the intent's objects could not be generated: see problems")
	case class.evidence == nil:
		d.Sync = response.Sync(response.ReasonBuilding, notBuiltMessage)
	case len(objects) == 0:
		d.Sync.Message = "the intent requires no objects on this cluster"
	default:
		d.Sync = class.sync(q.requireObjects(class, cluster, objects)).worst()
	}
	if class.evidence != nil {
		q.addFormerObjects(&d, class, cluster)
	}

	isUnexplained := d.Sync.Reason == response.ReasonBehind && isOnlyDelay(d.Sync)
	if class.heldBy != "" && (d.Sync.State == response.StateInSync || isUnexplained) {
		d.Sync = response.Sync(response.ReasonBehind, "rollout "+class.heldBy.Name()+" has not reached the cluster")
		if class.evidence != nil && !class.isOnline() {
			d.Sync = response.Sync(response.ReasonDisconnected, d.Sync.Message)
		}
	}
	if u, ok := q.unanswered[cluster]; ok && !isWorse(d.Sync.Reason, u.Sync.Reason) {
		d.Sync = u.Sync
		d.Problems = append(d.Problems, u.Problems...)
	}
	if class.evidence != nil {
		d.Sync = class.withNeverSeen(d.Sync)
	}
	return d
}

// awaitsFirstContact reports whether the intent has objects on cluster, and their only obstacle is that the cluster has
// never contacted the hub. The cache keeps no objects for such a cluster, but they need not be built: a service has
// objects on each of its clusters, unless the cluster has a problem. If that doesn't settle it, the result is false.
func (q *intentQuery) awaitsFirstContact(class *intentClass, cluster intent.Path) bool {
	e := class.evidence
	isNeverSeen := e != nil && e.xds.Connectivity == response.NeverSeen
	if !isNeverSeen || e.installer != nil || e.agent != nil {
		return false
	}
	if !class.isAffected || len(q.rollouts) > 0 {
		return false
	}
	if e.summary.Problems > 0 || e.summary.NeedsInstaller() {
		return false
	}

	st := q.state.ForCluster(cluster)
	return slices.ContainsFunc(plan.UnitsAt(st, q.path), func(unit *intent.Object) bool {
		isWholeService := unit.Kind() == intent.KindService && unit.Path.IsWithin(q.path)
		return isWholeService && plan.Concerns(st, unit, st.Get(cluster))
	})
}

// requireObjects returns the requirement that the cluster has the intent's current objects.
func (q *intentQuery) requireObjects(class *intentClass, cluster intent.Path, objects objectList) requirement {
	e := class.evidence
	s := requirement{failures: objects}
	byType := map[*resource.Type]objectList{}
	hasOnlyNamespaces := !slices.ContainsFunc(objects, func(o *resource.Resource) bool { return o.Type.ID != resource.Namespace })
	for _, o := range objects {
		t := o.Type
		byType[t] = append(byType[t], o)
		if len(byType[t]) > 1 || t.ID == resource.Namespace && !hasOnlyNamespaces { // a namespace in which apps run already exists
			continue
		}

		isInstalled := e.summary.NeedsBundle(t) || e.installer != nil && e.installer.hasAll
		canUseXDS := t.IsXDS() && e.usesXDS()
		awaitsXDS := canUseXDS && (e.xds.Connectivity == response.Connected || !isInstalled)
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
		if since < class.knownSince || since > q.state.Revision() || differs(since) {
			return false
		}
		if slices.Contains(s.inBundle, t) && !q.history.hasInstalled(e, t) {
			return false
		}
		return !slices.ContainsFunc(class.earlierRevisions, func(revision intent.Revision) bool {
			return revision > since && differs(revision)
		})
	}
	return s
}
