package health

import (
	"fmt"
	"hash/crc32"

	"github.com/meshwright/meshwright/api/intent"
)

// A trend says how a call's failures on one cluster have changed during a rollout.
type trend int

// Valid values of [trend], the gravest last.
const (
	trendUsual       trend = iota
	trendStillRaised       // the call was already raised when its step began
	trendRaised
)

// A mark is a fact about a call that a rollout remembers in [intent.RolloutSpec.KnownProblems].
type mark string

const (
	// These marks describe a call on one cluster when its step began.
	wasRaised     mark = "raised"
	wasPersistent mark = "persistent"
	wasFromMany   mark = "from many"
	wasFlaky      mark = "flaky" // the call usually failed at least minFlakyRate times an hour

	// This mark applies to all clusters.
	isAccepted mark = "accepted"
)

// minFlakyRate is the number of random failures per hour from which a call is often persistent.
const minFlakyRate = 6

// hash identifies a mark of c. cluster is "" for a mark that applies to all clusters.
func (c *failedCall) hash(m mark, cluster intent.Path) uint32 {
	return crc32.ChecksumIEEE(fmt.Append(nil, m, cluster, c.Call()))
}

// mayBeRaised reports whether a record can have another trend than [trendUsual].
func mayBeRaised(c intent.FailedCallFacts) bool {
	mayBeNew := !c.Rate.HasHistory || c.HasOtherTrustDomains
	return c.Rate.IsRaised || (c.IsPersistent && mayBeNew)
}

// hasNotableFailures reports whether a record has any [failedCall.priorMarks].
func hasNotableFailures(c intent.FailedCallFacts) bool {
	hasHighRate := c.Rate.IsRaised || c.Rate.Usual >= minFlakyRate
	return hasHighRate || c.IsPersistent || c.HasOtherTrustDomains
}

// priorMarks returns what a rollout must remember of a call before it changes the call's cluster.
func (c *failedCall) priorMarks(cluster intent.Path) (hashes []uint32) {
	if c.Rate.Usual >= minFlakyRate {
		hashes = append(hashes, c.hash(wasFlaky, cluster))
	}
	if c.Rate.IsRaised {
		hashes = append(hashes, c.hash(wasRaised, cluster))
	}
	if c.IsPersistent {
		hashes = append(hashes, c.hash(wasPersistent, cluster))
	}
	if c.HasOtherTrustDomains {
		hashes = append(hashes, c.hash(wasFromMany, cluster))
	}
	return hashes
}

// trend compares a cluster's record with its [failedCall.priorMarks].
func (c *failedCall) trend(r *intent.RolloutSpec, cluster intent.Path) trend {
	has := func(m mark) bool { return r.IsKnownProblem(c.hash(m, cluster)) }

	// One cluster may usually cause more failures than all of the new callers together.
	wasFromOne := has(wasPersistent) && !has(wasFromMany)
	hasSpread := wasFromOne && c.IsPersistent && c.HasOtherTrustDomains

	switch {
	case hasSpread:
		return trendRaised
	case !c.Rate.IsRaised && (c.Rate.HasHistory || !c.IsPersistent):
		return trendUsual
	case has(wasRaised):
		return trendStillRaised
	case c.Rate.IsRaised:
		return trendRaised
	// The agent has just started, so the hub's marks must stand in for its history.
	case has(wasPersistent), has(wasFlaky):
		return trendUsual
	}
	return trendRaised
}
