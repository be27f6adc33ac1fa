package delivery

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// intentStates lists the states that an intent can have on a cluster, the worst first.
var intentStates = []response.State{
	response.StateIncomplete, response.StateRejected, response.StateUnverified, response.StatePending, response.StateSent, response.StateInSync,
}

func isWorse(a, b response.State) bool {
	return slices.Index(intentStates, a) < slices.Index(intentStates, b)
}

// Intent returns the delivery of an intent to each cluster that it affects, and the nodes that did
// not answer. A relay's report counts if it is about the revision since, or a later one. Only the
// problems of intents that canRead allows count.
func (o *Observer) Intent(ctx context.Context, set *state.Set, p intent.Path, since intent.Revision, canRead func(intent.Path) bool) (out []response.IntentDelivery, silent []string) {
	affected := plan.ClustersOf(set, p)
	var unanswered map[intent.Path]response.IntentDelivery
	if p.Kind() == intent.KindGenerator {
		unanswered = o.generatorStates(ctx, set, p)
		affected = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(affected), maps.Keys(unanswered)))))
	}
	out = []response.IntentDelivery{}
	if len(affected) == 0 {
		return out, nil
	}
	o.waitForCache(ctx, func() bool {
		isMissing := func(cluster intent.Path) bool { return o.Snapshots.Summary(cluster) == nil }
		return o.isBuilt(set.Revision()) && (o.Snapshots.IsComplete() || !slices.ContainsFunc(affected, isMissing))
	})
	v := o.newView(ctx, set, affected...)
	for _, cluster := range affected {
		d := v.intentDelivery(p, cluster, since, canRead)
		if u, ok := unanswered[cluster]; ok && !isWorse(d.State, u.State) {
			d.State, d.Message, d.Problems = u.State, u.Message, append(d.Problems, u.Problems...)
		}
		out = append(out, d)
	}
	return out, v.silent
}

// intentDelivery returns the delivery of an intent to one cluster. If the cache has not built the
// cluster yet, the objects are built for this call, and are pending.
func (v *view) intentDelivery(p, cluster intent.Path, since intent.Revision, canRead func(intent.Path) bool) response.IntentDelivery {
	isBuilt := v.isBuilt(v.set.Revision()) // before the snapshot, which may be newer
	snap, summary := v.Snapshots.Snapshot(cluster), v.Snapshots.Summary(cluster)
	if snap == nil || !isBuilt {
		snap = v.Snapshots.BuildFor(v.set, cluster, p)
	}
	out := response.IntentDelivery{Cluster: cluster.ClusterName(), Objects: []response.ObjectRef{}, Problems: ReadableProblems(snap.Problems(p), canRead)}
	objects := snap.ObjectsOf(p)
	for _, o := range objects {
		out.Objects = append(out.Objects, response.ObjectRef{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name})
	}
	switch {
	case len(out.Problems) > 0:
		out.State, out.Message = response.StateIncomplete, "some of its objects could not be generated: see problems"
	case !isBuilt || summary == nil:
		out.State, out.Message = response.StatePending, notBuiltMessage
	case len(objects) == 0:
		out.State, out.Message = response.StateInSync, "this cluster needs no objects for it"
	default:
		out.State, out.Message = v.evidence(summary).worstState(objects, since)
	}
	return out
}

// worstState returns the worst state that some objects of the cluster have, and its message.
func (e *evidence) worstState(objects []*resource.Resource, since intent.Revision) (worst response.State, why string) {
	worst = response.StateInSync
	hasOnlyNamespaces := !slices.ContainsFunc(objects, func(o *resource.Resource) bool { return o.Type.ID != resource.Namespace })
	isReportCurrent := e.isRelayReportCurrent()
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
