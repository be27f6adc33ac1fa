package intentapi

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/dnsupdate"
	"github.com/meshwright/meshwright/generators"
	"github.com/meshwright/meshwright/intent"
	"github.com/meshwright/meshwright/intentapi/rest"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// deliveryState is the state of an intent's delivery to one cluster.
type deliveryState string

// The states. A cluster has the lowest one of all the intent's objects.
const (
	stateFailed       deliveryState = "Failed"       // some objects can't be generated, or the cluster has rejected them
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
	report, err := r.reportIntent(p)
	if err == nil && wait && !report.isOver() {
		report, err = r.waitForDelivery(p)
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
func (r *request) waitForDelivery(p intent.Path) (*intentReport, error) {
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
		if report, err := r.reportIntent(p); err != nil || isLast || report.isOver() {
			return report, err
		}
	}
}

// isOver reports whether each cluster has what it gets, or can't get it.
func (i *intentReport) isOver() bool {
	return !slices.ContainsFunc(i.Clusters, func(c clusterDelivery) bool { return c.State == statePending || c.State == stateSent })
}

// reportIntent returns the delivery of an intent to each cluster now.
func (r *request) reportIntent(p intent.Path) (*intentReport, error) {
	object := r.Set.Get(p)
	if object == nil {
		return nil, objectNotFound(p)
	}
	if err := r.waitForConfiguration(r.Set.Revision()); err != nil {
		return nil, err
	}
	out := &intentReport{Path: p, Revision: r.Set.Revision(), Clusters: []clusterDelivery{}, Warnings: r.readableProblems(generate.Warnings(r.Set, p))}
	for _, o := range r.rolloutsWithin(p) {
		out.Warnings = append(out.Warnings, resource.NewProblem(p, "rollout %s changes it: some clusters get something else than what is stored", o.Path.Name()))
	}
	var known memberReports
	concerned := generate.ClustersOf(r.Set, p)
	failures := map[intent.Path]resource.Problem{} // of an external generator, by cluster
	if object.Kind() == intent.KindGenerator {
		for _, f := range r.generatorFailures(generators.Query{Generator: p}) {
			failures[f.Cluster] = describeFailure(f)
			concerned = append(concerned, f.Cluster)
		}
		slices.Sort(concerned)
		concerned = slices.Compact(concerned)
	}
	if len(concerned) > 0 {
		known = r.collectReports(r.Context, concerned...)
		out.Silent = known.Silent
	}
	for _, cluster := range concerned {
		snap := r.Snapshots.Snapshot(cluster)
		if snap == nil {
			snap = r.Snapshots.BuildFor(r.Set, cluster, p)
		}
		delivery := r.deliveryTo(p, snap, known.status(cluster))
		if failure, isFailing := failures[cluster]; isFailing {
			delivery.State, delivery.Message = stateFailed, "the generator has no current objects for it: see problems"
			delivery.Problems = append(delivery.Problems, failure)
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

// generatorFailures asks the leader which external generators fail for clusters that exist.
func (r *request) generatorFailures(q generators.Query) []generators.Failure {
	if r.Generators == nil || r.Set.Len(intent.KindGenerator) == 0 {
		return nil
	}
	return slices.DeleteFunc(r.Generators.Failures(r.Context, q), func(f generators.Failure) bool { return r.Set.Get(f.Cluster) == nil })
}

// describeFailure returns the failure of an external generator as a problem of its cluster.
func describeFailure(f generators.Failure) resource.Problem {
	return resource.Problem{Intent: f.Generator, Message: fmt.Sprintf("%s (since %s). The cluster keeps the objects that it gave last.", f.Message, f.Since.Format(time.RFC3339))}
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

func (r *request) deliveryTo(p intent.Path, snap *snapshot.Snapshot, status clusters.Status) clusterDelivery {
	out := clusterDelivery{
		Cluster: snap.Cluster.ClusterName(), State: stateApplied,
		Objects: []snapshot.ObjectRef{}, Problems: r.readableProblems(snap.Problems(p)),
	}
	summary := r.Snapshots.Summary(snap.Cluster)
	if summary == nil { // not built yet
		summary = &snapshot.Summary{Cluster: snap.Cluster, Delivery: snap.Delivery}
	}
	installer, relay := newInstallerReport(r.Set, summary), newRelayReport(r.Set, snap.Cluster)
	objects := snap.ObjectsOf(p)
	isAlone := !slices.ContainsFunc(objects, func(o *resource.Resource) bool { return o.Type.ID != resource.Namespace })
	var unreported []string // kinds of which no installer has reported anything
	for _, o := range objects {
		out.Objects = append(out.Objects, snapshot.ObjectRef{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name})
		if o.Type.ID == resource.Namespace && !isAlone {
			continue // where apps run, their namespace exists already
		}
		state, message := installer.objectState(o, summary.NeedsBundle(o.Type))
		if !summary.NeedsBundle(o.Type) {
			wanted, _ := summary.XDSVersion(o.Type.ID)
			if sent, reason := typeDelivery(status.Types, o.Type.GroupKind(), wanted); state != stateApplied || sent == stateFailed {
				state, message = sent, reason
			}
			if reason := relay.explainUnused(r.Set, o); reason != "" && isWorse(stateSent, state) {
				state, message = stateFailed, reason
			}
		} else if installer == nil && !slices.Contains(unreported, o.Type.Kind) {
			unreported = append(unreported, o.Type.Kind)
		}
		if isWorse(state, out.State) {
			out.State, out.Message = state, message
		}
	}
	switch {
	case len(out.Problems) > 0:
		out.State, out.Message = stateFailed, "some of its objects could not be generated: see problems"
	case len(out.Objects) == 0:
		out.State, out.Message = stateAcknowledged, "this cluster needs no objects for it"
	case out.State != statePending || len(unreported) == 0:
	case snap.Delivery == intent.DeliverBundle:
		out.Message = "the cluster gets only bundles, and its installer does not report what it has applied"
	default:
		out.Message = fmt.Sprintf("%s: delivered in the cluster's bundle, whose installer does not report what it has applied", strings.Join(unreported, ", "))
	}
	return out
}

// typeDelivery returns the state of the wanted version of a resource type, and the
// cluster's message if it has rejected the version.
func typeDelivery(types []clusters.TypeStatus, name, wanted string) (deliveryState, string) {
	i := slices.IndexFunc(types, func(t clusters.TypeStatus) bool { return t.Type == name })
	if i < 0 {
		return statePending, ""
	}
	t := types[i]
	switch {
	case t.Acknowledged != nil && t.Acknowledged.Version == wanted:
		return stateAcknowledged, ""
	case t.Rejected != nil && t.Rejected.Version == wanted:
		return stateFailed, "the cluster rejected " + name + ": " + t.Rejected.Message
	case t.Sent != nil && t.Sent.Version == wanted:
		return stateSent, ""
	}
	return statePending, ""
}

// isWorse reports whether state a is lower than b.
func isWorse(a, b deliveryState) bool {
	order := []deliveryState{stateFailed, statePending, stateSent, stateAcknowledged, stateApplied}
	return slices.Index(order, a) < slices.Index(order, b)
}

// relayReport is what the relay of a cluster has reported last. Nil means that none has.
type relayReport struct {
	intent.RelayReport
	Revision intent.Revision `json:"revision"` // of the configuration that it is about
	At       time.Time       `json:"at"`
}

func newRelayReport(set *intent.Set, cluster intent.Path) *relayReport {
	stored := set.RelayReport(cluster)
	if stored.Relay == nil {
		return nil
	}
	out := &relayReport{*stored.Relay, stored.Revision, stored.At}
	if out.Istiods == nil {
		out.Istiods = []intent.Istiod{}
	}
	return out
}

// explainUnused says why an istiod does not use an object, or returns "". The report of an
// object that has changed since does not count.
func (r *relayReport) explainUnused(set *intent.Set, o *resource.Resource) string {
	if r == nil {
		return ""
	}
	for _, u := range r.Unused {
		if u.Kind != o.Type.Kind || u.Namespace != o.Namespace || u.Name != o.Name {
			continue
		}
		for _, p := range o.Origins {
			origin := set.Get(p)
			if origin == nil {
				continue
			}
			if changed, err := strconv.ParseUint(origin.Metadata.ResourceVersion, 10, 64); err == nil && intent.Revision(changed) > r.Revision {
				return ""
			}
		}
		return u.Kind + " " + o.FullName() + ": " + u.Message
	}
	return ""
}

// releaseWarnings warns of a record that names a newer release than an istiod runs: Meshwright
// then sends what that istiod does not know.
func (r *relayReport) releaseWarnings(cluster *intent.Object) []resource.Problem {
	if r == nil {
		return nil
	}
	stated := cluster.Spec.(*intent.ClusterSpec).Istio
	for _, i := range r.Istiods {
		minor, isStated := stated.MinorRelease()
		if running, isKnown := (&intent.IstioInstall{Version: i.Version}).MinorRelease(); isStated && isKnown && running < minor {
			return []resource.Problem{{Intent: cluster.Path, Message: fmt.Sprintf(
				"its record says that it runs Istio %s, and its istiod at %s is release %s: correct istio.version, so that Meshwright refuses what that release does not know",
				stated.Version, i.Name, i.Version)}}
		}
	}
	return nil
}

// visibleUnused returns the unused objects whose intents the caller may read.
func (r *request) visibleUnused(snap *snapshot.Snapshot, all []intent.UnusedObject) []intent.UnusedObject {
	out := []intent.UnusedObject{}
	for _, u := range all {
		if r.canSeeObject(snap, u.FailedObject) {
			out = append(out, u)
		}
	}
	return out
}

// unusedObjects counts the objects that the istiods of one cluster do not use.
type unusedObjects struct {
	Cluster string `json:"cluster"`
	Objects int    `json:"objects"`
}
