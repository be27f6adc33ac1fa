package delivery

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/controllers/generators"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// Cluster returns the status of cluster, which must exist in st, without its DNS names. The status includes
// only the problems and objects whose intents canRead allows.
func (o *Observer) Cluster(
	ctx context.Context,
	st *state.State,
	cluster intent.Path,
	canRead func(...intent.Path) bool,
) response.ClusterStatus {
	var snap *snapshot.Snapshot
	var summary *snapshot.Summary
	if o.WaitForBuild(ctx, st.Revision()) {
		snap = o.Snapshots.Snapshot(cluster)
		summary = o.Snapshots.Summary(cluster)
	}
	if snap == nil {
		snap = o.Snapshots.Build(st, cluster)
	}
	if summary == nil {
		summary = snap.Summary()
	}
	problems := snap.Problems("")
	for _, f := range o.generatorReport(ctx, st, generators.Query{Cluster: cluster}).Failures {
		problems = append(problems, describeFailure(f))
	}
	v := o.observe(ctx, st, cluster)
	e := v.evidence(summary)
	out := e.status()
	out.Health = v.healthOf(cluster, &e.xds).Condition("")
	out.HubStatus = v.hubStatus()
	if e.xds.Connectivity != response.Connected && e.expectsXDS() && !st.HasAgent(cluster) { // any of them may be its istiod
		out.Refusals = append(out.Refusals, v.unknownIstiods()...)
	}
	out.JoinRequests = JoinRequests(st, intent.JoinRequestsOf(cluster), e.now)
	out.IgnoredFields = st.IgnoredFields(cluster)
	for i, t := range out.Types {
		out.Types[i].State = e.typeState(t)
	}
	isHidden := func(f intent.FailedObject) bool { return !canRead(originsOf(snap, f)...) }
	if i := out.Installer; i != nil {
		i.Objects = slices.DeleteFunc(append([]intent.FailedObject{}, i.Objects...), isHidden)
		i.Repairs = slices.DeleteFunc(slices.Clone(i.Repairs), func(r intent.Repair) bool { return isHidden(r.FailedObject) })
	}
	if r := out.Agent; r != nil && r.PausedUpdate != nil && !canRead("") { // the store cannot map these objects to intents
		r.PausedUpdate = r.PausedUpdate.Counts()
	}
	if r := out.Agent; r != nil {
		r.Unused = slices.DeleteFunc(append([]intent.UnusedObject{}, r.Unused...), func(u intent.UnusedObject) bool {
			return isHidden(u.FailedObject)
		})
		r.ExtraneousObjects = slices.DeleteFunc(slices.Clone(r.ExtraneousObjects), isHidden)
	}
	// The fleet status omits addresses, so that it can group clusters by message.
	if len(e.lagging) > 0 && len(e.lagging) < len(out.Connections) {
		out.Sync.Message = strings.TrimPrefix(out.Sync.Message+"; the istiod at "+e.lagging[0].Address+" is behind the others", "; ")
	}
	if !st.IsShutOut(cluster) {
		out.Pending = e.pendingChanges(o.newHistory(st), snap, canRead)
	}
	canReadOne := func(p intent.Path) bool { return canRead(p) }
	failing, tolerated := splitByLevel(problems)
	out.Problems = readableProblems(failing, canReadOne)
	general := withoutProblems(lint.UnitWarnings(st, snap.Units()...), problems)
	out.Warnings = ReadableWarnings(slices.Concat(e.dataPlaneWarnings(), e.streamWarnings(), tolerated, general,
		endWarnings(st, cluster, out.Sync.State == response.StateInSync),
		o.describeRoutesAwaiting(ctx, st, cluster)), canReadOne)
	return out
}

// status returns the cluster's status without the lists of problems and warnings.
func (e *evidence) status() response.ClusterStatus {
	out := response.ClusterStatus{
		Cluster:   e.summary.Cluster.ClusterName(),
		Revision:  e.summary.Revision,
		Delivery:  e.summary.Delivery,
		XDSStatus: e.xds,
		Lag:       e.lag(),
	}
	record := e.state.Get(e.summary.Cluster)
	if record.IsShutOut() { // the last reports from a quarantined or retired cluster are stale
		out.Sync = response.Sync(response.ReasonQuarantined,
			"an admin quarantined the cluster at "+record.Metadata.QuarantinedAt.Format(time.RFC3339))
		out.Lag = response.Lag{}
		if record.IsRetired() {
			out.Sync = response.Sync(response.ReasonRetired,
				"an admin retired the cluster at "+record.Metadata.RetiredAt.Format(time.RFC3339))
		}
		if record.IsRetired() && record.IsQuarantined() {
			out.Sync.Message += ", and it is also quarantined"
		}
		out.Types = []response.TypeStatus{}
		return out
	}
	out.Sync = e.clusterSync()
	if e.isPlanned() {
		out.Sync.Message = strings.TrimSuffix("the cluster is planned and receives no calls from other clusters; "+out.Sync.Message, "; ")
		if !e.isOnline() {
			out.Sync = response.Sync(response.ReasonPlanned, out.Sync.Message)
			out.Lag = response.Lag{}
		}
	}
	if e.installer != nil {
		out.Installer = &e.installer.InstallerStatus
	}
	if e.agent != nil {
		out.Agent = &e.agent.AgentStatus
	}
	return out
}

func (e *evidence) isPlanned() bool {
	record := e.state.Get(e.summary.Cluster)
	return record != nil && record.ClusterSpec().Planned
}

// originsOf returns the intents that generated the object f. An object that an installer could not delete has
// no intents, so originsOf returns the path "", which stands for the whole bundle.
func originsOf(snap *snapshot.Snapshot, f intent.FailedObject) []intent.Path {
	if o := objectOf(snap, f); o != nil {
		return snap.Origins(o)
	}
	return []intent.Path{""}
}

// objectOf returns the object in snap that f refers to, or nil.
func objectOf(snap *snapshot.Snapshot, f intent.FailedObject) (found *resource.Resource) {
	for _, t := range resource.Types {
		if o := snap.Resources(t.ID).Get(f.Namespace + "/" + f.Name); t.Kind == f.Kind && o != nil {
			found = o
		}
	}
	return found
}

// dataPlaneWarnings returns warnings about mismatches between the data plane mode that the intents declare and
// the mode that the cluster reports.
func (e *evidence) dataPlaneWarnings() (out []plan.Problem) {
	warn := func(name warning.Name, message string) {
		out = append(out, plan.Problem{Name: name, Intent: e.summary.Cluster, Message: message})
	}
	isAmbient := e.summary.HasAmbientPods()
	if isAmbient && e.installer == nil {
		warn(warning.InstallerMissing,
			"the cluster has ambient pods, but no installer has reported: ztunnel enforces no policies until the bundle is applied to the API server")
	}
	switch {
	case e.agent == nil:
	case e.agent.DataPlane == v1.Sidecar && isAmbient:
		warn(warning.ZtunnelMissing,
			"the intents declare ambient pods on the cluster, but no ztunnel is connected to its istiods: install ambient mode, or correct dataPlane")
	case e.agent.DataPlane.HasZtunnel() && !isAmbient:
		warn(warning.ZtunnelUndeclared,
			"the cluster runs ztunnel, but the intents declare that all apps have sidecars: set dataPlane for apps without sidecars, or they are unprotected")
	}
	return out
}

// streamWarnings warns of an istiod that has had several streams for minutes. istiod prefers the objects of its first config source, even
// after that source has failed. A client chooses its node ID, so this changes neither sync nor health.
func (e *evidence) streamWarnings() []plan.Problem {
	hasStream := map[string]bool{} // by node ID
	for _, c := range e.xds.Connections {
		isIstiod := c.Protocol != clusters.AgentProtocol && c.Node != ""
		if !isIstiod || e.now.Sub(c.Since) < clusters.EstablishedAfter {
			continue
		}
		if hasStream[c.Node] {
			return []plan.Problem{{
				Name: warning.HubListedTwice, Intent: e.summary.Cluster,
				Message: "the istiod at " + c.Address + " has several streams to the hub, and would keep revoked clients if the first one failed: " +
					"list Meshwright only once in configSources, by one address that reaches all nodes",
			}}
		}
		hasStream[c.Node] = true
	}
	return nil
}

// clusterSync returns the cluster's sync condition, which says only whether its objects have arrived. The message
// lists every reason, so that the most severe reason does not hide the others.
func (e *evidence) clusterSync() response.Condition {
	var found obstacles
	if e.isOnline() {
		found = e.sync(e.requireAll())
	}
	found.add("", cmp.Or(e.explainRefusal(), e.explainRefusedConnection()))
	if e.summary.Problems.Count(isInternalError) > 0 {
		found.add(response.ReasonIncomplete, "an internal error of the hub prevents some objects from being generated")
	}

	worst := ""
	var messages []string
	for _, c := range found {
		if c.Message != "" && (c.Reason != response.ReasonRejected || worst != c.Reason) { // one rejection often causes others
			messages = append(messages, c.Message)
		}
		if urgencyOf(c.Reason) < urgencyOf(worst) {
			worst = c.Reason
		}
	}
	if !e.isOnline() {
		worst = string(e.xds.Connectivity)
	}
	return response.Sync(worst, strings.Join(messages, "; "))
}

// urgencyOf is lower for a more urgent reason.
func urgencyOf(reason string) int { return slices.Index(response.ClusterReasons, reason) }

// requireAll returns the requirement that the cluster has exactly the current configuration.
func (e *evidence) requireAll() requirement {
	s := requirement{isWhole: true}
	if e.usesXDS() {
		s.overXDS = resource.XDSTypes
	}
	if e.installer != nil || e.summary.NeedsInstaller() || e.summary.HasAmbientPods() {
		s.inBundle = resource.Types[:]
	}
	return s
}

// typeState returns the state of one resource type of the cluster.
func (e *evidence) typeState(t response.TypeStatus) response.State {
	if t.Rejected != nil {
		return response.StateFailed
	}
	s := requirement{
		overXDS: slices.DeleteFunc(slices.Clone(resource.XDSTypes), func(other *resource.Type) bool { return other.GroupKind() != t.Type }),
	}
	if t.Acknowledged != nil && !isLagging(t) {
		s.since = t.Acknowledged.Revision
	}
	return e.sync(s).worst().State
}

// withConnectivity changes the reason of a condition that is waiting for an offline cluster to the cluster's own reason.
// The cluster, its intents and its rollouts then all show the same state.
func (e *evidence) withConnectivity(c response.Condition) response.Condition {
	isWaiting := c.State == response.StatePending || c.State == response.StateOffline
	switch {
	case isWaiting && e.xds.Connectivity == response.NeverSeen && e.installer == nil:
		return response.Sync(response.ReasonNeverSeen, c.Message)
	case c.Reason == response.ReasonBehind && e.xds.Connectivity == response.Disconnected:
		return response.Sync(response.ReasonDisconnected, c.Message)
	}
	return c
}

func (e *evidence) isOnline() bool {
	return e.xds.Connectivity == response.Connected || e.hasOnlyInstaller()
}

// hasOnlyInstaller reports whether the cluster receives only bundles and therefore never connects. The
// installer's report then determines the cluster's status, unless the installer leaves some objects for istiod
// to receive over xDS.
func (e *evidence) hasOnlyInstaller() bool {
	if e.xds.Connectivity != response.NeverSeen || e.installer == nil {
		return false
	}
	return e.installer.State != response.StateInSync || e.installer.hasAll
}

// explainRefusedConnection describes the most relevant refusal, or returns "". It omits the time and
// the address, because the fleet's status groups clusters by their message.
func (e *evidence) explainRefusedConnection() string {
	switch {
	case len(e.xds.Refusals) == 0:
		return ""
	case e.xds.Refusals[0].Verified:
		return "the hub refused the cluster's connection: " + e.xds.Refusals[0].Reason
	}
	return "the hub refused an unverified client that claimed to be this cluster: " + e.xds.Refusals[0].Reason
}

// lag counts the types whose current version the cluster has not acknowledged. The bundle counts as one type.
func (e *evidence) lag() (lag response.Lag) {
	var revisions []intent.Revision // of the channels that are behind
	for _, t := range e.xds.Types {
		if isLagging(t) && e.usesXDS() {
			lag.Types++
		}
	}
	if lag.Types > 0 {
		revision := e.xdsRevision()
		if revision == 0 && e.isViaAgent() { // the agent keeps the configuration for its first istiod
			revision, _ = e.latestRevisions()
		}
		revisions = append(revisions, revision)
	}
	isBundleBehind := e.installer != nil && e.installer.State != response.StateInSync
	lacksInstaller := e.installer == nil && e.summary.HasAmbientPods()
	if isBundleBehind || lacksInstaller {
		lag.Types++
		revisions = append(revisions, e.bundleRevision())
	}
	if lag.Types > 0 {
		lag.AcknowledgedRevision = slices.Min(revisions)
	}
	return lag
}
