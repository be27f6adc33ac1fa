package rollout

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/intent"
)

// State says whether a cluster has what a rollout wants it to have: the change or, after a
// rollback, the configuration without it.
type State string

// The states.
const (
	Confirmed State = "Confirmed"
	Pending   State = "Pending" // it is connected, and has not confirmed yet
	Away      State = "Away"    // it is not connected, and has not confirmed yet
	Refused   State = "Refused"

	// Unverified means that its relay has the change, and can't show that istiod has it.
	Unverified State = "Unverified"
)

// ClusterState is the state of one cluster in a rollout.
type ClusterState struct {
	State   State         `json:"state"`
	Message string        `json:"message,omitempty"` // what is missing, or what it refuses
	For     time.Duration `json:"-"`                 // how long the controller has seen the state
}

// Delivery is how far the current configuration of a cluster has come.
type Delivery struct {
	clusters.Status // with the wanted version of each type that the cluster gets over xDS

	NeedsInstaller  bool // its policies don't hold without the bundle
	IsBundleCurrent bool // the last report of its installer is about the current bundle
	IsReportCurrent bool // the last report of its relay is about the current configuration

	// CanName reports whether the state may name an object. It may belong to another project.
	CanName func(intent.FailedObject) bool
}

// WatchedClusters returns the existing clusters that have got the change of a rollout, even if they
// have lost it since.
func WatchedClusters(set *intent.Set, r *intent.RolloutSpec) (out []intent.Path) {
	for _, step := range r.Progress.Steps {
		for _, name := range step.Clusters {
			if cluster := intent.ParseClusterName(name); step.StartRevision > 0 && set.Get(cluster) != nil {
				out = append(out, cluster)
			}
		}
	}
	return out
}

// StateOf returns the state of one of the [WatchedClusters].
func StateOf(set *intent.Set, r *intent.RolloutSpec, cluster intent.Path, d Delivery) ClusterState {
	name, reports := cluster.ClusterName(), set.Acknowledged(cluster)
	step := r.Progress.Steps[slices.IndexFunc(r.Progress.Steps, func(s waves.Step) bool { return s.Has(name) })]
	c := confirmation{Delivery: d, require: r.Strategy.Require, since: intent.Revision(step.StartRevision), known: r.KnownFailures[name]}
	if step.RollbackRevision > 0 {
		c.since = intent.Revision(step.RollbackRevision)
	}
	hasXDS := set.ForCluster(cluster).Get(cluster).Spec.(*intent.ClusterSpec).Delivery != intent.DeliverBundle
	installer, hasInstaller := reports[intent.BundleType]
	if hasInstaller {
		c.checkInstaller(installer)
	}
	var acknowledged intent.Revision
	if hasXDS && d.Connectivity != clusters.NeverSeen {
		acknowledged = c.checkTypes()
	}
	isHeardOf := hasInstaller || hasXDS && !d.NeedsInstaller && (d.Connectivity == clusters.Connected || acknowledged >= c.since)
	if !isHeardOf && step.RollbackRevision == 0 {
		return ClusterState{State: Away, Message: "its istiod or its installer has not reported"}
	}
	// A rollback does not wait for the istiod behind a relay. The lack of that istiod may be the
	// reason for the rollback, and the relay no longer serves the change to any istiod.
	if step.RollbackRevision == 0 && (hasXDS && d.HasRelay(set, cluster) || c.require == waves.ProxiesInSync) {
		c.checkRelay(reports[intent.RelayType], acknowledged)
	}
	switch {
	case c.refusal != "":
		return ClusterState{State: Refused, Message: c.refusal}
	case c.missing == "":
		return ClusterState{State: Confirmed}
	case d.Connectivity == clusters.Connected && c.isUnverified:
		return ClusterState{State: Unverified, Message: c.missing}
	case d.Connectivity == clusters.Connected:
		return ClusterState{State: Pending, Message: c.missing}
	}
	return ClusterState{State: Away, Message: c.missing}
}

// confirmation checks the reports of one cluster. Each counts if it is about the current
// configuration, or about any since the cluster's step: a busy cluster is always a little behind.
type confirmation struct {
	Delivery
	require waves.Requirement
	since   intent.Revision
	known   intent.Failures // are not the fault of the rollout

	missing, refusal string // the first ones that were found
	isUnverified     bool   // missing is an error that the relay has reported
}

func (c *confirmation) miss(what string) { c.missing = cmp.Or(c.missing, what) }

// checkTypes checks the answers over xDS, and returns the latest revision that was acknowledged.
func (c *confirmation) checkTypes() (latest intent.Revision) {
	for _, t := range c.Types {
		kind, acked := path.Base(t.Type), cmp.Or(t.Acknowledged, &clusters.VersionAt{})
		latest = max(latest, acked.Revision)
		switch no := t.Rejected; {
		case no != nil && t.Sent != nil && no.Version == t.Sent.Version && t.Sent.Revision >= c.since:
			c.refusal = cmp.Or(c.refusal, kind+": "+no.Message)
		case no != nil && no.Version == t.Wanted: // it refused the same before the step
		case acked.Version != t.Wanted && acked.Revision < c.since:
			c.miss("it has not acknowledged its " + kind + " objects")
		}
	}
	return latest
}

func (c *confirmation) checkInstaller(report intent.Acknowledgment) {
	if !c.IsBundleCurrent && report.Revision < c.since {
		c.miss("its installer has not applied the bundle")
		return
	}
	c.checkFailures("the installer could not apply", report.Failed, report.Failures)
}

// checkRelay checks what the relay knows of istiod. A relay reports the revision of its last
// update, which is older than the step if the change has nothing for xDS.
func (c *confirmation) checkRelay(report intent.Acknowledgment, acknowledged intent.Revision) {
	if c.missing != "" {
		return
	}
	if report.Relay == nil || !c.IsReportCurrent && report.Revision < min(c.since, acknowledged) {
		c.miss("no relay has reported that istiod has the change")
		return
	}
	c.miss(report.Relay.AckError)
	if c.missing == "" && c.require != waves.Acknowledged { // an istiod that is still starting lacks objects, and refuses none
		c.miss(report.Relay.ReadError)
		c.checkFailures("istiod does not use", report.Relay.UnusedCount(), report.Relay.Failures())
	}
	c.isUnverified = c.missing != ""
	if c.require == waves.ProxiesInSync && !report.Relay.HasProxiesInSync() {
		c.miss("its relay has not seen all proxies in sync")
	}
}

func (c *confirmation) checkFailures(complaint string, count int, failures []intent.FailedObject) {
	for _, f := range failures {
		if c.refusal != "" || slices.Contains(c.known.Objects, f) {
			continue
		}
		c.refusal = complaint + " an object of another intent: see the cluster's status"
		if c.CanName(f) {
			c.refusal = fmt.Sprintf("%s %s %s/%s: %s", complaint, f.Kind, f.Namespace, f.Name, f.Message)
		}
	}
	if count > c.known.Count { // reports name only the first ones
		c.refusal = cmp.Or(c.refusal, fmt.Sprintf("%s %d objects, more than before", complaint, count))
	}
}
