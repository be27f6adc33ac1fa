package server

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/internal/agentpb"
)

// errFenced ends all streams of a store that another one has replaced.
var errFenced = status.Error(codes.Unavailable, "this hub's store is fenced, because a recovered or restored one has replaced it: try another hub")

// Fence implements agentpb.ReportsServer. The signature of the checkpoint is the proof, and the
// caller's credential only keeps strangers and revoked agents away.
func (s *Server) Fence(ctx context.Context, successor *agentpb.SignedCheckpoint) (*agentpb.FenceResponse, error) {
	c, err := s.identifyClient(ctx)
	switch {
	case err != nil:
		return nil, err
	case c.identity == nil:
		return nil, errAgentUnidentified
	case c.identity.IsRevoked(s.config.Store.Set(), s.agentAuthority()):
		return nil, errRevoked
	case s.config.Fence == nil:
		return nil, status.Error(codes.Unimplemented, "this server has no store to fence")
	}
	if err := s.config.Fence(ctx, successor); err != nil {
		return nil, status.Errorf(codes.FailedPrecondition, "the store is not fenced: %s", status.Convert(err).Message())
	}
	return &agentpb.FenceResponse{}, nil
}
