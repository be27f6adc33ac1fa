package timeline

import (
	"errors"
	"fmt"
)

// These errors say that the edge should ask another hub.
var (
	ErrBehind   = errors.New("the hub is behind")
	ErrReplaced = errors.New("the hub's store was replaced by a recovered or restored one")
)

// HoldError says why no write explains an update. The edge keeps its configuration until an admin
// accepts the update, or the store has the same content.
type HoldError string

func (e HoldError) Error() string { return string(e) }

// The reasons for a hold.
const (
	ErrUnrelated  HoldError = "it is from another store"
	ErrLostWrites HoldError = "the store has lost writes that the cluster has"
	ErrNoWrite    HoldError = "it empties the cluster without a write"
)

// Effect is the effect of an update on the objects of a cluster.
type Effect int

// The effects.
const (
	Changes Effect = iota // also if the cluster's objects are unknown
	ChangesNothing
	Empties
)

// Decide returns nil if an edge at one position applies an update to another. The hub has judged
// each write, so the size of an update does not count: to hold a revocation back is worse than
// any deletion that somebody has asked for.
func Decide(have, next Position, effect Effect) error {
	switch isSame := next.Timeline.ID == have.Timeline.ID; {
	case have.Timeline.ID == "":
		return nil
	case isSame && next.Revision < have.Revision:
		return fmt.Errorf("%w: it is at revision %d, and the cluster has revision %d already", ErrBehind, next.Revision, have.Revision)
	case isSame && next.Revision == have.Revision && effect == Empties:
		return ErrNoWrite
	case have.Timeline.Replaces(next.Timeline.ID):
		return ErrReplaced
	case effect == ChangesNothing || next.Timeline.Includes(Point{have.Timeline.ID, have.Changed}):
		return nil
	case next.Accepted.After(have.At): // an admin can't give up what the edge gets later
		return nil
	case next.Timeline.IsRelated(have.Timeline):
		return ErrLostWrites
	}
	return ErrUnrelated
}
