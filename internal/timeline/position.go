package timeline

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Position says which writes the configuration of a cluster comes from. It is zero for an edge
// that has never had one.
type Position struct {
	Timeline Timeline        `json:"timeline"`
	Revision intent.Revision `json:"revision"`
	Changed  intent.Revision `json:"changed"` // no later write has changed the configuration

	// Accepted is when an admin accepted the timeline for the cluster, or zero. At is when the hub
	// offered the position, and is never before Accepted. Both are times of hubs, and not of the edge.
	Accepted time.Time `json:"-"`
	At       time.Time `json:"at,omitzero"`
}

// MoveTo returns the position of an edge after it has applied an update. At advances only with another
// timeline or a write for the cluster. It never goes back, so no acceptance counts twice.
func (p Position) MoveTo(next Position) Position {
	if isSame := next.Timeline.ID == p.Timeline.ID && next.Changed <= p.Revision; isSame || next.At.Before(p.At) {
		next.At = p.At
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
	if p.Timeline.ID == "" || len(p.Timeline.Ancestors) > maxPoints {
		return Position{}, errors.New("read a position: it has no timeline, or too many")
	}
	return p, nil
}
