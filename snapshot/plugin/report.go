package plugin

import (
	"cmp"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Failure tells why a cluster has no current objects from a generator. It keeps those of
// the last good answer.
type Failure struct {
	Generator intent.Path `json:"generator"`
	Cluster   intent.Path `json:"cluster"`
	Message   string      `json:"message"`
	Since     time.Time   `json:"since"`
}

// Query asks about one generator, about one cluster, or about the whole fleet.
type Query struct {
	Generator intent.Path     `json:"generator,omitempty"` // "" means all
	Cluster   intent.Path     `json:"cluster,omitempty"`   // "" means all
	Revision  intent.Revision `json:"revision,omitempty"`  // of the caller's State; answers that were stored later are pending
}

// Report is the answer to a [Query]. Only the leader of the store knows anything.
type Report struct {
	IsLeader bool `json:"isLeader,omitempty"`
	// Failures is ordered by generator and cluster. A query about the whole fleet gets
	// FailureCounts instead, which has no limit.
	Failures      []Failure           `json:"failures,omitempty"`
	FailureCounts map[intent.Path]int `json:"failureCounts,omitempty"` // by cluster
	// Pending has the clusters about which the generator of the query has not answered yet.
	Pending []intent.Path `json:"pending,omitempty"`
}

// maxListed limits each list of a report.
const maxListed = 1000

// Report answers a query. The report is empty unless this node is the leader.
func (u *Updater) Report(q Query) Report {
	if !u.config.Store.IsLeader() {
		return Report{}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	out := Report{IsLeader: true}
	if q.Generator != "" {
		out.Pending = u.pendingClusters(q) // before the failures, so that a cluster that fails meanwhile is in one list
	}
	var failures []Failure
	for path, w := range u.workers {
		if q.Generator == "" || q.Generator == path {
			failures = append(failures, w.failuresOf(q.Cluster)...)
		}
	}
	if q.Generator == "" && q.Cluster == "" {
		out.FailureCounts = map[intent.Path]int{}
		for _, f := range failures {
			out.FailureCounts[f.Cluster]++
		}
		return out
	}
	slices.SortFunc(failures, func(a, b Failure) int {
		return cmp.Or(cmp.Compare(a.Generator, b.Generator), cmp.Compare(a.Cluster, b.Cluster))
	})
	out.Failures = failures[:min(len(failures), maxListed)]
	return out
}

// pendingClusters returns the first clusters for which the generator of a query has neither
// answered nor failed. The caller holds mu.
func (u *Updater) pendingClusters(q Query) []intent.Path {
	st, w := u.config.Store.State(), u.workers[q.Generator]
	pending := allClusters(st)
	if registration := st.Get(q.Generator); w != nil && registration != nil && sameConnection(w.spec, registration.GeneratorSpec()) {
		pending = slices.DeleteFunc(pending, func(cluster intent.Path) bool { return w.hasOutcome(cluster, q.Revision) })
	}
	return pending[:min(len(pending), maxListed)]
}
