package delivery

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// IntentOptions modifies the result of [Observer.Intent].
type IntentOptions struct {
	DeletedAt    intent.Revision        // the revision that deleted the intent, or 0
	MarksOffline bool                   // offline clusters are marked as such, and grouped separately
	CanRead      func(intent.Path) bool // selects the intents whose problems are considered
	Warnings     []plan.Problem         // about the intent, regardless of any cluster
}

// Intent returns the delivery status of the intent p for each cluster, or group of equivalent clusters, that the intent
// affects or on which it is still in effect. The result has no message.
func (o *Observer) Intent(ctx context.Context, st *state.State, p intent.Path, options IntentOptions) *response.IntentStatus {
	out := &response.IntentStatus{Path: p, Revision: st.Revision(), Clusters: []response.IntentDelivery{}}
	building, cancel := context.WithTimeout(ctx, o.BuildTimeout)
	defer cancel()
	o.WaitForBuild(building, st.Revision())
	q := o.newStatesWithoutObservation(st, options.CanRead).newIntentQuery(ctx, o, p, options.DeletedAt)
	listed := q.withFormerClusters()
	if len(listed) == 0 {
		out.Warnings = ReadableWarnings(options.Warnings, options.CanRead)
		return out
	}
	o.waitForCache(building, func() bool {
		isMissing := func(cluster intent.Path) bool { return o.Snapshots.Summary(cluster) == nil }
		return o.Snapshots.IsComplete() || !slices.ContainsFunc(listed, isMissing)
	})
	q.observation = o.observe(ctx, st, listed...)
	out.HubStatus = q.observation.hubStatus()

	for _, merged := range q.mergeDeliveries(listed, options.MarksOffline) {
		for _, name := range topology.NameClusters(st, &out.ClusterGroups, merged.clusters) {
			d := merged.delivery
			d.Cluster = name
			if cluster := intent.ParseClusterName(name); st.Facts(cluster).Facts != nil {
				d.Findings, _ = q.observation.healthOf(cluster, new(q.observation.xdsStatus(cluster))).Findings(p,
					options.CanRead, options.CanRead)
			}
			out.Clusters = append(out.Clusters, d)
		}
	}
	slices.SortFunc(out.Clusters, func(a, b response.IntentDelivery) int { return natural.Compare(a.Cluster, b.Cluster) })

	general := withoutProblems(options.Warnings, slices.Collect(maps.Keys(q.problems)))
	out.Warnings = append(ReadableWarnings(general, options.CanRead), q.problems.warnings(st, options.CanRead)...)
	return out
}

// A sharedDelivery is the delivery status of an intent on several clusters.
type sharedDelivery struct {
	delivery response.IntentDelivery
	clusters []intent.Path // in path order
}

// mergeDeliveries merges the cluster classes whose differences are not visible in the intent's status.
func (q *intentQuery) mergeDeliveries(listed []intent.Path, marksOffline bool) (merged []sharedDelivery) {
	indexes := map[string]int{} // by the status as the API shows it
	for clusters, d := range q.deliveries(listed) {
		if e := q.classOf(clusters[0]).evidence; e != nil && !e.isOnline() {
			d.IsOffline = marksOffline || e.isPlanned()
		}
		shown, _ := json.Marshal(d) //nolint:errchkjson // A response always encodes.
		i, isKnown := indexes[string(shown)]
		if !isKnown {
			i = len(merged)
			indexes[string(shown)] = len(merged)
			merged = append(merged, sharedDelivery{delivery: d})
		}
		merged[i].clusters = append(merged[i].clusters, clusters...)
	}
	for _, m := range merged {
		slices.Sort(m.clusters)
	}
	return merged
}
