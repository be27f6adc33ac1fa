package delivery

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// Acknowledged returns, for each of clusters, the revision up to which the cluster has acknowledged its
// configuration: all of its istiods and its installer had exactly the configuration of that revision or a later
// one. The result is st's revision for a cluster that has the current configuration, whether or not it is
// connected, and 0 for a cluster that has never acknowledged a configuration. Use [state.State.AsOf] and
// [state.State.ForCluster] to get the intents at that revision.
func (o *Observer) Acknowledged(ctx context.Context, st *state.State, clusters ...intent.Path) map[intent.Path]intent.Revision {
	out := make(map[intent.Path]intent.Revision, len(clusters))
	for cluster, c := range o.Confirmations(ctx, st, clusters...) {
		out[cluster] = c.Revision
	}
	return out
}

// Confirmations is like [Observer.Acknowledged], but also returns how certain each result is.
func (o *Observer) Confirmations(ctx context.Context, st *state.State, clusters ...intent.Path) map[intent.Path]why.Confirmation {
	out := make(map[intent.Path]why.Confirmation, len(clusters))
	if len(clusters) == 0 {
		return out
	}
	isBuilt := o.WaitForBuild(ctx, st.Revision())
	v := o.observe(ctx, st, clusters...)
	h := o.newHistory(st)
	for _, cluster := range clusters {
		summary := o.Snapshots.Summary(cluster)
		if summary == nil || !isBuilt {
			snap := h.snapshotAt(st.Revision(), cluster)
			if snap == nil {
				continue
			}
			summary = snap.Summary()
		}

		e := v.evidence(summary)
		c := why.Confirmation{
			Revision: e.acknowledgedRevision(h),
			IsAbsent: e.xds.AwaitsFacts || !v.disconnectedAt(cluster, &e.xds).IsZero(),
		}
		if received := e.receivedRevision(); received > c.Revision {
			c.Received = received
		}
		out[cluster] = c
	}
	return out
}

// Behind returns the clusters that, according to the store, have not acknowledged their current configuration.
// It is cheap, but its result may be a few seconds stale. Clusters that have never acknowledged a configuration
// are omitted.
func (o *Observer) Behind(ctx context.Context, st *state.State) []intent.Path {
	return o.newStoredProgress(st, o.WaitForBuild(ctx, st.Revision())).behind()
}

// storedProgress determines from the store alone which clusters are up to date, so that a fleet-wide search
// does not have to gather evidence for every cluster.
type storedProgress struct {
	cache   *snapshot.Cache
	state   *state.State
	isBuilt bool
	known   map[progressKey]bool
}

// progressKey holds everything that isSettled depends on.
type progressKey struct {
	wantedKey
	xdsHash, bundleHash string
}

func (o *Observer) newStoredProgress(st *state.State, isBuilt bool) *storedProgress {
	return &storedProgress{cache: o.Snapshots, state: st, isBuilt: isBuilt, known: map[progressKey]bool{}}
}

// isSettled reports whether the store records that cluster has acknowledged its current configuration.
func (p *storedProgress) isSettled(cluster intent.Path) bool {
	summary := p.cache.Summary(cluster)
	xds := p.state.AcknowledgedSnapshot(cluster)
	bundle := p.state.InstallerStatus(cluster)
	hasFailures := bundle.Failed > 0 || bundle.Error != ""
	if summary == nil || !p.isBuilt || hasFailures {
		return false
	}

	key := progressKey{wantedKey: wantedKey{summary.View(), summary.Delivery}, xdsHash: xds.Version, bundleHash: bundle.Version}
	isSettled, isKnown := p.known[key]
	if !isKnown {
		installer := newInstallerReport(p.state, summary)
		if installer == nil {
			isSettled = xds.Version == summary.XDSHash()
		} else if installer.State == response.StateInSync {
			replacesXDS := xds.Version == "" && installer.hasAll
			hasOnlyInstaller := replacesXDS || summary.Delivery == v1.DeliverBundle
			isSettled = hasOnlyInstaller || xds.Version == summary.XDSHash()
		}
		p.known[key] = isSettled
	}
	return isSettled
}

// behind implements [Observer.Behind].
func (p *storedProgress) behind() (clusters []intent.Path) {
	for cluster := range p.state.List(intent.KindCluster, "") {
		if !cluster.IsShutOut() && !p.isSettled(cluster.Path) && p.state.HasAcknowledgments(cluster.Path) {
			clusters = append(clusters, cluster.Path)
		}
	}
	return clusters
}

// usesXDS reports whether the cluster receives objects over xDS. It is false for a cluster that has never
// connected and whose installer applies those objects instead.
func (e *evidence) usesXDS() bool {
	mayInstallAll := e.installer != nil && (!e.installer.isCurrent || e.installer.hasAll)
	hasOnlyInstaller := e.xds.Connectivity == response.NeverSeen && mayInstallAll
	return e.expectsXDS() && !hasOnlyInstaller
}

// expectsXDS reports whether xDS acknowledgments affect the cluster's status. With "delivery: bundle", they
// matter only while an istiod is still connected directly to the hub, because its xDS copies of objects shadow
// the copies in the API server. An agent detects such copies by reading them back from istiod instead.
func (e *evidence) expectsXDS() bool {
	isConnectedDirectly := e.xds.Connectivity == response.Connected && !e.xds.ViaAgent
	return e.summary.Delivery != v1.DeliverBundle || isConnectedDirectly
}

// xdsRevision returns the revision of the last snapshot that all istiods acknowledged in full, or 0.
func (e *evidence) xdsRevision() intent.Revision {
	revision := e.state.AcknowledgedSnapshot(e.summary.Cluster).Revision
	for _, c := range e.lagging { // the store keeps the newest revision from any node
		revision = min(revision, c.AcknowledgedRevision)
	}
	return revision
}

// ignoresBundle reports whether istiod does not use objects that the agent has applied to the API server.
func (e *evidence) ignoresBundle() bool {
	return e.summary.Delivery == v1.DeliverBundle && e.agent != nil && e.agent.UnusedCount() > 0
}

// bundleRevision returns the revision of the installer's bundle if the whole bundle is in use, or 0.
func (e *evidence) bundleRevision() intent.Revision {
	if e.installer == nil {
		return 0
	}
	hasFailures := e.installer.Failed > 0 || e.installer.Error != ""
	if hasFailures || e.ignoresBundle() {
		return 0
	}
	return e.installer.Revision
}

// acknowledgedRevision implements [Observer.Acknowledged] for one cluster.
func (e *evidence) acknowledgedRevision(h *history) intent.Revision {
	revision := e.state.Revision()
	hasCurrentXDS := e.xds.Connectivity != response.NeverSeen && len(e.sync(requirement{isWhole: true, overXDS: resource.XDSTypes})) == 0
	if e.usesXDS() && !hasCurrentXDS {
		revision = min(revision, e.xdsRevision())
	}
	needsInstaller := e.summary.Delivery == v1.DeliverBundle || e.summary.HasAmbientPods()
	lacksInstaller := e.installer == nil && needsInstaller
	isBundleBehind := e.installer != nil && (e.installer.State != response.StateInSync || e.ignoresBundle())
	if lacksInstaller || isBundleBehind {
		revision = min(revision, e.bundleRevision())
	}

	// Each channel (xDS or bundle) acknowledges only the revisions that change its own objects, so the other
	// channel may have reported a later revision that is valid for both.
	later := max(e.xdsRevision(), e.bundleRevision())
	isCandidate := revision != 0 && later > revision && later <= e.state.Revision()
	isAheadOfLaggingIstiod := len(e.lagging) > 0 && later > e.xdsRevision()
	if !isCandidate || e.installer == nil || isAheadOfLaggingIstiod {
		return revision
	}
	if later < e.state.HistoryHorizon() {
		return revision
	}
	if snap := h.snapshotAt(later, e.summary.Cluster); snap != nil {
		then := snap.Summary()
		hasBundle := newInstallerReport(e.state, then).State == response.StateInSync
		if hasBundle && then.XDSHash() == e.state.AcknowledgedSnapshot(then.Cluster).Version {
			return later
		}
	}
	return revision
}

// receivedRevision returns the latest revision of which the agent, any istiod or the installer has acknowledged
// a part.
func (e *evidence) receivedRevision() intent.Revision {
	revision, _ := e.latestRevisions()
	for _, c := range e.xds.Connections {
		for _, t := range c.Types {
			revision = max(revision, cmp.Or(t.Acknowledged, &response.VersionAt{}).Revision)
		}
	}
	return min(max(revision, e.state.ClusterStatus(e.summary.Cluster).LatestRevision()), e.state.Revision())
}

// ExplainUnknownRevision explains why the cluster's configuration at the acknowledged revision cannot be
// determined. It returns "" if the configuration can be reconstructed from the history.
func ExplainUnknownRevision(st *state.State, cluster intent.Path, acknowledged intent.Revision) string {
	if acknowledged == 0 {
		return "no istiod or installer there has acknowledged a configuration"
	}
	if since, _ := st.ExactSince(cluster); acknowledged < since {
		return fmt.Sprintf("the cluster last acknowledged revision %s, but the history only goes back to revision %s", acknowledged, since)
	}
	return ""
}

// pendingChanges compares the configuration that the cluster has acknowledged with the current configuration.
// It returns nil if they are equal. The result lists only the intents that canRead allows, and does not include
// the affected calls.
func (e *evidence) pendingChanges(h *history, current *snapshot.Snapshot, canRead func(...intent.Path) bool) *response.PendingChanges {
	out := &response.PendingChanges{AcknowledgedRevision: e.acknowledgedRevision(h)}
	if out.AcknowledgedRevision == e.state.Revision() {
		return nil
	}
	out.Message = ExplainUnknownRevision(e.state, current.Cluster, out.AcknowledgedRevision)
	if out.Message != "" {
		return out
	}
	acknowledged := h.snapshotAt(out.AcknowledgedRevision, current.Cluster)
	if acknowledged == nil { // the installer reported a revision that predates the cluster
		return &response.PendingChanges{Message: ExplainUnknownRevision(e.state, current.Cluster, 0)}
	}
	then := acknowledged.Summary()
	now := current.Summary()
	allTypes := func(*resource.Type) bool { return true }
	if then.Version(allTypes) == now.Version(allTypes) && then.HasAmbientPods() == now.HasAmbientPods() {
		return nil
	}
	before := h.stateAt(out.AcknowledgedRevision).ForCluster(current.Cluster)
	after := e.state.ForCluster(current.Cluster)
	intents := changedIntents(acknowledged, current, func(p intent.Path) bool { return before.Get(p) != after.Get(p) })
	out.Intents = slices.DeleteFunc(intents, func(p intent.Path) bool { return !canRead(p) })
	return out
}

// changedIntents returns the intents whose objects differ between old and next. If several intents share an
// object, it prefers the intents that were modified (isWritten) or that contribute to only one version of the
// object.
func changedIntents(old, next *snapshot.Snapshot, isWritten func(intent.Path) bool) []intent.Path {
	found := map[intent.Path]bool{}
	for snap, other := range map[*snapshot.Snapshot]*snapshot.Snapshot{old: next, next: old} {
		for o := range snap.Objects() {
			twin := other.Resources(o.Type.ID).Get(o.FullName())
			if twin != nil && twin.Hash == o.Hash {
				continue
			}
			origins := sets.New(snap.Origins(o)...)
			causes := origins
			if twin != nil {
				causes = origins.SymmetricDifference(sets.New(other.Origins(twin)...))
			}
			for p := range origins {
				if isWritten(p) {
					causes.Insert(p)
				}
			}
			if len(causes) == 0 { // a cluster or a group has changed
				causes = origins
			}
			for p := range causes {
				found[cmp.Or(p.Service(), p)] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(found))
}

func refOf(o *resource.Resource) response.ObjectRef {
	return response.ObjectRef{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name}
}
