package intentapi

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/dnsupdate"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// deliveryState is the state of an intent's delivery to one cluster.
type deliveryState string

// The states. A cluster has the lowest one of all the intent's objects.
const (
	stateFailed       deliveryState = "Failed"       // some objects can't be generated, or the cluster has rejected them
	stateUnverified   deliveryState = "Unverified"   // the cluster's relay has the objects, and nothing shows that istiod has them
	statePending      deliveryState = "Pending"      // not sent yet
	stateSent         deliveryState = "Sent"         // but not acknowledged yet
	stateAcknowledged deliveryState = "Acknowledged" // by the cluster's istiod
	stateApplied      deliveryState = "Applied"      // by the cluster's installer
)

// intentReport is the status of an intent and of everything below it.
type intentReport struct {
	Path     intent.Path       `json:"path"`
	Revision intent.Revision   `json:"revision"` // of the store, at the time of the report
	Clusters []clusterDelivery `json:"clusters"` // that the intent affects, ordered by name
	Message  string            `json:"message,omitempty"`

	Warnings []resource.Problem `json:"warnings"` // about intents that are legal but unwise
	Silent   []string           `json:"silentMembers,omitempty"`

	DNSNames []dnsupdate.NameStatus `json:"dnsNames,omitempty"` // of services at or below the path

	SameService []intent.Path `json:"sameService,omitempty"` // other inbound intents that describe the same service
}

// clusterDelivery is the delivery of an intent to one cluster.
type clusterDelivery struct {
	Cluster  string               `json:"cluster"`
	State    deliveryState        `json:"state"`
	Message  string               `json:"message,omitempty"` // why there are no objects, or what is wrong
	Objects  []snapshot.ObjectRef `json:"objects"`
	Problems []resource.Problem   `json:"problems"`
}

// getIntentStatus returns the delivery of an intent to each cluster. With wait=true it
// first waits until the delivery is over, but at most for HoldTimeout.
func getIntentStatus(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	wait, err := r.BoolParameter("wait")
	if err != nil {
		return nil, err
	}
	since := r.Set.Revision()
	report, err := r.reportIntent(p, since)
	if err == nil && wait && !report.isOver() {
		report, err = r.waitForDelivery(p, since)
	}
	if err != nil {
		return nil, err
	}
	return &rest.Response{Status: http.StatusOK, Body: report}, nil
}

// deliveryCheckInterval is the time between two looks at a delivery that is waited for. Each
// asks the other nodes.
const deliveryCheckInterval = 500 * time.Millisecond

// waitForDelivery returns the status of an intent when its delivery is over, or when
// HoldTimeout is.
func (r *request) waitForDelivery(p intent.Path, since intent.Revision) (*intentReport, error) {
	release, err := r.AddWatcher()
	if err != nil {
		return nil, err
	}
	defer release()
	defer r.LimitToCredential()()
	limit := time.NewTimer(r.HoldTimeout)
	defer limit.Stop()
	check := time.NewTicker(deliveryCheckInterval)
	defer check.Stop()
	for isLast := false; ; {
		select {
		case <-check.C:
		case <-limit.C:
			isLast = true
		case <-r.Context.Done():
			return nil, r.Context.Err()
		}
		r.Set = r.Store.Set()
		if err := r.Authorize(r.Set); err != nil { // the caller may have lost its role while it waited
			return nil, err
		}
		if report, err := r.reportIntent(p, since); err != nil || isLast || report.isOver() {
			return report, err
		}
	}
}

// isOver reports whether each cluster has what it gets, or can't get it.
func (i *intentReport) isOver() bool {
	return !slices.ContainsFunc(i.Clusters, func(c clusterDelivery) bool { return c.State != stateFailed && isWorse(c.State, stateAcknowledged) })
}

// reportIntent returns the delivery of an intent to each cluster now. since is the revision at
// which the request began.
func (r *request) reportIntent(p intent.Path, since intent.Revision) (*intentReport, error) {
	object := r.Set.Get(p)
	if object == nil {
		return nil, objectNotFound(p)
	}
	out := &intentReport{Path: p, Revision: r.Set.Revision(), Clusters: []clusterDelivery{}, Warnings: r.readableProblems(generate.Warnings(r.Set, p))}
	for _, o := range r.rolloutsWithin(p) {
		out.Warnings = append(out.Warnings, resource.NewProblem(p, "rollout %s changes it: some clusters get something else than what is stored", o.Path.Name()))
	}
	concerned := generate.ClustersOf(r.Set, p)
	var overrides map[intent.Path]clusterDelivery
	if object.Kind() == intent.KindGenerator {
		overrides = r.generatorStates(p)
		concerned = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(concerned), maps.Keys(overrides)))))
	}
	r.waitForCache(r.Context, func() bool {
		isMissing := func(cluster intent.Path) bool { return r.Snapshots.Summary(cluster) == nil }
		return r.isBuilt(r.Set.Revision()) && (r.Snapshots.IsComplete() || !slices.ContainsFunc(concerned, isMissing))
	})
	var known memberReports
	if len(concerned) > 0 {
		known = r.collectReports(r.Context, concerned...)
		out.Silent = known.Silent
	}
	for _, cluster := range concerned {
		delivery := r.deliveryTo(p, cluster, known.status(cluster), since)
		if o, ok := overrides[cluster]; ok && !isWorse(delivery.State, o.State) {
			delivery.State, delivery.Message, delivery.Problems = o.State, o.Message, append(delivery.Problems, o.Problems...)
		}
		out.Clusters = append(out.Clusters, delivery)
	}
	out.DNSNames = r.dnsNames(r.inboundsAt(p))
	if object.Kind() == intent.KindInbound {
		for _, other := range r.Set.InboundsOfService(object) {
			if other.Path != p && r.CanRead(other.Path) {
				out.SameService = append(out.SameService, other.Path)
			}
		}
	}
	if client, ok := object.Spec.(*intent.ClientSpec); ok && len(r.Set.ClientClusters(object)) == 0 {
		out.Message = "its app " + client.App + " runs on no registered cluster, so there is nothing to generate for its calls"
	} else if len(out.Clusters) == 0 && object.Kind() == intent.KindGenerator {
		out.Message = "it has given no cluster any object yet"
	} else if len(out.Clusters) == 0 {
		out.Message = "it affects no cluster: its apps run on no registered cluster, or there are no intents below it yet"
	}
	return out, nil
}

// inboundsAt returns the inbound that p is, or those below it that the caller may read.
func (r *request) inboundsAt(p intent.Path) []*intent.Object {
	if p.Kind() == intent.KindInbound {
		return []*intent.Object{r.Set.Get(p)}
	}
	var out []*intent.Object
	for o := range r.Set.List(intent.KindInbound, p) {
		if r.CanRead(o.Path) {
			out = append(out, o)
		}
	}
	return out
}

// readableProblems returns the problems with intents that the caller may read. They name no
// other intents.
func (r *request) readableProblems(all []resource.Problem) []resource.Problem {
	out := []resource.Problem{}
	for _, p := range all {
		if r.CanRead(p.Intent) {
			out = append(out, p.For(r.CanRead))
		}
	}
	return out
}

// deliveryTo returns the delivery of an intent to one cluster. If the cache has not built the
// cluster yet, the objects are built for this request, and are pending.
func (r *request) deliveryTo(p, cluster intent.Path, status clusters.Status, since intent.Revision) clusterDelivery {
	isBuilt := r.isBuilt(r.Set.Revision()) // before the snapshot, which may be newer
	snap, summary := r.Snapshots.Snapshot(cluster), r.Snapshots.Summary(cluster)
	if snap == nil || !isBuilt {
		snap = r.Snapshots.BuildFor(r.Set, cluster, p)
	}
	out := clusterDelivery{Cluster: cluster.ClusterName(), Objects: []snapshot.ObjectRef{}, Problems: r.readableProblems(snap.Problems(p))}
	objects := snap.ObjectsOf(p)
	for _, o := range objects {
		out.Objects = append(out.Objects, snapshot.ObjectRef{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name})
	}
	switch {
	case len(out.Problems) > 0:
		out.State, out.Message = stateFailed, "some of its objects could not be generated: see problems"
	case !isBuilt || summary == nil:
		out.State, out.Message = statePending, notBuiltMessage
	case len(objects) == 0:
		out.State, out.Message = stateAcknowledged, "this cluster needs no objects for it"
	default:
		out.State, out.Message = r.worstState(objects, summary, status, since)
	}
	return out
}

// worstState returns the lowest state that some objects of a cluster have, and its message.
func (r *request) worstState(objects []*resource.Resource, summary *snapshot.Summary, status clusters.Status, since intent.Revision) (worst deliveryState, why string) {
	worst = stateApplied
	installer, evidence := newInstallerReport(r.Set, summary), newRelayEvidence(r.Set, summary, status, r.Now())
	isAlone := !slices.ContainsFunc(objects, func(o *resource.Resource) bool { return o.Type.ID != resource.Namespace })
	var unreported []string // kinds of which no installer has reported anything
	for _, o := range objects {
		if o.Type.ID == resource.Namespace && !isAlone {
			continue // where apps run, their namespace exists already
		}
		state, message := installer.objectState(o, summary.NeedsBundle(o.Type))
		if !summary.NeedsBundle(o.Type) {
			wanted, _ := summary.XDSVersion(o.Type.ID)
			t := findType(status.Types, o.Type.GroupKind())
			sent, reason := typeDelivery(t, wanted)
			if sent == stateAcknowledged {
				sent, reason = evidence.objectState(o, *t.Acknowledged, since)
			}
			if state != stateApplied || sent == stateFailed {
				state, message = sent, reason
			}
		} else if installer == nil && !slices.Contains(unreported, o.Type.Kind) {
			unreported = append(unreported, o.Type.Kind)
		}
		if isWorse(state, worst) {
			worst, why = state, message
		}
	}
	switch {
	case worst != statePending || len(unreported) == 0:
	case summary.Delivery == intent.DeliverBundle:
		why = "the cluster gets only bundles, and its installer does not report what it has applied"
	default:
		why = fmt.Sprintf("%s: delivered in the cluster's bundle, whose installer does not report what it has applied", strings.Join(unreported, ", "))
	}
	return worst, why
}

// findType returns the status of a resource type, which is empty if the type was never sent.
func findType(types []clusters.TypeStatus, name string) clusters.TypeStatus {
	if i := slices.IndexFunc(types, func(t clusters.TypeStatus) bool { return t.Type == name }); i >= 0 {
		return types[i]
	}
	return clusters.TypeStatus{Type: name}
}

// typeDelivery returns the state of the wanted version of a resource type, and the
// cluster's message if it has rejected the version.
func typeDelivery(t clusters.TypeStatus, wanted string) (deliveryState, string) {
	switch {
	case t.Acknowledged != nil && t.Acknowledged.Version == wanted:
		return stateAcknowledged, ""
	case t.Rejected != nil && t.Rejected.Version == wanted:
		return stateFailed, "the cluster rejected " + t.Type + ": " + t.Rejected.Message
	case t.Sent != nil && t.Sent.Version == wanted:
		return stateSent, ""
	}
	return statePending, ""
}

// isWorse reports whether state a is lower than b.
func isWorse(a, b deliveryState) bool {
	order := []deliveryState{stateFailed, stateUnverified, statePending, stateSent, stateAcknowledged, stateApplied}
	return slices.Index(order, a) < slices.Index(order, b)
}
