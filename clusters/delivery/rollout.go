package delivery

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
)

// Rollout returns the states of the clusters that have got the change of a rollout, even if they
// have lost it since, by provider/cluster. It does not wait for the snapshot cache: clusters that
// it has not built are Pending.
func (o *Observer) Rollout(ctx context.Context, st *state.State, rollout *intent.Object) map[string]response.RolloutCluster {
	spec, isBuilt := rollout.RolloutSpec(), o.isBuilt(rollout.Revision())
	watched := watchedClusters(st, spec)
	changed := sync.OnceValue(func() map[intent.Path]map[response.ObjectRef]bool { return o.changedObjects.of(st, rollout) })
	v, out := o.newView(ctx, st, watched...), make(map[string]response.RolloutCluster, len(watched))
	snapshots := map[snapshot.ViewID]*snapshot.Snapshot{}
	for _, cluster := range watched {
		summary := o.Snapshots.Summary(cluster)
		if summary == nil || !isBuilt {
			out[cluster.ClusterName()] = response.RolloutCluster{Sync: response.Condition{State: response.StatePending, Message: notBuiltMessage}, Health: response.Condition{State: response.StateUnknown}}
			continue
		}
		e := v.evidence(summary)
		c := RolloutState(st, spec, cluster, RolloutEvidence{
			XDSStatus: e.xds, NeedsInstaller: summary.HasAmbientPods(),
			IsBundleCurrent: e.installer != nil && e.installer.State != response.StatePending,
			IsReportCurrent: e.isAgentReportCurrent(),
			Attribution: Attribution{
				State: st, Rollout: rollout,
				Changed: func() map[response.ObjectRef]bool { return changed()[cluster] },
				Snapshot: func() *snapshot.Snapshot {
					if snapshots[summary.View()] == nil {
						snapshots[summary.View()] = o.Snapshot(st, cluster)
					}
					return snapshots[summary.View()]
				},
			},
		})
		report := v.healthOf(cluster, &e.xds)
		c.Health = report.RolloutCondition(st, spec)
		if c.Sync.State == response.StateInSync {
			c.Evidence = e.strongest(report)
		}
		out[cluster.ClusterName()] = c
	}
	return out
}

// strongest returns the best kind of evidence that the cluster gives.
func (e *evidence) strongest(report *health.Report) response.Evidence {
	switch {
	case report.SeesProxies():
		return response.EvidenceProxies
	case e.isViaAgent() && e.agent != nil && len(e.agent.Istiods) > 0:
		return response.EvidenceIstiod
	}
	return response.EvidenceAcknowledgment
}

// RolloutEvidence is the input of [RolloutState] that is not in the store.
type RolloutEvidence struct {
	response.XDSStatus // with the wanted version of each type that the cluster gets over xDS

	NeedsInstaller  bool // its policies don't hold without the bundle
	IsBundleCurrent bool // the last report of its installer is about the current bundle
	IsReportCurrent bool // the last report of its agent is about the current configuration

	Attribution Attribution
}

// watchedClusters returns the existing clusters that have got the change of a rollout, even if they
// have lost it since. It leaves out quarantined ones.
func watchedClusters(st *state.State, r *intent.RolloutSpec) (out []intent.Path) {
	for _, step := range r.Progress.Steps {
		for _, name := range step.Clusters {
			if cluster := intent.ParseClusterName(name); step.StartRevision > 0 && st.Get(cluster) != nil && !st.IsQuarantined(cluster) {
				out = append(out, cluster)
			}
		}
	}
	return out
}

// RolloutState returns the state of a cluster that has got the change of a rollout. It is pure.
func RolloutState(st *state.State, r *intent.RolloutSpec, cluster intent.Path, d RolloutEvidence) response.RolloutCluster {
	name := cluster.ClusterName()
	step := r.Progress.Steps[slices.IndexFunc(r.Progress.Steps, func(s waves.Step) bool { return s.Has(name) })]
	c := acknowledgment{RolloutEvidence: d, since: intent.Revision(step.StartRevision), known: r.KnownFailures[name]}
	if step.RollbackRevision > 0 {
		c.since = intent.Revision(step.RollbackRevision)
	}
	hasXDS := st.ForCluster(cluster).Get(cluster).ClusterSpec().Delivery != intent.DeliverBundle
	installer := st.ClusterStatus(cluster).Installer
	if installer != nil {
		c.checkInstaller(installer)
	}
	var acknowledged intent.Revision
	if hasXDS && d.Connectivity != response.NeverSeen {
		acknowledged = c.checkTypes()
	}
	isHeardOf := installer != nil || hasXDS && !d.NeedsInstaller && (d.Connectivity == response.Connected || acknowledged >= c.since)
	if !isHeardOf && step.RollbackRevision == 0 {
		return response.RolloutCluster{Sync: response.Condition{State: response.StateDisconnected, Message: "its istiod or its installer has not reported"}}
	}
	// A rollback does not wait for the istiod behind an agent. The lack of that istiod may be the
	// reason for the rollback, and the agent no longer serves the change to any istiod.
	if step.RollbackRevision == 0 && hasXDS && hasAgent(st, cluster, &d.XDSStatus) {
		c.checkAgent(st.AgentStatus(cluster), acknowledged)
	}
	switch {
	case c.rejection != "":
		return response.RolloutCluster{Sync: response.Condition{State: response.StateRejected, Message: c.rejection}}
	case c.missing == "":
		return response.RolloutCluster{Sync: response.Condition{State: response.StateInSync}}
	case d.Connectivity == response.Connected && c.isUnverified:
		return response.RolloutCluster{Sync: response.Condition{State: response.StateUnverified, Message: c.missing}}
	case d.Connectivity == response.Connected:
		return response.RolloutCluster{Sync: response.Condition{State: response.StatePending, Message: c.missing}}
	}
	return response.RolloutCluster{Sync: response.Condition{State: response.StateDisconnected, Message: c.missing}}
}

// acknowledgment checks the reports of one cluster. Each counts if it is about the current
// configuration, or about any since the cluster's step: a busy cluster is always a little behind.
type acknowledgment struct {
	RolloutEvidence
	since intent.Revision
	known intent.Failures // are not the fault of the rollout

	missing, rejection string // the first ones that were found
	isUnverified       bool   // missing is an error that the agent has reported
}

func (c *acknowledgment) miss(reason string) { c.missing = cmp.Or(c.missing, reason) }

// checkTypes checks the answers over xDS, and returns the latest revision that was acknowledged.
func (c *acknowledgment) checkTypes() (latest intent.Revision) {
	for _, t := range c.Types {
		kind, acked := path.Base(t.Type), cmp.Or(t.Acknowledged, &response.VersionAt{})
		latest = max(latest, acked.Revision)
		switch no := t.Rejected; {
		case isLagging(t) && !c.Attribution.changesKind(kind): // an answer is about a whole type
		case no != nil && t.Sent != nil && no.Version == t.Sent.Version && t.Sent.Revision >= c.since:
			c.rejection = cmp.Or(c.rejection, kind+": "+no.Message)
		case no != nil && no.Version == t.Wanted: // it rejected the same before the step
		case acked.Version != t.Wanted && acked.Revision < c.since:
			c.miss("it has not acknowledged its " + kind + " objects")
		}
	}
	return latest
}

func (c *acknowledgment) checkInstaller(report *intent.InstallerStatus) {
	if report.Error != "" {
		c.miss("its agent can't apply objects: " + report.Error)
		return
	}
	if !c.IsBundleCurrent && report.Revision < c.since {
		c.miss("its installer has not applied the bundle")
		return
	}
	c.checkFailures("the installer could not apply", report.Failed, report.Failures)
}

// checkAgent checks the agent's report on istiod. An agent reports the revision of its last
// update, which is older than the step if the change has nothing for xDS.
func (c *acknowledgment) checkAgent(agent intent.AgentStatus, acknowledged intent.Revision) {
	if c.missing != "" {
		return
	}
	if agent.Report == nil || !c.IsReportCurrent && agent.Revision < max(1, min(c.since, acknowledged)) {
		c.miss("no agent has reported that istiod has the change")
		return
	}
	c.miss(agent.Report.AckError)
	if c.missing == "" { // an istiod that is still starting lacks objects, and rejects none
		c.miss(agent.Report.ReadError)
		c.checkFailures("istiod does not use", agent.Report.UnusedCount(), agent.Report.Failures())
	}
	c.isUnverified = c.missing != ""
}

func (c *acknowledgment) checkFailures(complaint string, count int, failures []intent.FailedObject) {
	for _, f := range failures {
		if c.rejection != "" || slices.Contains(c.known.Objects, f) || !c.Attribution.includes(f) {
			continue
		}
		c.rejection = complaint + " an object of another intent: see the cluster's status"
		if c.Attribution.canName(f) {
			c.rejection = fmt.Sprintf("%s %s %s/%s: %s", complaint, f.Kind, f.Namespace, f.Name, f.Message)
		}
	}
	if count > max(c.known.Count, len(failures)) && c.Attribution.mayBeOmitted(failures) {
		c.miss(complaint + " more objects than before, and the report names only some of them")
	}
}
