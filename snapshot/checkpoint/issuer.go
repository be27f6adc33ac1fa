package checkpoint

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Issuer creates and signs the hub's checkpoints.
type Issuer struct {
	Store       interface{ State() *state.State }
	Authorities *access.CACache
	Now         func() time.Time
}

// Terms returns the current terms for the agents in snap's cluster.
func (i *Issuer) Terms(snap *snapshot.Snapshot) Terms {
	st := i.Store.State()
	stolen, quarantinedAt := topology.StolenDomains(st)
	authority := st.Get(intent.AgentCAPath)
	minRevision := max(st.Timeline().Start, quarantinedAt)
	if authority != nil { // the agent's report must show that it has accepted this CA
		minRevision = max(minRevision, authority.Revision())
	}
	return Terms{
		Timeline:      st.Timeline().ID,
		MinRevision:   minRevision,
		Accepted:      st.Acceptance(snap.Cluster).At,
		Authority:     authority,
		MeshCAVersion: meshca.Version(st, snap.Cluster),
		StolenDomains: strings.Join(stolen, " "),
	}
}

// Checkpoint returns the signed checkpoint of snap for an agent that supports the given types. revision is the
// store revision that snap was built from. It returns [ErrReplaced] if the store has since started a new
// timeline.
func (i *Issuer) Checkpoint(
	snap *snapshot.Snapshot,
	types resource.TypeMask,
	revision intent.Revision,
	terms Terms,
) (*agentpb.SignedCheckpoint, error) {
	st := i.Store.State()
	if st.Timeline().ID != terms.Timeline {
		return nil, ErrReplaced
	}
	authority, err := i.Authorities.CA(st)
	if err != nil {
		return nil, fmt.Errorf("sign a checkpoint: %w", err)
	}
	if authority == nil {
		return nil, errors.New("the store no longer has an agent CA")
	}
	c := New(snap, types, st.Timeline(), revision, terms, i.Now())
	c.ReadmittedDomains = st.Acceptance(snap.Cluster).ReadmittedDomains
	text, err := proto.Marshal(c)
	if err != nil {
		return nil, fmt.Errorf("encode a checkpoint: %w", err)
	}
	signature, err := authority.Sign(access.CheckpointSignature, text)
	if err != nil {
		return nil, err
	}
	return &agentpb.SignedCheckpoint{Checkpoint: text, Signature: signature}, nil
}
