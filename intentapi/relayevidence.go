package intentapi

import (
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// reportTimeout is how long after its acknowledgment a relay has to report. It usually takes less
// than ten seconds.
const reportTimeout = time.Minute

// relayEvidence decides whether the istiod behind a relay has the configuration. A relay
// acknowledges what is on its disk, so only its report is evidence of istiod.
type relayEvidence struct {
	set       *intent.Set
	status    clusters.Status
	now       time.Time
	hasRelay  bool         // if not, the acknowledgments are those of istiod itself
	report    *relayReport // nil: there is none
	isCurrent bool         // the report is about the whole current configuration
}

func newRelayEvidence(set *intent.Set, summary *snapshot.Summary, status clusters.Status, now time.Time) *relayEvidence {
	report := newRelayReport(set, summary.Cluster)
	return &relayEvidence{
		set: set, status: status, now: now, report: report, isCurrent: report.isAbout(summary),
		hasRelay: summary.Delivery != intent.DeliverBundle && status.HasRelay(set, summary.Cluster),
	}
}

// state returns the state of objects that the cluster acknowledged at a time: Acknowledged, Sent
// or Unverified. isReported says whether the report is about these objects.
func (e *relayEvidence) state(isReported bool, acknowledgedAt time.Time) (deliveryState, string) {
	isConnected := e.status.Connectivity == clusters.Connected
	isExpired := e.report != nil && isConnected && e.now.Sub(e.report.At) > clusters.MaxReportAge
	switch {
	case !e.hasRelay:
		return stateAcknowledged, ""
	case e.report != nil && e.report.AckError != "":
		return stateUnverified, e.report.AckError
	case e.report != nil && e.report.ReadError != "":
		return stateUnverified, "the relay can't find out what istiod uses: " + e.report.ReadError
	case isReported && !isExpired:
		return stateAcknowledged, ""
	case e.now.Sub(acknowledgedAt) < reportTimeout || isConnected && e.now.Sub(e.status.Since) < reportTimeout:
		return stateSent, "the relay has not reported on istiod yet"
	case e.report == nil:
		return stateUnverified, "the cluster's relay has never reported on istiod: check that it runs and reaches its hub"
	}
	return stateUnverified, fmt.Sprintf("the cluster's relay has not reported on istiod since %s: check that it runs and reaches its hub", e.report.At.UTC().Format(time.RFC3339))
}

// clusterState returns the state of the whole configuration, given the types with their wanted versions.
func (e *relayEvidence) clusterState(types []clusters.TypeStatus) (deliveryState, string) {
	var latest time.Time
	for _, t := range types {
		if t.Wanted != "" && !isAcknowledged(t) {
			return e.state(true, e.now) // no report is due before the relay has the configuration
		}
		if t.Acknowledged != nil && t.Acknowledged.At.After(latest) {
			latest = t.Acknowledged.At
		}
	}
	return e.state(e.isCurrent, latest)
}

// objectState returns the state of an object whose type the cluster has acknowledged. The reports
// of a busy cluster are always a little behind, so a report also counts if it is about the
// revision since, or a later one, and the object's intents have not changed after it.
func (e *relayEvidence) objectState(o *resource.Resource, acknowledged clusters.VersionAt, since intent.Revision) (deliveryState, string) {
	if e.report == nil {
		return e.state(false, acknowledged.At)
	}
	isUnchanged := !slices.ContainsFunc(o.Origins, func(p intent.Path) bool {
		origin := e.set.Get(p)
		return origin != nil && origin.Revision() > e.report.Revision
	})
	isReported := e.isCurrent || e.report.Revision >= acknowledged.Revision || isUnchanged && e.report.Revision >= since
	for _, u := range e.report.Unused {
		if (isReported || isUnchanged) && u.Kind == o.Type.Kind && u.Namespace == o.Namespace && u.Name == o.Name {
			return stateFailed, u.Kind + " " + o.FullName() + ": " + u.Message
		}
	}
	if count := e.report.UnusedCount(); e.hasRelay && count > len(e.report.Unused) {
		return stateUnverified, fmt.Sprintf("istiod does not use %d objects, of which the store knows only the first %d", count, len(e.report.Unused))
	}
	return e.state(isReported, acknowledged.At)
}
