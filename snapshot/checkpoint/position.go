package checkpoint

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/timeline"
)

// PositionOf returns the position of the configuration that a checkpoint describes.
func PositionOf(c *agentpb.Checkpoint) timeline.Position {
	p := timeline.Position{
		Timeline: timeline.Timeline{ID: c.GetTimeline().GetId()},
		Revision: intent.Revision(c.Revision), Changed: intent.Revision(c.ChangedRevision),
		At: c.IssuedAt.AsTime(),
	}
	if c.AcceptedAt != nil {
		p.Accepted = c.AcceptedAt.AsTime()
	}
	if p.At.Before(p.Accepted) { // the two timestamps may come from different nodes' clocks
		p.At = p.Accepted
	}
	for _, a := range c.GetTimeline().GetAncestors() {
		p.Timeline.Ancestors = append(p.Timeline.Ancestors, timeline.Point{Timeline: a.Id, Revision: intent.Revision(a.Revision)})
	}
	return p
}

func encodeTimeline(t timeline.Timeline) *agentpb.Timeline {
	out := &agentpb.Timeline{Id: t.ID}
	for _, a := range t.Ancestors {
		out.Ancestors = append(out.Ancestors, &agentpb.Timeline_Ancestor{Id: a.Timeline, Revision: uint64(a.Revision)})
	}
	return out
}
