package delivery

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/controllers/generators"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
)

// OtherMembers asks the other nodes about the clusters that are connected to them.
type OtherMembers interface {
	// Reports returns each node's report on the clusters listed in only. If only is empty, the reports cover
	// all clusters, in less detail. silent lists the nodes that did not respond.
	Reports(ctx context.Context, only []intent.Path) (reports []clusters.MemberReport, silent []string)
}

// Generators reports which external generators are failing, and which have not responded yet.
type Generators interface {
	// GeneratorReport returns the report of the store's leader.
	GeneratorReport(context.Context, generators.Query) generators.Report
}

// Observer compares each cluster's configuration with the cluster's reports. Its only state is its caches, and
// it is safe for concurrent use.
type Observer struct {
	Snapshots    *snapshot.Cache
	Tracker      *clusters.Tracker // this node's tracker
	OtherMembers OtherMembers      // nil if there are no other nodes
	Generators   Generators        // nil if external generators are not queried
	CutOff       func() error      // says why the node can't reach a leader; nil if there are no other nodes
	Now          func() time.Time
	BuildTimeout time.Duration // limits each wait for the snapshot cache

	findings       health.Cache
	changedObjects changedObjectsCache
}

// notBuiltMessage is the status message for a cluster whose snapshot is not in the cache yet. The cache lags
// behind the store, and builds new clusters last.
const notBuiltMessage = "the cluster's configuration has not been built yet"

// WaitForBuild waits up to BuildTimeout for the snapshot cache to reach revision, and reports whether it did. A
// new cluster's snapshot may still be missing afterward.
func (o *Observer) WaitForBuild(ctx context.Context, revision intent.Revision) bool {
	return o.waitForCache(ctx, func() bool { return o.isBuilt(revision) })
}

// WaitForCluster is like [Observer.WaitForBuild], for delivering the snapshot of one cluster. See [snapshot.Cache.RevisionOf].
func (o *Observer) WaitForCluster(ctx context.Context, cluster intent.Path, revision intent.Revision) bool {
	return o.waitForCache(ctx, func() bool { return o.Snapshots.IsReady() && o.Snapshots.RevisionOf(cluster) >= revision })
}

func (o *Observer) isBuilt(revision intent.Revision) bool {
	return o.Snapshots.IsReady() && o.Snapshots.Revision() >= revision
}

// waitForCache waits up to BuildTimeout for condition to become true, and reports whether it did. It
// reevaluates condition each time the snapshot cache advances.
func (o *Observer) waitForCache(ctx context.Context, condition func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, o.BuildTimeout)
	defer cancel()
	for {
		advanced := o.Snapshots.Advanced()
		if condition() {
			return true
		}
		select {
		case <-advanced:
		case <-ctx.Done():
			return false
		}
	}
}

// Snapshot returns the cluster's configuration. On a cache miss, it builds the snapshot for this call only.
func (o *Observer) Snapshot(st *state.State, cluster intent.Path) *snapshot.Snapshot {
	if snap := o.Snapshots.Snapshot(cluster); snap != nil {
		return snap
	}
	return o.Snapshots.Build(st, cluster)
}

// An observation holds the reports of all nodes at one moment.
type observation struct {
	*Observer
	state   *state.State
	now     time.Time
	reports []clusters.MemberReport
	silent  []string // nodes that did not respond
	wanted  map[wantedKey][]wantedVersion

	connections map[intent.Path]connection // each failed call of each shop asks about the same servers
	evaluator   *health.Evaluator
	// fleetReports returns the other nodes' reports on all clusters. It queries the nodes at most once.
	fleetReports func() []clusters.MemberReport
}

// maxDetailedReports is the maximum number of clusters for which the other nodes are queried for their
// acknowledgments. The same acknowledgments reach the store a few seconds later.
const maxDetailedReports = 200

// observe queries the other nodes about the clusters listed in only. If only is empty or longer than
// maxDetailedReports, it queries all clusters, in less detail.
func (o *Observer) observe(ctx context.Context, st *state.State, only ...intent.Path) *observation {
	v := &observation{Observer: o, state: st, now: o.Now(), wanted: map[wantedKey][]wantedVersion{}}
	v.evaluator = health.NewEvaluator(st, v.now, &o.findings)
	if len(only) > maxDetailedReports {
		only = nil
	}
	if o.OtherMembers != nil {
		v.reports, v.silent = o.OtherMembers.Reports(ctx, only)
	}
	v.connections = map[intent.Path]connection{}
	v.evaluator.ConnectedSince = v.connectedSince
	v.fleetReports = sync.OnceValue(func() []clusters.MemberReport {
		if o.OtherMembers == nil || len(only) == 0 {
			return v.reports
		}
		reports, _ := o.OtherMembers.Reports(ctx, nil)
		return reports
	})
	return v
}

func (v *observation) hubStatus() response.HubStatus {
	status := response.HubStatus{SilentMembers: v.silent}
	if v.CutOff != nil {
		if err := v.CutOff(); err != nil {
			status.CutOff = err.Error()
		}
	}
	return status
}

// connectedSince reports whether a cluster is connected to any node, and since when. The cluster need not be among
// those that the observation was created for.
func (v *observation) connectedSince(cluster intent.Path) (since time.Time, isConnected bool) {
	c, isKnown := v.connections[cluster]
	if !isKnown {
		c = v.connectionOf(cluster)
		v.connections[cluster] = c
	}
	return c.since, c.isConnected
}

type connection struct {
	since       time.Time
	isConnected bool
}

func (v *observation) connectionOf(cluster intent.Path) connection {
	status := v.xdsStatus(cluster)
	if status.Connectivity != response.Connected {
		for _, report := range v.fleetReports() {
			if other := report[cluster]; other.Connectivity == response.Connected {
				return connection{other.Since, true}
			}
		}
	}
	return connection{status.Since, status.Connectivity == response.Connected}
}

// xdsStatus returns the status of a cluster, whichever node it is connected to.
func (v *observation) xdsStatus(cluster intent.Path) response.XDSStatus {
	out := v.Tracker.Status(cluster)
	for _, report := range v.reports {
		if other, ok := report[cluster]; ok {
			clusters.Merge(&out, other)
		}
	}

	// A node doesn't notice when a cluster that it refused connects to another node, or is registered again.
	out.Refusals = slices.DeleteFunc(out.Refusals, func(r response.Refusal) bool {
		record := v.state.Get(cluster)
		hasConnected := out.Connectivity == response.Connected || r.At.Before(out.Since)
		return hasConnected || record == nil || r.At.Before(record.Metadata.CreatedAt)
	})

	if out.Connectivity == response.Disconnected {
		if reportedAt := v.state.AgentStatus(cluster).At; reportedAt.After(out.Since) {
			out.Since = reportedAt
			out.IsSinceEstimated = true
		}
	}

	if hasLeftXDS(v.state, cluster, &out) && v.state.InstallerStatus(cluster).At.After(out.Since) {
		// Its old streams no longer matter, so it looks like a cluster that has always had only an installer.
		out.Connectivity = response.NeverSeen
		out.Since = time.Time{}
		out.IsSinceEstimated = false
		out.Types = []response.TypeStatus{}
	}
	return out
}

// hasLeftXDS reports whether a cluster has moved from a direct istiod to "delivery: bundle", and its last stream has ended.
func hasLeftXDS(st *state.State, cluster intent.Path, xds *response.XDSStatus) bool {
	if xds.Connectivity != response.Disconnected {
		return false
	}
	record := st.Get(cluster)
	return record != nil && record.ClusterSpec().Delivery == v1.DeliverBundle && !st.HasAgent(cluster)
}

// AwaitsInstaller reports whether a cluster has left xDS, and counts as offline until the store has another report from its installer.
func (o *Observer) AwaitsInstaller(ctx context.Context, st *state.State, cluster intent.Path) bool {
	if local := o.Tracker.Status(cluster); !hasLeftXDS(st, cluster, &local) { // spares the other nodes
		return false
	}
	return o.observe(ctx, st, cluster).xdsStatus(cluster).Connectivity == response.Disconnected
}

// maxUnknownIstiodAge is how long an istiod that belongs to no cluster is listed after its last attempt. It is longer
// than the server lets a stream wait for admission.
const maxUnknownIstiodAge = 5 * time.Minute

// unknownIstiods returns the recent refusals of clients whose host still belongs to no cluster.
func (v *observation) unknownIstiods() []response.Refusal {
	return slices.DeleteFunc(v.Tracker.UnknownIstiods(v.reports), func(r response.Refusal) bool {
		return v.now.Sub(r.At) > maxUnknownIstiodAge || v.state.ClusterByConfigSourceHost(r.Host) != ""
	})
}

// evidence holds one cluster's current configuration and all of its reports.
type evidence struct {
	state     *state.State
	now       time.Time
	summary   *snapshot.Summary
	xds       response.XDSStatus          // includes the desired version of each type
	lagging   []response.ConnectionStatus // the connections of istiods that are missing a desired version
	installer *installerReport            // nil if no installer has reported
	agent     *agentReport                // nil if no agent has reported

	isReportCurrent bool            // the agent's report is about the current configuration
	istiodRevision  intent.Revision // the oldest configuration that an istiod may have; 0 if unknown
}

func (v *observation) evidence(summary *snapshot.Summary) *evidence {
	xds := v.xdsStatus(summary.Cluster)
	wanted := v.wantedVersions(summary)
	xds.Types = withWantedVersions(xds.Types, wanted)
	lagging := applyLaggingReplicas(&xds, wanted)
	e := &evidence{
		state: v.state, now: v.now, summary: summary, xds: xds, lagging: lagging,
		installer: newInstallerReport(v.state, summary), agent: newAgentReport(v.state, summary.Cluster),
	}
	e.isReportCurrent = e.agent != nil && e.agent.hash == summary.XDSHash() && !e.mayHaveChangedSinceReport()
	e.istiodRevision = e.xdsRevision()
	if e.agent != nil && e.isViaAgent() && len(lagging) == 0 { // the agent's report lists any exceptions
		e.istiodRevision = e.agent.Revision
	}
	if e.hasOnlyInstaller() { // the cluster needs no connection, and anyone can dial its host name
		e.xds.Refusals = slices.DeleteFunc(e.xds.Refusals, func(r response.Refusal) bool { return !r.Verified })
	}
	return e
}
