package intentapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/dnsupdate"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/bundle"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plugin"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// clusterReport is the status of one cluster: what it should have, what was sent, and
// what it has acknowledged.
type clusterReport struct {
	Cluster  string          `json:"cluster"` // provider/cluster
	State    syncState       `json:"state"`
	Message  string          `json:"message,omitempty"` // why the cluster has the state
	Revision intent.Revision `json:"revision"`          // at which its configuration last changed
	Delivery intent.Delivery `json:"delivery"`
	clusters.Status
	Installer *installerReport   `json:"installer,omitempty"` // nil: none has reported
	Relay     *relayReport       `json:"relay,omitempty"`     // nil: none has reported
	Lag       lag                `json:"lag"`
	Problems  []resource.Problem `json:"problems"`
	Warnings  []resource.Problem `json:"warnings"` // about the intents that affect it
	Silent    []string           `json:"silentMembers,omitempty"`

	DNSNames []dnsupdate.NameStatus `json:"dnsNames,omitempty"` // that lead to the cluster
}

// lag is how far a cluster is behind its current configuration.
type lag struct {
	Types          int             `json:"types"`                    // whose current version is not acknowledged
	OldestRevision intent.Revision `json:"oldestRevision,omitempty"` // of a version that is not acknowledged
}

// getClusterStatus returns the status of one cluster.
func getClusterStatus(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	if r.Set.Get(p) == nil {
		return nil, objectNotFound(p)
	}
	var snap *snapshot.Snapshot
	var summary *snapshot.Summary
	if r.waitForBuild(r.Context, r.Set.Revision()) {
		snap, summary = r.Snapshots.Snapshot(p), r.Snapshots.Summary(p)
	}
	if snap == nil {
		snap = r.Snapshots.Build(r.Set, p)
	}
	if summary == nil {
		summary = snap.Summary()
	}
	known := r.collectReports(r.Context, p)
	out := newClusterReport(r.Set, summary, known.status(p))
	out.Silent = known.Silent
	if out.Installer != nil {
		out.Installer.Objects = r.visibleFailures(snap, out.Installer.Objects)
	}
	if out.Relay != nil {
		out.Relay.Unused = r.visibleUnused(snap, out.Relay.Unused)
	}
	problems := snap.Problems("")
	for _, f := range r.generatorReport(r.Context, r.Set, plugin.Query{Cluster: p}).Failures {
		problems = append(problems, describeFailure(f))
	}
	out.setState(r.Set, summary, len(problems), r.Now())
	warnings := slices.Concat(out.Relay.releaseWarnings(r.Set.Get(p)), out.dataPlaneWarnings(summary), snap.Warnings(r.Set))
	out.Problems, out.Warnings = r.visibleProblems(p, problems), r.visibleProblems(p, warnings)
	out.DNSNames = r.clusterDNSNames(r.Set.Get(p))
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}

// clusterDNSNames returns the state of the external names that lead to a cluster.
func (r *request) clusterDNSNames(cluster *intent.Object) []dnsupdate.NameStatus {
	zone := cluster.Spec.(*intent.ClusterSpec).DNS
	if zone == nil || !zone.IsRFC2136() {
		return nil
	}
	var inbounds []*intent.Object
	for _, unit := range generate.ClusterUnits(r.Set, cluster.Path) {
		o := r.Set.Get(unit)
		if o.Kind() != intent.KindInbound || !r.CanSee(cluster.Path, unit) || !zone.Contains(r.Set.ExternalHost(o)) {
			continue
		}
		if r.Set.IsAppOnCluster(unit.Group(), o.Spec.(*intent.InboundSpec).App, cluster) { // else only its clients run there
			inbounds = append(inbounds, o)
		}
	}
	return r.dnsNames(inbounds)
}

// dnsNames returns the state of the external names of some inbounds, at most one page.
func (r *request) dnsNames(inbounds []*intent.Object) []dnsupdate.NameStatus {
	if r.DNSNames == nil {
		return nil
	}
	var names []string
	for _, o := range inbounds {
		if host := r.Set.ExternalHost(o); host != "" {
			names = append(names, host)
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	return r.DNSNames.Status(r.Context, r.Set, names[:min(len(names), r.MaxPage)])
}

// clusterSnapshot returns everything that a cluster gets. If the cluster is not
// connected, the snapshot is built for this request.
func (a *API) clusterSnapshot(set *intent.Set, cluster intent.Path) *snapshot.Snapshot {
	if snap := a.Snapshots.Snapshot(cluster); snap != nil {
		return snap
	}
	return a.Snapshots.Build(set, cluster)
}

// newClusterReport returns the status of a cluster, without its state, problems and
// warnings: not all callers need them.
func newClusterReport(set *intent.Set, summary *snapshot.Summary, status clusters.Status) clusterReport {
	out := clusterReport{
		Cluster: summary.Cluster.ClusterName(), Revision: summary.Revision, Delivery: summary.Delivery, Status: status,
		Installer: newInstallerReport(set, summary), Relay: newRelayReport(set, summary.Cluster),
	}
	known := map[string]int{}
	for i, t := range out.Types {
		known[t.Type] = i
	}
	for _, t := range resource.XDSTypes {
		name := t.GroupKind()
		wanted, objects := summary.XDSVersion(t.ID)
		i, ok := known[name]
		if !ok {
			if objects == 0 {
				continue // there is nothing to send, and the cluster has not subscribed to it
			}
			i = len(out.Types)
			out.Types = append(out.Types, clusters.TypeStatus{Type: name})
		}
		out.Types[i].Wanted = wanted
		if isAcknowledged(out.Types[i]) || summary.Delivery == intent.DeliverBundle {
			continue
		}
		out.Lag.Types++
		since := summary.Revision
		if sent := out.Types[i].Sent; sent != nil && sent.Version == wanted {
			since = sent.Revision
		}
		if out.Lag.OldestRevision == 0 || since < out.Lag.OldestRevision {
			out.Lag.OldestRevision = since
		}
	}
	slices.SortFunc(out.Types, func(a, b clusters.TypeStatus) int {
		if a.Type < b.Type {
			return -1
		}
		return 1
	})
	if out.Installer != nil && out.Installer.State != stateApplied || out.Installer == nil && summary.HasAmbientPods() { // the bundle counts as one type
		out.Lag.Types++
		if out.Lag.OldestRevision == 0 {
			out.Lag.OldestRevision = summary.Revision
		}
	}
	return out
}

// installerReport is what a cluster's installer has reported last. Nil means that none
// has.
type installerReport struct {
	State    deliveryState         `json:"state"` // Applied, Failed, or Pending if the bundle has changed since
	Revision intent.Revision       `json:"revision"`
	At       time.Time             `json:"at"`
	Failed   int                   `json:"failed"`  // number of objects
	Objects  []intent.FailedObject `json:"objects"` // the first ones that failed

	hasAll bool // the installer also applies what goes over xDS
}

// newInstallerReport compares the last report with the current bundle.
func newInstallerReport(set *intent.Set, summary *snapshot.Summary) *installerReport {
	stored, ok := set.Acknowledged(summary.Cluster)[intent.BundleType]
	if !ok {
		return nil
	}
	out := &installerReport{State: statePending, Revision: stored.Revision, At: stored.At, Failed: stored.Failed, Objects: stored.Failures}
	for _, channel := range []intent.Delivery{"", intent.DeliverBundle, bundle.WithoutXDS} {
		if stored.Version == summary.Version(func(t *resource.Type) bool { return bundle.IsDeliveredBy(channel, summary, t) }) {
			out.State, out.hasAll = stateApplied, channel == ""
			break
		}
	}
	if out.State == stateApplied && out.Failed > 0 {
		out.State = stateFailed
	}
	return out
}

// objectState returns the state of one object of the cluster, and why it has failed.
func (i *installerReport) objectState(o *resource.Resource, needsBundle bool) (deliveryState, string) {
	if i == nil || i.State == statePending || !needsBundle && !i.hasAll {
		return statePending, ""
	}
	for _, f := range i.Objects {
		if f.Kind == o.Type.Kind && f.Namespace == o.Namespace && f.Name == o.Name {
			return stateFailed, "the installer could not apply " + f.Kind + " " + o.FullName() + ": " + f.Message
		}
	}
	if i.Failed > len(i.Objects) {
		return statePending, fmt.Sprintf("the installer could not apply %d objects, of which the store knows only the first %d", i.Failed, len(i.Objects))
	}
	return stateApplied, ""
}

// visibleFailures returns the objects whose intents the caller may read.
func (r *request) visibleFailures(snap *snapshot.Snapshot, all []intent.FailedObject) []intent.FailedObject {
	out := []intent.FailedObject{}
	for _, f := range all {
		if r.canSeeObject(snap, f) {
			out = append(out, f)
		}
	}
	return out
}

// canSeeObject reports whether the caller may read the intents of an object. Objects without
// an intent, which an installer could not delete, are shown to those who may read the whole
// bundle.
func (r *request) canSeeObject(snap *snapshot.Snapshot, f intent.FailedObject) bool {
	return r.CanSee(snap.Cluster, originsOf(snap, f)...)
}

// originsOf returns the intents of an object, or the path "" if it has none.
func originsOf(snap *snapshot.Snapshot, f intent.FailedObject) []intent.Path {
	origins := []intent.Path{""}
	for _, t := range resource.Types {
		if o := snap.Resources(t.ID).Get(f.Namespace + "/" + f.Name); t.Kind == f.Kind && o != nil {
			origins = o.Origins
		}
	}
	return origins
}

// visibleProblems returns the problems of a cluster that the caller may see.
func (r *request) visibleProblems(cluster intent.Path, all []resource.Problem) []resource.Problem {
	out := []resource.Problem{}
	for _, p := range all {
		if r.CanSee(cluster, p.Intent) {
			out = append(out, p.For(func(other intent.Path) bool { return r.CanSee(cluster, other) }))
		}
	}
	return out
}

func isAcknowledged(t clusters.TypeStatus) bool {
	return t.Acknowledged != nil && t.Acknowledged.Version == t.Wanted
}

// memberReports is what all nodes know of the clusters that are connected to them.
type memberReports struct {
	tracker Tracker // of this node
	reports []clusters.MemberReport
	Silent  []string // nodes that did not answer
}

// collectReports asks the other nodes about some clusters. Without any it asks
// about all clusters, in less detail.
func (a *API) collectReports(ctx context.Context, only ...intent.Path) memberReports {
	out := memberReports{tracker: a.Tracker}
	if a.OtherMembers != nil {
		out.reports, out.Silent = a.OtherMembers.Reports(ctx, only)
	}
	return out
}

// status returns the status of a cluster, whichever node it is connected to.
func (m *memberReports) status(cluster intent.Path) clusters.Status {
	out := m.tracker.Status(cluster)
	for _, report := range m.reports {
		if other, ok := report[cluster]; ok {
			out.Merge(other)
		}
	}
	return out
}
