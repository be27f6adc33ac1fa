package status

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/state"
)

// maxSetAttention limits the clusters that an apply set's status names.
const maxSetAttention = 20

// deletionTime is how long after an apply its deletions are looked for even on the clusters that have acknowledged them.
const deletionTime = 10 * time.Minute

// listApplySets returns the status of each apply set that has been applied, and that the caller may read.
func listApplySets(r *request) (*rest.Response, error) {
	var out response.List[response.ApplySet]
	states := r.Delivery.NewStates(r.Context, r.State, r.CanRead)
	var names []string
	for _, record := range r.readableApplySets("") {
		names = append(names, record.Name)
	}
	for _, name := range slices.Compact(names) {
		if err := r.Context.Err(); err != nil {
			return nil, err
		}
		out.Items = append(out.Items, *r.applySetStatus(states, name))
	}
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}

// getApplySet returns the status of one apply set.
func getApplySet(r *request) (*rest.Response, error) {
	name := r.Gin.Param("applySet")
	if len(r.readableApplySets(name)) == 0 && !slices.ContainsFunc(r.State.ApplySetDocuments(name), r.CanExport) {
		return nil, intent.Errorf(intent.NotFound, "apply set %q not found", field.Clip(name))
	}
	return &rest.Response{Status: http.StatusOK, Body: r.applySetStatus(r.Delivery.NewStates(r.Context, r.State, r.CanRead), name)}, nil
}

// readableApplySets returns the records of [state.State.ApplySets] that the caller may read.
func (r *request) readableApplySets(name string) (records []*state.ApplySet) {
	canRead := func(record *state.ApplySet) bool {
		if record.Project == "" {
			return r.Caller.HasRole(r.State, intent.ViewAllProjects)
		}
		return r.CanRead(handler.AnyGroupOf(record.Project))
	}
	for record := range r.State.ApplySets(name) {
		if canRead(record) {
			records = append(records, record)
		}
	}
	return records
}

func (r *request) applySetStatus(states *delivery.States, name string) *response.ApplySet {
	documents := slices.DeleteFunc(r.State.ApplySetDocuments(name), func(p intent.Path) bool { return !r.CanExport(p) })
	out := &response.ApplySet{Name: name, Revision: r.State.Revision(), Documents: len(documents)}
	out.IsFiltered = !r.CanReadAllProjects()
	var last *state.ApplySet
	var pruned []state.PrunedDocument
	for _, record := range r.readableApplySets(name) {
		if last == nil || record.At.After(last.At) {
			last = record
		}
		pruned = append(pruned, record.Pruned...)
		for _, d := range record.Drifted {
			if r.CanExport(d.Path) {
				out.Drifted = append(out.Drifted, response.DriftedDocument{Path: d.Path, Effect: driftOf(r.State, d)})
			}
		}
	}
	if last != nil {
		out.LastApply = &response.SetApply{
			Revision:       last.Revision,
			At:             last.At,
			By:             last.By,
			Message:        last.Message,
			IdempotencyKey: last.IdempotencyKey,
		}
	}

	var recent intent.Revision
	if last != nil && time.Since(last.At) < deletionTime {
		recent = last.Revision
	}
	delivered := states.ApplySet(r.Context, documents, pruned, recent)
	out.PendingDeletions = append([]intent.Path{}, delivered.PendingDeletions...)
	countSetClusters(out, delivered.Clusters)
	out.State, out.Message = judgeSetClusters(out)
	if silent := states.SilentMembers(); len(silent) > 0 && out.Clusters.Offline > 0 {
		out.Message += fmt.Sprintf(" (the clusters of node %s count as offline, because it does not answer)", strings.Join(silent, ", "))
	}
	if out.Unplaced = unplacedDocuments(r.State, documents...); len(out.Unplaced) > 0 {
		out.Message = strings.TrimPrefix(out.Message+"; "+describeUnplaced(r.State, out.Unplaced), "; ")
	}
	if len(out.Drifted) > 0 {
		out.State = response.SetDrifted
		out.Message = describeDrift(out.Drifted)
	}
	if o := r.rolloutOfSet(out, documents, last); o != nil {
		progress := &o.RolloutSpec().Progress
		out.Rollout = &response.SetRollout{Name: o.Path.Name(), Phase: progress.Phase}
		out.State = stateOfRollout(progress.Phase)
		out.Message = fmt.Sprintf("rollout %s is %s", o.Path.Name(), progress.Phase)
		if progress.Reason != "" && r.CanReadRollout(o) {
			out.Message += ": " + progress.Reason
		}
		if len(out.Drifted) > 0 && out.State != response.SetRolledBack {
			out.Message += "; " + describeDrift(out.Drifted)
		}
	}
	out.Attention = out.Attention[:min(len(out.Attention), maxSetAttention)]
	return out
}

func driftOf(st *state.State, d state.DriftedDocument) intent.Effect {
	switch {
	case st.Get(d.Path) == nil:
		return intent.Deleted
	case d.Hash == "":
		return intent.Created
	}
	return intent.Updated
}

func describeDrift(drifted []response.DriftedDocument) string {
	const most = 5
	var paths []intent.Path
	for _, d := range drifted {
		paths = append(paths, d.Path)
	}
	return "changed since the last apply: " + pipeline.JoinNames(paths, most)
}

// rolloutOfSet returns the active rollout that holds one of the set's documents or pending deletions, or else the
// aborted rollout whose reversal has left the set drifted. documents must be in path order. last may be nil.
func (r *request) rolloutOfSet(set *response.ApplySet, documents []intent.Path, last *state.ApplySet) *intent.Object {
	isOwn := func(v intent.HeldVersion) bool {
		_, isListed := slices.BinarySearch(documents, v.Path.Document())
		return isListed || slices.Contains(set.PendingDeletions, v.Path)
	}
	isDrifted := last != nil && len(set.Drifted) > 0
	for _, o := range r.State.ActiveRollouts() {
		spec := o.RolloutSpec()
		// After an abort, the set is not drifted if a later apply has accepted the reversal.
		isAcceptedReversal := !isDrifted && spec.Progress.Phase == waves.RollingBack
		if slices.ContainsFunc(spec.Hold.Versions, isOwn) && !isAcceptedReversal {
			return o
		}
	}
	if !isDrifted {
		return nil
	}
	if o := r.State.Get(last.Rollout); o != nil && stateOfRollout(o.RolloutSpec().Progress.Phase) == response.SetRolledBack {
		return o
	}
	return nil
}

func stateOfRollout(phase waves.Phase) response.ApplySetState {
	switch phase {
	case waves.RollingBack, waves.RolledBack:
		return response.SetRolledBack
	case waves.Paused:
		return response.SetPaused
	}
	return response.SetRollingOut
}

// countSetClusters sets the counts and the health of out, and lists all clusters that are not ready in Attention.
func countSetClusters(out *response.ApplySet, clusters []response.SetCluster) {
	out.Clusters.Total = len(clusters)
	out.Attention = []response.SetCluster{}
	var healths []response.State
	var offline []response.SetCluster
	for _, c := range clusters {
		isInSync := c.Sync.State == response.StateInSync
		if isInSync {
			out.Clusters.InSync++
		}
		switch {
		case !c.IsOffline:
			healths = append(healths, c.Health.State)
			if !response.IsReady(c.Sync, c.Health) {
				out.Attention = append(out.Attention, c)
			}
		case !isInSync:
			offline = append(offline, c)
		}
	}

	out.Clusters.Offline = len(offline)
	out.Attention = append(out.Attention, offline...)
	out.Clusters.NeedsAttention = len(out.Attention)
	out.Health = response.StateUnknown
	if len(healths) > 0 {
		out.Health = slices.MinFunc(healths, func(a, b response.State) int {
			return cmp.Compare(slices.Index(response.HealthStates, a), slices.Index(response.HealthStates, b))
		})
	}
}

// judgeSetClusters returns the state that results from the clusters alone. As for `meshwright wait --skip-offline`,
// offline clusters hold nothing back, unless there is no evidence that any cluster has the documents. Neither
// does a degraded cluster that has the documents, because a large fleet always has one.
func judgeSetClusters(set *response.ApplySet) (_ response.ApplySetState, message string) {
	isOnlyDegraded := func(c response.SetCluster) bool {
		return c.Sync.State == response.StateInSync && c.Health.State == response.StateDegraded
	}
	for _, candidate := range []struct {
		state   response.ApplySetState
		matches func(response.SetCluster) bool
	}{
		{response.SetFailed, func(c response.SetCluster) bool { return response.IntentDelivery{Sync: c.Sync}.HasFailed() }},
		{response.SetProgressing, func(c response.SetCluster) bool { return !c.IsOffline && !isOnlyDegraded(c) }},
		{response.SetReady, func(c response.SetCluster) bool { return !c.IsOffline }},
	} {
		if i := slices.IndexFunc(set.Attention, candidate.matches); i >= 0 {
			c := set.Attention[i]
			condition := c.Sync
			if c.Sync.State == response.StateInSync {
				condition = c.Health
			}
			text := fmt.Sprintf("%s is %s", document.Name(c.Document), condition.State)
			if c.Document.Kind() != intent.KindCluster {
				text += " on " + intent.FormatClusters(c.Cluster)
			}
			return candidate.state, strings.TrimSuffix(text+": "+condition.Message, ": ")
		}
	}

	switch counts := set.Clusters; {
	case counts.Total == 0:
		return response.SetReady, "no cluster is affected"
	case counts.Offline == counts.Total && set.Documents > 0:
		return response.SetProgressing, "no cluster is connected"
	case counts.Offline > 0:
		return response.SetReady, fmt.Sprintf("%d offline", counts.Offline)
	}
	return response.SetReady, ""
}
