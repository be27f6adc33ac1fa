package delivery

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
)

// recipients are the clusters of one [clusterClass] that should currently receive the same objects from an intent.
type recipients struct {
	recipientKey
	members []intent.Path // in path order

	earlierRevisions []intent.Revision // from which the members may still have the intent's objects; the newest first
	knownSince       intent.Revision   // older revisions may be missing from earlierRevisions
}

type recipientKey struct {
	*clusterClass
	isAffected      bool
	isBeyondHistory bool
	heldBy          intent.Path // the rollout that holds another version of the intent for these clusters, or ""
	unanswered      intent.Path // the only member, if an external generator has no current response for it
}

// groupRecipients groups the listed clusters. listed must be in path order and include the affected clusters.
func (q *intentQuery) groupRecipients(listed []intent.Path) (groups []*recipients) {
	byKey := map[recipientKey]*recipients{}
	affected := q.affected
	for _, cluster := range listed {
		key := recipientKey{clusterClass: q.classOf(cluster), isBeyondHistory: q.isBeyondHistory(cluster), heldBy: q.heldBy(cluster)}
		if len(affected) > 0 && affected[0] == cluster {
			key.isAffected = true
			affected = affected[1:]
		}
		if _, ok := q.unanswered[cluster]; ok {
			key.unanswered = cluster
		}

		r := byKey[key]
		if r == nil {
			r = &recipients{recipientKey: key}
			byKey[key] = r
			groups = append(groups, r)
		}
		r.members = append(r.members, cluster)
	}

	for _, r := range groups {
		r.earlierRevisions, r.knownSince = q.earlierRevisions(r.clusterClass, r.members)
	}
	return groups
}

// heldBy returns the rollout that keeps cluster from receiving the stored version of the intent, or "". A cluster that
// is in none of a rollout's steps is not affected by its change, unless the cluster is newer than the rollout.
func (q *intentQuery) heldBy(cluster intent.Path) intent.Path {
	for _, o := range q.rollouts {
		progress := &o.RolloutSpec().Progress
		name := cluster.ClusterName()
		isAffected := slices.ContainsFunc(progress.Steps, func(s waves.Step) bool { return s.Has(name) })
		record := q.state.Get(cluster)
		isNewer := record != nil && record.Metadata.CreatedAt.After(o.Metadata.CreatedAt)
		if progress.Holds(name) && (isAffected || isNewer) {
			return o.Path
		}
	}
	return ""
}

// withRolloutHold returns sync, unless a rollout that has not reached the clusters is the better explanation.
func (r *recipients) withRolloutHold(sync response.Condition) response.Condition {
	if r.heldBy == "" {
		return sync
	}
	isUnexplained := sync.Reason == response.ReasonBehind && isOnlyDelay(sync)
	if sync.State != response.StateInSync && !isUnexplained {
		return sync
	}

	message := "rollout " + r.heldBy.Name() + " has not reached the cluster"
	if r.evidence != nil && !r.isOnline() {
		return response.Sync(response.ReasonDisconnected, message)
	}
	return response.Sync(response.ReasonBehind, message)
}
