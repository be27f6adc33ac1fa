package delivery

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unique"

	"github.com/meshwright/meshwright/api/intent"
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

// Intent returns the delivery of an intent to each cluster or group of equal clusters that it affects, or on
// which it is still in force. It also returns the members of the groups, and the nodes that did not answer.
// deletedAt is the revision that deleted the intent, or 0. An agent's report counts if it is about the
// revision since, or a later one. Only the problems of intents that canRead allows count.
func (o *Observer) Intent(ctx context.Context, st *state.State, p intent.Path, deletedAt, since intent.Revision, canRead func(intent.Path) bool) (out []response.IntentDelivery, groups []response.ClusterGroup, silent []string) {
	var affected []intent.Path
	if deletedAt == 0 {
		affected = plan.ClustersOf(st, p)
	}
	var unanswered map[intent.Path]response.IntentDelivery
	if p.Kind() == intent.KindGenerator && deletedAt == 0 {
		unanswered = o.generatorStates(ctx, st, p)
		affected = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(affected), maps.Keys(unanswered)))))
	}
	building, cancel := context.WithTimeout(ctx, o.BuildTimeout)
	defer cancel()
	removal := o.newRemoval(st, p, deletedAt, o.WaitForBuild(building, st.Revision()))
	listed := state.UniteClusters(affected, removal.formerClusters(affected))
	if out = []response.IntentDelivery{}; len(listed) == 0 {
		return out, nil, nil
	}
	o.waitForCache(building, func() bool {
		isMissing := func(cluster intent.Path) bool { return o.Snapshots.Summary(cluster) == nil }
		return o.isBuilt(st.Revision()) && (o.Snapshots.IsComplete() || !slices.ContainsFunc(listed, isMissing))
	})
	v := o.newView(ctx, st, listed...)
	contents := v.newIntentContents(p, canRead, o.Snapshots.Builder(st, p))
	var all []*equalDeliveries
	byKey := map[deliveryKey]*equalDeliveries{}
	for _, cluster := range listed {
		_, isAffected := slices.BinarySearch(affected, cluster)
		d, content := contents.deliveryWithRemoval(removal, cluster, isAffected, since)
		if !isAffected && d.Sync.State == response.StateInSync {
			continue
		}
		d.Health = v.healthOf(cluster, new(v.xdsStatus(cluster))).Condition(p)
		key := deliveryKey{content: content, health: d.Health}
		if len(d.StillInForce) > 0 {
			key.stillInForce = unique.Make(fmt.Sprint(d.StillInForce))
		}
		if u, ok := unanswered[cluster]; ok && !isWorse(d.Sync.State, u.Sync.State) {
			d.Sync.State, d.Sync.Message, d.Problems = u.Sync.State, u.Sync.Message, slices.Concat(d.Problems, u.Problems)
			key.failures = fmt.Sprint(u.Problems)
		}
		if key.state, key.message = d.Sync.State, d.Sync.Message; byKey[key] == nil {
			byKey[key] = &equalDeliveries{delivery: d}
			all = append(all, byKey[key])
		}
		byKey[key].clusters = append(byKey[key].clusters, cluster)
	}
	for _, equal := range all {
		for _, name := range st.NameClusters(&groups, equal.clusters) {
			d := equal.delivery
			if d.Cluster = name; d.Problems == nil {
				d.Problems = []response.IntentProblem{}
			}
			if cluster := intent.ParseClusterName(name); st.Facts(cluster).Facts != nil {
				d.Findings, _ = v.healthOf(cluster, new(v.xdsStatus(cluster))).Findings(p, canRead, canRead)
			}
			out = append(out, d)
		}
	}
	slices.SortFunc(out, func(a, b response.IntentDelivery) int { return natural.Compare(a.Cluster, b.Cluster) })
	return out, groups, v.silent
}

// A deliveryKey is equal for clusters of which the status of an intent says the same.
type deliveryKey struct {
	content, stillInForce unique.Handle[string]
	state                 response.State
	message               string
	health                response.Condition
	failures              string // of external generators
}

type equalDeliveries struct {
	delivery response.IntentDelivery
	clusters []intent.Path
}

// intentContents finds the objects and problems of an intent once for all clusters with the same view.
type intentContents struct {
	*view
	path    intent.Path
	canRead func(intent.Path) bool
	build   func(cluster intent.Path) *snapshot.Snapshot
	byView  map[snapshot.ViewID]*intentContent
}

func (v *view) newIntentContents(p intent.Path, canRead func(intent.Path) bool, build func(cluster intent.Path) *snapshot.Snapshot) *intentContents {
	return &intentContents{view: v, path: p, canRead: canRead, build: build, byView: map[snapshot.ViewID]*intentContent{}}
}

// intentContent is the share of an intent in one view.
type intentContent struct {
	objects  []*resource.Resource
	newest   []*resource.Resource // of each type, the object whose intents changed last
	refs     []response.ObjectRef
	problems []response.IntentProblem
	text     unique.Handle[string] // of refs and problems: views may differ in other objects
}

// of returns the content for a cluster. Without a summary, it is built for this call.
func (c *intentContents) of(cluster intent.Path, summary *snapshot.Summary) *intentContent {
	var snap *snapshot.Snapshot
	if summary == nil {
		snap = c.build(cluster)
	} else {
		snap = c.Snapshots.Snapshot(cluster)
	}
	if snap != nil {
		summary = snap.Summary()
	}
	if known := c.byView[summary.View()]; known != nil {
		return known
	}
	if snap == nil {
		snap = c.build(cluster)
	}
	out := &intentContent{objects: snap.ObjectsOf(c.path), refs: []response.ObjectRef{}, problems: ReadableProblems(snap.Problems(c.path), c.canRead)}
	for _, o := range out.objects {
		out.refs = append(out.refs, refOf(o))
		if i := slices.IndexFunc(out.newest, func(other *resource.Resource) bool { return other.Type == o.Type }); i < 0 {
			out.newest = append(out.newest, o)
		} else if lastChange(c.state, o) > lastChange(c.state, out.newest[i]) {
			out.newest[i] = o
		}
	}
	out.text = unique.Make(fmt.Sprint(out.refs, out.problems))
	c.byView[summary.View()] = out
	return out
}

// lastChange returns the revision at which an intent of an object was last written.
func lastChange(st *state.State, o *resource.Resource) (last intent.Revision) {
	for _, p := range o.Origins {
		if origin := st.Get(p); origin != nil {
			last = max(last, origin.Revision())
		}
	}
	return last
}

// delivery returns the delivery of the intent to one cluster, and the identity of its objects and
// problems. If the cache has not built the cluster yet, the objects are pending.
func (c *intentContents) delivery(cluster intent.Path, since intent.Revision) (response.IntentDelivery, unique.Handle[string]) {
	var summary *snapshot.Summary
	if c.isBuilt(c.state.Revision()) { // before the summary, which may be newer
		summary = c.Snapshots.Summary(cluster)
	}
	content := c.of(cluster, summary)
	out := response.IntentDelivery{Objects: content.refs, Problems: content.problems}
	switch {
	case len(out.Problems) > 0:
		out.Sync.State, out.Sync.Message = response.StateIncomplete, "some of its objects could not be generated: see problems"
	case summary == nil:
		out.Sync.State, out.Sync.Message = response.StatePending, notBuiltMessage
	case len(content.objects) == 0:
		out.Sync.State, out.Sync.Message = response.StateInSync, "this cluster needs no objects for it"
	default:
		// Unless a report names objects, none of a type is in a worse state than the newest.
		e, objects := c.evidence(summary), content.newest
		if e.installer != nil && len(e.installer.Objects) > 0 || e.agent != nil && len(e.agent.Unused) > 0 {
			objects = content.objects
		}
		out.Sync.State, out.Sync.Message = e.worstState(objects, since)
	}
	return out, content.text
}

// deliveryWithRemoval is like delivery, with the former objects that are still in force. A cluster that the
// intent does not affect has only those.
func (c *intentContents) deliveryWithRemoval(r *removal, cluster intent.Path, isAffected bool, since intent.Revision) (response.IntentDelivery, unique.Handle[string]) {
	d, content := response.IntentDelivery{Sync: response.Condition{State: response.StateInSync}, Objects: []response.ObjectRef{}}, unique.Make("")
	if isAffected {
		d, content = c.delivery(cluster, since)
	}
	if !isAffected || !r.isSettled(cluster) {
		r.addTo(&d, c.view, cluster, since)
	}
	return d, content
}

// worstState returns the worst state that some objects of the cluster have, and its message.
func (e *evidence) worstState(objects []*resource.Resource, since intent.Revision) (worst response.State, why string) {
	worst = response.StateInSync
	hasOnlyNamespaces := !slices.ContainsFunc(objects, func(o *resource.Resource) bool { return o.Type.ID != resource.Namespace })
	isReportCurrent := e.isAgentReportCurrent()
	var unreported []string // kinds of which no installer has reported anything
	for _, o := range objects {
		if o.Type.ID == resource.Namespace && !hasOnlyNamespaces {
			continue // where apps run, their namespace exists already
		}
		state, message := e.installer.objectState(o, e.summary.NeedsBundle(o.Type))
		if !e.summary.NeedsBundle(o.Type) {
			if overXDS, reason := e.xdsStateOfObject(o, isReportCurrent, since); state != response.StateInSync || overXDS == response.StateRejected {
				state, message = overXDS, reason
			}
		} else if e.installer == nil && !slices.Contains(unreported, o.Type.Kind) {
			unreported = append(unreported, o.Type.Kind)
		}
		if isWorse(state, worst) {
			worst, why = state, message
		}
	}
	switch {
	case worst == response.StatePending && why == "" && len(unreported) == 0 && e.xds.Connectivity == response.Disconnected:
		why = "the cluster is disconnected, and keeps an older configuration"
	case worst != response.StatePending || len(unreported) == 0:
	case e.summary.Delivery == intent.DeliverBundle:
		why = "the cluster gets only bundles, and its installer has not reported"
	default:
		why = strings.Join(unreported, ", ") + ": delivered in the cluster's bundle, whose installer has not reported"
	}
	return worst, why
}

// xdsStateOfObject returns the state of an object that goes over xDS, and the reason for it.
func (e *evidence) xdsStateOfObject(o *resource.Resource, isReportCurrent bool, since intent.Revision) (response.State, string) {
	i := indexOfType(e.xds.Types, o.Type.GroupKind())
	if i < 0 || e.xds.Types[i].Wanted == "" { // the summary is of another revision than the object
		return response.StatePending, ""
	}
	t := e.xds.Types[i]
	if isLagging(t) {
		return xdsState(t)
	}
	return e.istiodStateOfObject(o, t.Acknowledged, isReportCurrent, since)
}
