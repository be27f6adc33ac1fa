package delivery

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters/controllers/generators"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// VisitFleet calls visit with the status of each cluster in st and its number of failing problems. The
// status omits connections, problems and warnings. VisitFleet does not wait for the snapshot cache, so clusters
// whose snapshots are not built yet are Pending.
func (o *Observer) VisitFleet(
	ctx context.Context,
	st *state.State,
	visit func(cluster *intent.Object, status *response.ClusterStatus, problems int),
) response.HubStatus {
	v := o.observe(ctx, st)
	v.visitFleet(ctx, func(cluster *intent.Object, status *briefStatus) {
		visit(cluster, &status.ClusterStatus, status.problems)
	})
	return v.hubStatus()
}

func (v *observation) visitFleet(ctx context.Context, visit func(*intent.Object, *briefStatus)) {
	isBuilt := v.isBuilt(v.state.Revision())
	failures := v.generatorReport(ctx, v.state, generators.Query{}).FailureCounts
	var status briefStatus // reused for every cluster, so visit must not retain it
	for cluster := range v.state.List(intent.KindCluster, "") {
		status = v.briefStatus(cluster.Path, isBuilt, failures)
		visit(cluster, &status)
	}
}

// A briefStatus is a cluster's status without connections, problems and warnings.
type briefStatus struct {
	response.ClusterStatus
	problems int // the number of problems that fail an intent
	report   *health.Report
}

// briefStatus returns a cluster's status. failures holds the number of external generator failures per cluster.
func (v *observation) briefStatus(cluster intent.Path, isBuilt bool, failures map[intent.Path]int) (status briefStatus) {
	if summary := v.Snapshots.Summary(cluster); summary != nil && isBuilt {
		status.problems = summary.Problems.Count(warning.Name.FailsIntent) + failures[cluster]
		status.ClusterStatus = v.evidence(summary).status()
	} else {
		status.ClusterStatus = response.ClusterStatus{
			Cluster:   cluster.ClusterName(),
			Sync:      response.Sync(response.ReasonBuilding, notBuiltMessage),
			XDSStatus: v.xdsStatus(cluster),
		}
		if agent := newAgentReport(v.state, cluster); agent != nil {
			status.Agent = &agent.AgentStatus
		}
	}
	status.report = v.healthOf(cluster, &status.XDSStatus)
	status.Health = status.report.Condition("")
	return status
}

// Fleet returns the fleet's totals and up to limit of the clusters and cluster groups in the worst condition. A
// node that has just started must first build every cluster's snapshot; Fleet waits up to BuildTimeout for it
// to finish.
func (o *Observer) Fleet(ctx context.Context, st *state.State, limit int) response.FleetStatus {
	o.waitForCache(ctx, func() bool { return o.isBuilt(st.Revision()) && o.Snapshots.IsComplete() })
	out := response.FleetStatus{Revision: st.Revision(), BuiltRevision: o.Snapshots.Revision(), NeedsAttention: []response.ListedCluster{}}
	out.Clusters.Sync = response.Tally{}
	out.Clusters.Health = response.Tally{}
	var all []*equalClusters
	byCondition := map[condition]*equalClusters{}
	var tooOld []intent.Path
	v := o.observe(ctx, st)
	out.Refusals = v.unknownIstiods()
	out.HubStatus = v.hubStatus()
	services := v.evaluator.NewServiceTally()
	v.visitFleet(ctx, func(cluster *intent.Object, c *briefStatus) {
		services.Add(c.report)
		addToTotals(&out.Clusters, c)
		if c.Agent != nil && c.Agent.IsTooOld() && !cluster.IsShutOut() {
			tooOld = append(tooOld, cluster.Path)
		}
		if !c.needsAttention() {
			return
		}
		key := condition{sync: c.Sync, health: c.Health, problems: c.problems, isBehind: c.Lag.Types > 0}
		if summary := o.Snapshots.Summary(cluster.Path); summary != nil {
			key.objects = summary.Len()
		}
		if byCondition[key] == nil {
			byCondition[key] = &equalClusters{condition: key}
			all = append(all, byCondition[key])
		}
		equal := byCondition[key]
		equal.clusters = append(equal.clusters, cluster.Path)
		equal.lags = append(equal.lags, c.Lag)
	})
	out.FailingServices, _ = services.Results()
	if len(tooOld) > 0 {
		out.Warnings = append(out.Warnings, warning.New(warning.AgentTooOld, "",
			"this hub no longer supports the agent's release on "+topology.DescribeClusters(st, tooOld)+": upgrade the agent"))
	}
	out.NeedsAttention = append(out.NeedsAttention, listWorst(st, all, limit, &out.ClusterGroups)...)
	return out
}

// A condition is the key by which the fleet status groups clusters.
type condition struct {
	sync, health response.Condition
	problems     int
	isBehind     bool
	objects      int // distinguishes shops from data centers, even if each shop's objects contain the shop's name
}

// rank orders conditions, the worst first. Failing calls are as urgent as a rejected configuration.
func (c condition) rank() int {
	rank := urgencyOf(c.sync.Reason)
	switch {
	case c.health.State == response.StateDegraded:
		return min(rank, urgencyOf(response.ReasonRejected))
	case c.problems > 0:
		return min(rank, urgencyOf(response.ReasonIncomplete))
	}
	return rank
}

func (c *briefStatus) needsAttention() bool {
	switch c.Sync.Reason {
	case response.ReasonPlanned, response.ReasonRetired:
		return false
	case "", response.ReasonWaitingForIstiod:
		return c.Health.State == response.StateDegraded || c.problems > 0
	}
	return true
}

// equalClusters holds the clusters that share a condition, in path order, and their lags.
type equalClusters struct {
	condition
	clusters []intent.Path
	lags     []response.Lag
}

// listWorst returns at most limit entries, sorted by severity and then by their first cluster. For each entry
// that represents a cluster group, it appends the group and its clusters to groups.
func listWorst(st *state.State, all []*equalClusters, limit int, groups *[]response.ClusterGroup) (out []response.ListedCluster) {
	var entries []equalClusters
	for _, e := range all {
		if len(e.clusters) > response.MaxNamedClusters {
			entries = append(entries, *e)
			continue
		}
		for i := range e.clusters {
			entries = append(entries, equalClusters{e.condition, e.clusters[i : i+1], e.lags[i : i+1]})
		}
	}
	slices.SortFunc(entries, func(a, b equalClusters) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), natural.Compare(a.clusters[0], b.clusters[0]))
	})
	for _, e := range entries[:min(len(entries), limit)] {
		largest := e.lags[0]
		for _, lag := range e.lags {
			largest = response.Lag{
				Types:                max(largest.Types, lag.Types),
				AcknowledgedRevision: min(largest.AcknowledgedRevision, lag.AcknowledgedRevision),
			}
		}
		out = append(out, response.ListedCluster{
			Cluster:  topology.NameClusters(st, groups, e.clusters)[0],
			Sync:     e.sync,
			Health:   e.health,
			Problems: e.problems,
			Lag:      largest,
		})
	}
	return out
}

func addToTotals(t *response.FleetTotals, c *briefStatus) {
	t.Total++
	switch c.Connectivity {
	case response.Connected:
		t.Connected++
	case response.Disconnected:
		t.Disconnected++
	default:
		t.NeverSeen++
	}
	t.Sync[c.Sync.State]++
	t.Health[c.Health.State]++
	if c.needsAttention() {
		t.NeedsAttention++
	}
	if c.Sync.Reason == response.ReasonWaitingForIstiod {
		t.WaitingForIstiod++
	}
	if c.Sync.Reason == response.ReasonBuilding {
		t.Unknown++
	}
	if c.problems > 0 {
		t.WithProblems++
	}
	if c.Lag.Types > 0 {
		t.Behind++
	}
}
