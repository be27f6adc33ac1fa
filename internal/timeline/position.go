package timeline

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Position identifies the point in the store's history that a cluster's configuration was generated from: a
// timeline, and a revision on that timeline. It is zero for a cluster that has never received a configuration.
type Position struct {
	Timeline Timeline        `json:"timeline"`
	Revision intent.Revision `json:"revision"`
	Changed  intent.Revision `json:"changed"` // the last revision that changed the configuration

	// Accepted is the time at which an admin allowed the cluster to follow this timeline, with `meshwright cluster
	// resume`, or zero. At is the time at which the hub offered this position to the cluster, and is never before
	// Accepted. Both times come from a hub's clock, not the cluster's.
	Accepted time.Time `json:"-"`
	At       time.Time `json:"at,omitzero"`
}

// MoveTo returns the new position of a cluster that was at p and has applied an update whose position is next.
//
// The result keeps p.At unless the timeline has changed or a write since p has affected the cluster. At never
// decreases, because [Decide] honors an admin's acceptance only if it is later than At, and the same acceptance
// must not be used twice.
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

// ParsePosition parses the JSON that [Position.String] returns. Its errors don't say where text came from, so the
// caller must name the file, header or annotation.
func ParsePosition(text string) (Position, error) {
	var p Position
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		return Position{}, fmt.Errorf("the value must be a JSON object with a timeline and a revision; restore the value that Meshwright wrote: %w",
			err)
	}
	if p.Timeline.ID == "" || len(p.Timeline.Ancestors) > maxPoints {
		return Position{}, errors.New("the JSON field timeline.id is missing, or timeline.ancestors has too many entries; restore the value that Meshwright wrote")
	}
	return p, nil
}
