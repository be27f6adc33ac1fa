package enrollment

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// Only an agent with a credential that the hub has issued gets a join request, and each key gets
// one write. These limits bound the writes of somebody who has stolen such a credential. Denied
// requests don't count, because each took an admin's write.
const (
	maxRequestsPerCluster = 4 // for the cluster's own credentials, and for each shared token
	maxRequestsPerToken   = 1000

	requestLifetime  = 7 * 24 * time.Hour // an agent that still waits then makes a new request
	maxLapsedDeletes = 100                // with one new request
)

// requestApproval stores the join request of an agent, unless it has one. It returns the refusal
// for the agent. sharedToken is the ID of its token, or "".
func (s *Server) requestApproval(ctx context.Context, set *state.Set, a *applicant, reason, sharedToken string) error {
	if err := checkQuarantine(set, a.cluster); err != nil {
		return err
	}
	request := set.JoinRequest(a.requestPath(), a.now)
	if request == nil {
		request = &intent.JoinRequestSpec{Reason: reason, Address: a.address, SharedToken: sharedToken, ExpiresAt: a.now.Add(requestLifetime)}
		if err := s.createRequest(ctx, set, a, request); err != nil {
			return err
		}
	}
	if request.Denied {
		return refusef(codes.PermissionDenied, "%s, and an admin has denied the agent's key %s", reason, a.fingerprint)
	}
	return refusef(codes.FailedPrecondition, "%s: the agent waits for `meshwright cluster approve %s %s`", reason, a.cluster.ClusterName(), a.fingerprint)
}

func (s *Server) createRequest(ctx context.Context, set *state.Set, a *applicant, request *intent.JoinRequestSpec) error {
	// The limits are counted in this node's Set, so concurrent requests must not pass them together.
	select {
	case s.creating <- struct{}{}:
		defer func() { <-s.creating }()
	case <-ctx.Done():
		return ctx.Err()
	}
	ops := []intent.Op{set.Replace(a.requestPath(), request)}
	latest := s.config.Store.Set()
	var ofCluster, ofToken int
	for o := range latest.List(intent.KindJoinRequest, "") {
		switch other := o.Spec.(*intent.JoinRequestSpec); {
		case o.Path == a.requestPath():
		case latest.HasLapsed(o, a.now):
			if len(ops) <= maxLapsedDeletes {
				ops = append(ops, state.DeleteOp(o))
			}
		case !other.Denied && other.SharedToken == request.SharedToken:
			ofToken++
			if o.Path.RequestedCluster() == a.cluster {
				ofCluster++
			}
		}
	}
	if ofCluster >= maxRequestsPerCluster || request.SharedToken != "" && ofToken >= maxRequestsPerToken {
		return refusef(codes.ResourceExhausted, "%s, and too many agents wait for approval: an admin must first decide on those in `meshwright cluster requests`", request.Reason)
	}
	if err := s.propose(ctx, a, ops); err != nil {
		return fmt.Errorf("store a join request: %w", err)
	}
	s.config.Logger.WarnContext(ctx, "an agent waits for approval", "cluster", a.cluster.ClusterName(), "key", a.fingerprint, "peer", a.address, "reason", request.Reason)
	return nil
}

// checkQuarantine refuses the agents of a quarantined cluster. The code has them ask again, so that an admin
// can approve them after a release.
func checkQuarantine(set *state.Set, cluster intent.Path) error {
	if set.IsQuarantined(cluster) {
		return refusef(codes.FailedPrecondition, "the cluster %s is quarantined", cluster.ClusterName())
	}
	return nil
}
