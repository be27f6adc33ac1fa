package clusters

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// RecordRefusal records, in memory only, that this node refused a connection from cluster. It ignores clusters
// that are not registered. The reason must be a constant, because one refusal is retained per distinct reason.
func (t *Tracker) RecordRefusal(cluster intent.Path, refusal response.Refusal) {
	if t.store.State().Get(cluster) == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	refusal.At, refusal.Member = t.now(), t.member
	history := t.ensureHistory(cluster)
	history.refusals = mergeRefusals(history.refusals, refusal)
}

// mergeRefusals returns a new list with the latest refusal for each reason, in the order of
// [response.XDSStatus]. The refusal of an unverified client never replaces that of a verified client.
func mergeRefusals(known []response.Refusal, added ...response.Refusal) (out []response.Refusal) {
	all := slices.Concat(added, known)
	slices.SortStableFunc(all, func(a, b response.Refusal) int { return b.At.Compare(a.At) })
	for _, verified := range []bool{true, false} {
		for _, r := range all {
			isSame := func(other response.Refusal) bool { return other.Verified == r.Verified && other.Reason == r.Reason }
			if r.Verified == verified && !slices.ContainsFunc(out, isSame) {
				out = append(out, r)
			}
		}
	}
	return out
}
