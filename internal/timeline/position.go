package timeline

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Position identifies the writes that a cluster's configuration is based on. It is zero for a cluster that has
// never received a configuration.
type Position struct {
	Timeline Timeline        `json:"timeline"`
	Revision intent.Revision `json:"revision"`
	Changed  intent.Revision `json:"changed"` // the last revision that changed the configuration

	// Accepted is when an admin accepted the timeline for the cluster, or zero. At is when the hub offered the
	// position, and is never before Accepted. Both come from a hub's clock, not the cluster's.
	Accepted time.Time `json:"-"`
	At       time.Time `json:"at,omitzero"`
}

// MoveTo returns a cluster's position after it has applied the update at next. At advances only if the timeline
// changes or a write affects the cluster. It never decreases, so an acceptance can't be used twice.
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
		return Position{}, fmt.Errorf("parse position: %w", err)
	}
	if p.Timeline.ID == "" || len(p.Timeline.Ancestors) > maxPoints {
		return Position{}, errors.New("parse position: the timeline is missing or has too many ancestors")
	}
	return p, nil
}
