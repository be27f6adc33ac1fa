package server

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
)

// NewHold returns the hold in a report as the store keeps it, or nil if there is none.
func NewHold(in *agentpb.Hold) *intent.Hold {
	if in == nil {
		return nil
	}
	out := &intent.Hold{Timeline: in.Timeline, Created: int(in.Created), Replaced: int(in.Replaced), Deleted: int(in.Deleted)}
	for _, r := range in.Resources {
		o := intent.HeldObject{Effect: intent.Replaced, Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}
		switch r.Effect {
		case agentpb.HeldResource_CREATED:
			o.Effect = intent.Created
		case agentpb.HeldResource_DELETED:
			o.Effect = intent.Deleted
		}
		out.Objects = append(out.Objects, o)
	}
	return out
}
