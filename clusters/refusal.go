package clusters

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// RecordRefusal records, in memory only, that this node refused a connection from cluster. It ignores clusters
// that are not registered. The reason must be a constant, and the host must be empty. That bounds the list, which keeps one
// verified and one unverified refusal for each reason.
func (t *Tracker) RecordRefusal(cluster intent.Path, refusal response.Refusal) {
	if t.store.State().Get(cluster) == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	refusal.At = t.now()
	refusal.Member = t.member
	history := t.ensureHistory(cluster)
	history.refusals = mergeRefusals(history.refusals, refusal)
}

// mergeRefusals returns a new list with the latest refusal for each reason and host, in the order of
// [response.XDSStatus]. The refusal of an unverified client never replaces that of a verified client.
func mergeRefusals(known []response.Refusal, added ...response.Refusal) (out []response.Refusal) {
	all := slices.Concat(added, known)
	slices.SortStableFunc(all, func(a, b response.Refusal) int { return b.At.Compare(a.At) })
	for _, verified := range []bool{true, false} {
		for _, r := range all {
			isSame := func(other response.Refusal) bool {
				return other.Verified == r.Verified && other.Reason == r.Reason && other.Host == r.Host
			}
			if r.Verified == verified && !slices.ContainsFunc(out, isSame) {
				out = append(out, r)
			}
		}
	}
	return out
}

// UnknownCluster is the key under which a [MemberReport] lists the refused istiods that belong to no cluster.
const UnknownCluster intent.Path = ""

// maxUnknownIstiods limits the refusals that belong to no cluster, because anyone can cause them.
const maxUnknownIstiods = 5

// RecordUnknownIstiod records, in memory only, that this node refused a client whose host belongs to no cluster.
func (t *Tracker) RecordUnknownIstiod(refusal response.Refusal) {
	t.mu.Lock()
	defer t.mu.Unlock()
	refusal.At = t.now()
	refusal.Member = t.member
	t.unknown = mergeRefusals(t.unknown, refusal)
	t.unknown = t.unknown[:min(len(t.unknown), maxUnknownIstiods)]
}

// UnknownIstiods returns the latest refusals that belong to no cluster, from this node and from the other nodes' reports.
func (t *Tracker) UnknownIstiods(reports []MemberReport) []response.Refusal {
	t.mu.Lock()
	all := slices.Clone(t.unknown)
	t.mu.Unlock()
	for _, report := range reports {
		all = mergeRefusals(all, report[UnknownCluster].Refusals...)
	}
	return all[:min(len(all), maxUnknownIstiods)]
}
