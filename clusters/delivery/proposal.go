package delivery

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// Proposal returns the proposal of a cluster, or nil if its record has everything that its installer has asked for.
// A quarantined cluster has none, because a thief may have made it.
func Proposal(set *state.Set, cluster intent.Path) *response.Proposal {
	stored, record := set.Acknowledgment(cluster, intent.ProposalType), set.Get(cluster)
	if record == nil || record.IsQuarantined() || stored.Proposal == nil || len(stored.Proposal.Fields) == 0 {
		return nil
	}
	changes := record.Spec.(*intent.ClusterSpec).ChangesTo(set.ProposedRecord(record))
	if len(changes) == 0 {
		return nil
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %q", cluster, changes))
	key := hex.EncodeToString(sum[:20]) // the installer chooses the changes, and must not find two with one key
	return &response.Proposal{
		Cluster: cluster.ClusterName(), Key: key, Changes: changes, Since: stored.At, Denied: set.Acknowledgment(cluster, intent.DenialType).Version == key,
	}
}

// Proposals returns the proposals of all clusters. The denied ones come last.
func Proposals(set *state.Set) []response.Proposal {
	var waiting, denied []response.Proposal
	for cluster := range set.List(intent.KindCluster, "") {
		switch p := Proposal(set, cluster.Path); {
		case p == nil:
		case p.Denied:
			denied = append(denied, *p)
		default:
			waiting = append(waiting, *p)
		}
	}
	return slices.Concat(waiting, denied)
}

// DescribeProposal names the fields of a proposal, and says that they are not in effect.
func DescribeProposal(p *response.Proposal) string {
	fields := slices.DeleteFunc(slices.Clone(intent.ClusterFields), func(name string) bool {
		return !slices.ContainsFunc(p.Changes, func(c intent.FieldChange) bool { return c.IsWithin(name) })
	})
	change := "the installer's change of " + strings.Join(fields, ", ")
	if p.Denied {
		return "an admin has denied " + change
	}
	return change + " waits for an admin's approval"
}

// proposalFindings returns a warning for a proposal on which no admin has decided. p may be nil.
func proposalFindings(p *response.Proposal) []response.ClusterFinding {
	if p == nil || p.Denied {
		return nil
	}
	return []response.ClusterFinding{{
		Level: response.LevelWarning, Check: "Proposal", Intent: intent.ParseClusterName(p.Cluster),
		Message: "The record may be out of date: " + DescribeProposal(p) + ".", Fix: "See `meshwright cluster requests`.",
	}}
}
