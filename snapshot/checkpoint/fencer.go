package checkpoint

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/state"
)

// Fencer fences a store when an agent shows it a checkpoint of its successor.
type Fencer struct {
	Store interface {
		Set() *state.Set
		Propose(context.Context, state.Command) (state.Result, error)
	}
	Authorities *access.AuthorityCache
}

// Fence fences the store if a checkpoint proves that it was replaced. Only the store's own agent
// authority can sign such a proof: a successor has its key, and an agent does not.
func (f *Fencer) Fence(ctx context.Context, signed *agentpb.SignedCheckpoint) error {
	set := f.Store.Set()
	authority, err := f.Authorities.Authority(set)
	if err != nil {
		return err
	}
	if authority == nil {
		return errors.New("the store has no agent authority")
	}
	if err := access.VerifySignature(authority.Certificates, access.CheckpointSignature, signed.GetCheckpoint(), signed.GetSignature()); err != nil {
		return err
	}
	described := &agentpb.Checkpoint{}
	if err := proto.Unmarshal(signed.Checkpoint, described); err != nil {
		return fmt.Errorf("decode the checkpoint: %w", err)
	}
	successor := PositionOf(described).Timeline
	if isFenced := set.CheckFence() != nil; !isFenced && successor.Replaces(set.Timeline().ID) {
		_, err = f.Store.Propose(ctx, state.Command{Kind: state.Fence, Successor: &successor})
	}
	return err
}
