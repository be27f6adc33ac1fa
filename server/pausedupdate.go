package server

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
)

// NewPausedUpdate converts a report's description of paused updates to the form that the store keeps. It returns nil if
// in is nil.
func NewPausedUpdate(in *agentpb.PausedUpdate) *intent.PausedUpdate {
	if in == nil {
		return nil
	}
	out := &intent.PausedUpdate{
		Timeline: in.Timeline, Created: int(in.Created), Replaced: int(in.Replaced), Deleted: int(in.Deleted),
		QuarantinedDomains: in.QuarantinedDomains, Admitted: int(in.Admitted), Identities: in.Identities,
	}
	for _, r := range in.Resources {
		o := intent.PausedObject{Effect: intent.Updated, Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}
		switch r.Effect {
		case agentpb.PausedResource_CREATED:
			o.Effect = intent.Created
		case agentpb.PausedResource_DELETED:
			o.Effect = intent.Deleted
		}
		out.Objects = append(out.Objects, o)
	}
	return out
}
