package delivery

import (
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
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
	problems     problemClusters                         // those found so far, unless omitsObjects is set
	omitsObjects bool                                    // the caller needs only the states
}

func (s *States) newIntentQuery(ctx context.Context, o *Observer, p intent.Path, deletedAt intent.Revision) *intentQuery {
	q := &intentQuery{States: s, state: s.history.current, path: p, deletedAt: deletedAt, problems: problemClusters{}}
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

// deliveries yields sets of equivalent clusters together with their delivery status. It skips clusters that
// neither need nor have the intent. listed is the argument of [intentQuery.groupRecipients].
func (q *intentQuery) deliveries(listed []intent.Path) iter.Seq2[[]intent.Path, response.IntentDelivery] {
	return func(yield func([]intent.Path, response.IntentDelivery) bool) {
		for _, r := range q.groupRecipients(listed) {
			parts := [][]intent.Path{r.members}
			for _, revision := range r.earlierRevisions { // clusters that are equivalent now may have differed at that revision
				parts = plan.SplitByIntent(q.history.stateAt(revision), q.path, parts)
			}
			for _, part := range parts {
				d := q.delivery(r, part)
				isListed := r.isAffected || d.Sync.State != response.StateInSync || len(d.StillInEffect) > 0
				if isListed && !yield(part, d) {
					return
				}
			}
		}
	}
}

// delivery returns the intent's delivery status on clusters, which are equivalent members of r.
func (q *intentQuery) delivery(r *recipients, clusters []intent.Path) response.IntentDelivery {
	cluster := clusters[0]
	if q.omitsObjects {
		if sync, isKnown := q.syncWithoutObjects(r, cluster); isKnown {
			return response.IntentDelivery{
				Sync:     sync,
				Health:   r.health.Condition(q.path),
				Objects:  []response.ObjectRef{},
				Problems: []response.IntentProblem{},
			}
		}
	}
	q.Deliveries++

	objects, found := q.currentObjects(r, cluster)
	if !q.omitsObjects {
		q.problems.add(found, clusters)
	}
	failing, _ := splitByLevel(found)
	problems := readableProblems(failing, q.canRead)
	refs := []response.ObjectRef{}
	for _, o := range objects {
		refs = append(refs, refOf(o))
	}

	current := q.checkCurrentObjects(r, cluster, objects, problems)
	removal := q.checkFormerObjects(r, cluster, refs, current)
	sync := r.withRolloutHold(removal.sync)
	if unanswered, ok := q.unanswered[cluster]; ok && !isWorse(sync.Reason, unanswered.Sync.Reason) {
		sync = unanswered.Sync
		problems = append(problems, unanswered.Problems...)
	}
	if r.evidence != nil {
		sync = r.withConnectivity(sync)
	}

	return response.IntentDelivery{
		Sync:          sync,
		Health:        removal.health,
		Objects:       refs,
		Problems:      problems,
		StillInEffect: removal.stillInEffect,
	}
}

// syncWithoutObjects returns the intent's sync condition on cluster, if it is known without building the objects.
func (q *intentQuery) syncWithoutObjects(r *recipients, cluster intent.Path) (sync response.Condition, isKnown bool) {
	isWithheld := r.unanswered != "" || r.heldBy != ""
	if r.isInSync && r.summary.Problems.Count(warning.Name.FailsIntent) == 0 && !isWithheld {
		return response.Condition{State: response.StateInSync}, true
	}
	if q.awaitsFirstContact(r, cluster) {
		return response.Sync(response.ReasonNeverSeen, ""), true
	}
	return response.Condition{}, false
}

// currentObjects returns the objects that the intent generates for cluster, and the problems in generating them.
func (q *intentQuery) currentObjects(r *recipients, cluster intent.Path) (objectList, []plan.Problem) {
	if !r.isAffected {
		return nil, nil
	}

	snap := q.observation.Snapshots.Snapshot(cluster)
	if snap == nil || r.evidence == nil || snap.Summary().View() != r.summary.View() {
		snap = q.unit.snapshotAt(q.state.Revision(), cluster)
	}
	return snap.ObjectsOf(q.path), snap.Problems(q.path)
}

// checkCurrentObjects returns the sync condition for the intent's current objects and its failing problems.
func (q *intentQuery) checkCurrentObjects(
	r *recipients,
	cluster intent.Path,
	objects objectList,
	problems []response.IntentProblem,
) response.Condition {
	switch {
	case len(problems) > 0:
		return response.Sync(response.ReasonIncomplete, problems[0].Message)
	case r.evidence == nil:
		return response.Sync(response.ReasonBuilding, notBuiltMessage)
	case len(objects) == 0:
		return response.Condition{State: response.StateInSync, Message: "the intent requires no objects on this cluster"}
	}
	return r.sync(q.requireObjects(r, cluster, objects)).worst()
}

// awaitsFirstContact reports whether the intent has objects on cluster, and their only obstacle is that the cluster has
// never contacted the hub. The cache keeps no objects for such a cluster, but they need not be built if
// [hasObjectsOrProblem] settles it. Otherwise the result is false.
func (q *intentQuery) awaitsFirstContact(r *recipients, cluster intent.Path) bool {
	e := r.evidence
	isNeverSeen := e != nil && e.xds.Connectivity == response.NeverSeen
	if !isNeverSeen || e.installer != nil || e.agent != nil {
		return false
	}
	if !r.isAffected || len(q.rollouts) > 0 {
		return false
	}
	if len(e.summary.Problems) > 0 || e.summary.NeedsInstaller() {
		return false
	}

	st := q.state.ForCluster(cluster)
	return slices.ContainsFunc(plan.UnitsAt(st, q.path), func(unit *intent.Object) bool {
		isWholeService := unit.Kind() == intent.KindService && unit.Path.IsWithin(q.path)
		return isWholeService && hasObjectsOrProblem(st, unit, st.Get(cluster))
	})
}

// hasObjectsOrProblem reports whether service is sure to have either on cluster. A client with admittedBy gets neither while no cluster
// admits it.
func hasObjectsOrProblem(st *state.State, service, cluster *intent.Object) bool {
	isUnlimited := func(client *intent.Object) bool { return client.ClientSpec().AdmittedBy == nil }
	isCalled := func(in *intent.Object) bool {
		return slices.ContainsFunc(topology.ClientsOn(st, in.Path, cluster), isUnlimited)
	}
	return cluster != nil && (topology.IsAppOnCluster(st, service.Path.Group(), service.ServiceSpec().App, cluster) ||
		slices.ContainsFunc(topology.IntentsOfService(st, service), isCalled))
}

// requireObjects returns the requirement that the cluster has the intent's current objects.
func (q *intentQuery) requireObjects(r *recipients, cluster intent.Path, objects objectList) requirement {
	e := r.evidence
	s := requirement{failures: objects}
	byType := map[*resource.Type]objectList{}
	hasOnlyNamespaces := !slices.ContainsFunc(objects, func(o *resource.Resource) bool { return o.Type.ID != resource.Namespace })
	for _, o := range objects {
		t := o.Type
		byType[t] = append(byType[t], o)
		if len(byType[t]) > 1 || (t.ID == resource.Namespace && !hasOnlyNamespaces) { // a namespace in which apps run already exists
			continue
		}

		isInstalled := e.summary.NeedsBundle(t) || (e.installer != nil && e.installer.hasAll)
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
		if since < r.knownSince || since > q.state.Revision() || differs(since) {
			return false
		}
		if slices.Contains(s.inBundle, t) && !q.history.hasInstalled(e, t) {
			return false
		}
		return !slices.ContainsFunc(r.earlierRevisions, func(revision intent.Revision) bool {
			return revision > since && differs(revision)
		})
	}
	return s
}
