package timeline

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
)

// Position says which writes the configuration of a cluster comes from. It is zero for an edge
// that has never had one.
type Position struct {
	Timeline Timeline        `json:"timeline"`
	Revision intent.Revision `json:"revision"`
	Changed  intent.Revision `json:"changed"`            // no later write has changed the configuration
	Accepted intent.Revision `json:"accepted,omitempty"` // at which an admin accepted the timeline for the cluster

	// Spent are the acceptances of timelines that the edge has left, the newest first. Without
	// them, an edge would alternate between two stores that were both accepted once.
	Spent []Point `json:"spent,omitempty"`
}

// MoveTo returns the position of an edge after it has applied an update.
func (p Position) MoveTo(next Position) Position {
	next.Spent = p.Spent
	if next.Timeline.ID != p.Timeline.ID && p.Accepted != 0 {
		next.Spent = append([]Point{{p.Timeline.ID, p.Accepted}}, p.Spent[:min(len(p.Spent), maxPoints-1)]...)
	}
	return next
}

// String returns the position as JSON on one line.
func (p Position) String() string {
	text, _ := json.Marshal(p) //nolint:errchkjson // Strings and numbers can always be encoded.
	return string(text)
}

// ParsePosition reads the result of [Position.String].
func ParsePosition(text string) (Position, error) {
	var p Position
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		return Position{}, fmt.Errorf("read a position: %w", err)
	}
	if p.Timeline.ID == "" || len(p.Timeline.Ancestors) > maxPoints || len(p.Spent) > maxPoints {
		return Position{}, errors.New("read a position: it has no timeline, or too many")
	}
	return p, nil
}
