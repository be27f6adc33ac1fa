package delivery

import (
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// relayReport is the last report of a cluster's relay. A relay acknowledges a configuration once it
// is on its disk, so only its report is evidence of istiod.
type relayReport struct {
	response.RelayStatus
	hash string // of the configuration that it is about
}

// reportTimeout is how long after its acknowledgment a relay has to report. It usually takes less
// than ten seconds.
const reportTimeout = time.Minute

// newRelayReport returns nil if no relay has reported.
func newRelayReport(set *state.Set, cluster intent.Path) *relayReport {
	stored := set.RelayReport(cluster)
	if stored.Relay == nil {
		return nil
	}
	out := &relayReport{response.RelayStatus{RelayReport: *stored.Relay, Revision: stored.Revision, At: stored.At}, stored.Version}
	if out.Istiods == nil {
		out.Istiods = []intent.Istiod{}
	}
	return out
}

// hasRelay reports whether a cluster gets its configuration through a relay. For a cluster that is
// not connected, any trace of a relay in the store counts.
func hasRelay(set *state.Set, cluster intent.Path, xds *response.XDSStatus) bool {
	if xds.Connectivity == response.Connected {
		return xds.ViaRelay
	}
	return set.RelayReport(cluster).Relay != nil || set.Get(intent.RelayPath(cluster)) != nil
}

// isRelayed reports whether the acknowledgments are those of a relay, and not of istiod itself.
func (e *evidence) isRelayed() bool {
	return e.summary.Delivery != intent.DeliverBundle && hasRelay(e.set, e.summary.Cluster, &e.xds)
}

// isRelayReportCurrent reports whether the relay's report is about the current configuration.
func (e *evidence) isRelayReportCurrent() bool {
	return e.relay != nil && e.relay.hash == e.summary.XDSHash()
}

// istiodState returns the state of objects that the cluster acknowledged at a time: InSync, Sent
// or Unverified. isReported says whether the relay's report is about these objects.
func (e *evidence) istiodState(isReported bool, acknowledgedAt time.Time) (response.State, string) {
	isConnected := e.xds.Connectivity == response.Connected
	isExpired := e.relay != nil && isConnected && e.now.Sub(e.relay.At) > clusters.MaxReportAge
	switch {
	case !e.isRelayed():
		return response.StateInSync, ""
	case e.relay != nil && e.relay.AckError != "":
		return response.StateUnverified, e.relay.AckError
	case e.relay != nil && e.relay.ReadError != "":
		return response.StateUnverified, "the relay can't read istiod's configuration: " + e.relay.ReadError
	case isReported && !isExpired:
		return response.StateInSync, ""
	case e.now.Sub(acknowledgedAt) < reportTimeout || isConnected && e.now.Sub(e.xds.Since) < reportTimeout:
		return response.StateSent, "the relay has not reported on istiod yet"
	case e.relay == nil:
		return response.StateUnverified, "the cluster's relay has never reported on istiod: check that it runs and reaches its hub"
	}
	return response.StateUnverified, fmt.Sprintf("the cluster's relay has not reported on istiod since %s: check that it runs and reaches its hub", e.relay.At.UTC().Format(time.RFC3339))
}

// istiodStateOfCluster returns the istiodState of the whole configuration.
func (e *evidence) istiodStateOfCluster() (response.State, string) {
	var latest time.Time
	for _, t := range e.xds.Types {
		if isLagging(t) {
			return e.istiodState(true, e.now) // no report is due before the relay has the configuration
		}
		if t.Acknowledged != nil && t.Acknowledged.At.After(latest) {
			latest = t.Acknowledged.At
		}
	}
	return e.istiodState(e.isRelayReportCurrent(), latest)
}

// istiodStateOfObject returns the state of an object whose type the cluster has acknowledged.
// isCurrent is isRelayReportCurrent. The reports of a busy cluster are always a little behind, so a
// report also counts if it is about the revision since, or a later one, and the object's intents
// have not changed after it.
func (e *evidence) istiodStateOfObject(o *resource.Resource, acknowledged *response.VersionAt, isCurrent bool, since intent.Revision) (response.State, string) {
	if e.relay == nil {
		return e.istiodState(false, acknowledged.At)
	}
	isUnchanged := lastChange(e.set, o) <= e.relay.Revision
	isReported := isCurrent || e.relay.Revision >= acknowledged.Revision || isUnchanged && e.relay.Revision >= since
	for _, u := range e.relay.Unused {
		if (isReported || isUnchanged) && u.Kind == o.Type.Kind && u.Namespace == o.Namespace && u.Name == o.Name {
			return response.StateRejected, u.Kind + " " + o.FullName() + ": " + u.Message
		}
	}
	if count := e.relay.UnusedCount(); count > len(e.relay.Unused) && e.isRelayed() {
		return response.StateUnverified, fmt.Sprintf("istiod does not use %d objects, of which the store knows only the first %d", count, len(e.relay.Unused))
	}
	return e.istiodState(isReported, acknowledged.At)
}
