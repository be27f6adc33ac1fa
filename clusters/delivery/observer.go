package delivery

import (
	"context"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plugin"
)

// OtherMembers asks the other nodes about the clusters that are connected to them.
type OtherMembers interface {
	// Reports returns a report of each node about some clusters. Without any it is
	// about all clusters, in less detail. Silent names the nodes that did not answer.
	Reports(ctx context.Context, only []intent.Path) (reports []clusters.MemberReport, silent []string)
}

// Generators knows which external generators fail, and which have not answered yet.
type Generators interface {
	// GeneratorReport returns the report of the store's leader.
	GeneratorReport(context.Context, plugin.Query) plugin.Report
}

// Observer compares the configuration of clusters with their reports. It has no state but caches,
// and is safe for concurrent use.
type Observer struct {
	Snapshots    *snapshot.Cache
	Tracker      *clusters.Tracker // of this node
	OtherMembers OtherMembers      // nil: there are none
	Generators   Generators        // nil: nobody asks them
	Now          func() time.Time
	BuildTimeout time.Duration // limits each wait for the snapshot cache

	findings       health.Cache
	changedObjects changedObjectsCache
}

// notBuiltMessage is the message of a cluster that the snapshot cache has not reached. The cache
// follows the store with a delay, and builds new clusters last.
const notBuiltMessage = "its configuration has not been built yet"

// WaitForBuild waits until the snapshot cache has reached a revision, at most for BuildTimeout.
// It reports whether the cache has. A new cluster may still lack its snapshot.
func (o *Observer) WaitForBuild(ctx context.Context, revision intent.Revision) bool {
	return o.waitForCache(ctx, func() bool { return o.isBuilt(revision) })
}

func (o *Observer) isBuilt(revision intent.Revision) bool {
	return o.Snapshots.IsReady() && o.Snapshots.Revision() >= revision
}

// waitForCache waits until a condition on the snapshot cache holds, at most for BuildTimeout.
// It reports whether the condition holds.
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

// Snapshot returns the configuration of a cluster. If the cache does not hold it, it is built for
// this call.
func (o *Observer) Snapshot(st *state.State, cluster intent.Path) *snapshot.Snapshot {
	if snap := o.Snapshots.Snapshot(cluster); snap != nil {
		return snap
	}
	return o.Snapshots.Build(st, cluster)
}

// view holds the reports of all nodes at one moment.
type view struct {
	*Observer
	state   *state.State
	now     time.Time
	reports []clusters.MemberReport
	silent  []string // nodes that did not answer
	wanted  map[wantedKey][]wantedVersion

	evaluator *health.Evaluator
}

// maxDetailedReports is the number of clusters up to which the other nodes are asked for their
// acknowledgments. The store has them a few seconds later.
const maxDetailedReports = 200

// newView asks the other nodes about some clusters. Without any, or with many, it asks about all
// clusters, in less detail.
func (o *Observer) newView(ctx context.Context, st *state.State, only ...intent.Path) *view {
	v := &view{Observer: o, state: st, now: o.Now(), wanted: map[wantedKey][]wantedVersion{}}
	v.evaluator = health.NewEvaluator(st, v.now, &o.findings)
	if len(only) > maxDetailedReports {
		only = nil
	}
	if o.OtherMembers != nil {
		v.reports, v.silent = o.OtherMembers.Reports(ctx, only)
	}
	return v
}

// xdsStatus returns the status of a cluster, whichever node it is connected to.
func (v *view) xdsStatus(cluster intent.Path) response.XDSStatus {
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
	return out
}

// evidence is the current configuration of one cluster, and all its reports.
type evidence struct {
	state     *state.State
	now       time.Time
	summary   *snapshot.Summary
	xds       response.XDSStatus          // with the wanted version of each type
	lagging   []response.ConnectionStatus // of the istiods that lack a wanted version
	installer *installerReport            // nil: none has reported
	agent     *agentReport                // nil: none has reported

	isReportCurrent bool            // the agent's report is about the current configuration
	istiodRevision  intent.Revision // the oldest configuration that an istiod may have; 0 if unknown
}

func (v *view) evidence(summary *snapshot.Summary) *evidence {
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
	if e.agent != nil && e.isViaAgent() && len(lagging) == 0 { // its report names the exceptions
		e.istiodRevision = e.agent.Revision
	}
	if e.hasOnlyInstaller() { // it needs no connection, and anybody can dial its name
		e.xds.Refusals = slices.DeleteFunc(e.xds.Refusals, func(r response.Refusal) bool { return !r.Verified })
	}
	return e
}
