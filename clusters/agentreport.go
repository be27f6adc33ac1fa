package clusters

import (
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// The numbers of proxies change all the time, and so do the ports in the text of a read error.
// Such details alone are stored only once in detailInterval. A report without any news is stored
// after repeatInterval, to show that the agent is alive.
const (
	detailInterval = time.Minute
	repeatInterval = time.Hour
)

// MaxReportAge is the age at which a stored report shows that its agent has stopped reporting.
const MaxReportAge = 2 * repeatInterval

// isReportDue reports whether it is time to store the report of an agent.
func isReportDue(set *state.Set, next intent.Acknowledgment, now time.Time) bool {
	last := set.AgentReport(next.Cluster)
	age := now.Sub(last.At)
	switch {
	case last.Agent == nil || next.Revision != last.Revision || next.Version != last.Version || !reflect.DeepEqual(withoutDetails(next.Agent), withoutDetails(last.Agent)):
		return true
	case next.Agent.HasProxiesInSync() && !last.Agent.HasProxiesInSync() && len(set.ActiveRollouts()) > 0:
		return true // a rollout may wait for it
	case next.Agent.Digest != last.Agent.Digest || !slices.Equal(next.Agent.Istiods, last.Agent.Istiods) || next.Agent.ReadError != last.Agent.ReadError:
		return age >= detailInterval
	}
	return age >= repeatInterval
}

// withoutDetails returns the report without the numbers of proxies and the text of a read error.
func withoutDetails(r *intent.AgentReport) intent.AgentReport {
	out := *r
	out.Digest = ""
	out.ReadError = strconv.FormatBool(r.ReadError != "")
	out.Istiods, out.Unused = nil, append([]intent.UnusedObject{}, r.Unused...) // not nil, even if the store has no list
	out.SurplusObjects = append([]intent.FailedObject{}, r.SurplusObjects...)
	for _, i := range r.Istiods {
		out.Istiods = append(out.Istiods, intent.Istiod{Name: i.Name, Version: i.Version})
	}
	return out
}

// RecordReport records the report of a cluster's agent about the configuration with a hash and
// a revision. It replaces the last one.
func (t *Tracker) RecordReport(cluster intent.Path, hash string, revision intent.Revision, report *intent.AgentReport) {
	t.mu.Lock()
	defer t.mu.Unlock()
	next := intent.Acknowledgment{Cluster: cluster, Type: intent.AgentType, Version: hash, Revision: revision, At: t.now(), Agent: report}
	next.Sanitize()
	t.pending[acknowledgmentKey{cluster, next.Type}] = next
	if report.OnlyRelays {
		delete(t.pending, acknowledgmentKey{cluster, intent.BundleType})
	}
}

// FindReport returns the last report of a cluster's agent if that has a digest.
func (t *Tracker) FindReport(cluster intent.Path, digest string) (intent.Acknowledgment, bool) {
	for _, a := range []intent.Acknowledgment{t.pendingAcknowledgment(cluster, intent.AgentType), t.store.Set().AgentReport(cluster)} {
		if a.Agent != nil && a.Agent.Digest == digest {
			return a, true
		}
	}
	return intent.Acknowledgment{}, false
}

// RecordFacts records the facts of a cluster, which are nil if its agent has none. They are stored
// only if the store has others.
func (t *Tracker) RecordFacts(cluster intent.Path, digest string, facts *intent.ClusterFacts) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pending[acknowledgmentKey{cluster, intent.FactsType}] = intent.Acknowledgment{Cluster: cluster, Type: intent.FactsType, Version: digest, At: t.now(), Facts: facts}
}

// FindFacts returns the last facts of a cluster if they have a digest, and otherwise nil.
func (t *Tracker) FindFacts(cluster intent.Path, digest string) *intent.ClusterFacts {
	for _, a := range []intent.Acknowledgment{t.store.Set().Facts(cluster), t.pendingAcknowledgment(cluster, intent.FactsType)} {
		if a.Version == digest {
			return a.Facts
		}
	}
	return nil
}

func (t *Tracker) pendingAcknowledgment(cluster intent.Path, typeName string) intent.Acknowledgment {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.pending[acknowledgmentKey{cluster, typeName}]
}
