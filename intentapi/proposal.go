package intentapi

import (
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// beginClaim prepares the write of a cluster on a route for installers. internal/state/claim.go decides which
// fields are written. A claim without news is not proposed, so it must be compared with the latest Set.
func (r *request) beginClaim() error {
	if r.isClaim = !r.Caller.HasRole(r.Set, intent.RoleRequirement{Roles: []intent.Role{intent.Admin}}); !r.isClaim {
		return nil
	}
	return r.catchUp()
}

// proposalWarnings tells the author of a claim which fields a Set has not taken.
func proposalWarnings(set *state.Set, cluster intent.Path) []string {
	if p := delivery.Proposal(set, cluster); p != nil {
		return []string{delivery.DescribeProposal(p)}
	}
	return nil
}

// hasProposal reports whether the path of a join request names the cluster's current proposal instead.
func (r *request) hasProposal(p intent.Path) bool {
	proposal := delivery.Proposal(r.Set, p.RequestedCluster())
	return proposal != nil && proposal.Key == p.Name()
}

// approveProposal returns the operation that writes a cluster's proposal into its record.
func (r *request) approveProposal(cluster intent.Path) ([]intent.Op, error) {
	record := *r.Set.Get(cluster)
	record.Spec = r.Set.ProposedRecord(&record)
	return []intent.Op{{Method: intent.Put, Path: cluster, Object: &record, IfMatch: []string{record.Metadata.ResourceVersion}}}, record.Validate()
}

// denyProposal marks the proposal with a key as denied. It stays, so that its installer can't ask for it again.
func (r *request) denyProposal(cluster intent.Path, key string) (*rest.Response, error) {
	denial := intent.Acknowledgment{Cluster: cluster, Type: intent.DenialType, Version: key, At: r.CommandTime()}
	_, err := r.Propose(state.Command{Kind: state.Acknowledge, At: denial.At, Acknowledgments: []intent.Acknowledgment{denial}})
	return &rest.Response{Status: http.StatusNoContent}, err
}
