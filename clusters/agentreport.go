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
func isReportDue(st *state.State, cluster intent.Path, next intent.AgentStatus, now time.Time) bool {
	last := st.AgentStatus(cluster)
	age := now.Sub(last.At)
	switch {
	case last.Report == nil || next.Revision != last.Revision || next.Version != last.Version || !reflect.DeepEqual(withoutDetails(next.Report), withoutDetails(last.Report)):
		return true
	case next.Report.Digest != last.Report.Digest || !slices.Equal(next.Report.Istiods, last.Report.Istiods) || next.Report.ReadError != last.Report.ReadError:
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
	next := &intent.AgentStatus{Acknowledgment: intent.Acknowledgment{Version: hash, Revision: revision, At: t.now()}, Report: report}
	next.Sanitize()
	pending := t.pending[cluster]
	pending.Cluster, pending.Agent = cluster, next
	if report.OnlyRelays {
		pending.Installer = nil
	}
	t.pending[cluster] = pending
}

// FindReport returns the last report of a cluster's agent if that has a digest.
func (t *Tracker) FindReport(cluster intent.Path, digest string) (intent.AgentStatus, bool) {
	for _, a := range []*intent.AgentStatus{t.pendingStatus(cluster).Agent, t.store.State().ClusterStatus(cluster).Agent} {
		if a != nil && a.Report != nil && a.Report.Digest == digest {
			return *a, true
		}
	}
	return intent.AgentStatus{}, false
}

// RecordFacts records the facts of a cluster, which are nil if its agent has none. They are stored
// only if the store has others.
func (t *Tracker) RecordFacts(cluster intent.Path, digest string, facts *intent.ClusterFacts) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.addPending(intent.ClusterStatus{Cluster: cluster, Facts: &intent.FactsStatus{Digest: digest, At: t.now(), Facts: facts}})
}

// FindFacts returns the last facts of a cluster if they have a digest, and otherwise nil.
func (t *Tracker) FindFacts(cluster intent.Path, digest string) *intent.ClusterFacts {
	for _, a := range []*intent.FactsStatus{new(t.store.State().Facts(cluster)), t.pendingStatus(cluster).Facts} {
		if a != nil && a.Digest == digest {
			return a.Facts
		}
	}
	return nil
}

// pendingStatus returns the reports that are not stored yet. Reading its Types requires mu.
func (t *Tracker) pendingStatus(cluster intent.Path) intent.ClusterStatus {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.pending[cluster]
}
