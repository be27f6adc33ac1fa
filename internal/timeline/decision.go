package timeline

import (
	"errors"
	"fmt"
)

// These errors mean that the cluster should try another hub.
var (
	ErrBehind   = errors.New("the hub is behind")
	ErrReplaced = errors.New("the hub's store was replaced by a recovered or restored one")
)

// PauseError is the reason why a cluster pauses updates: the hub's history does not account for the update. The
// cluster keeps its current configuration until an admin accepts the update, or until the store has the same
// content.
type PauseError string

func (e PauseError) Error() string { return string(e) }

// The reasons for pausing updates.
const (
	ErrUnrelated  PauseError = "the update is from a different store"
	ErrLostWrites PauseError = "the store has lost writes that the cluster has already applied"
	ErrNoWrite    PauseError = "the update would delete all of the cluster's objects without a corresponding write"
)

// Effect is the effect of an update on the objects of a cluster.
type Effect int

// Valid values of [Effect].
const (
	Changes Effect = iota // also used if the cluster's objects are unknown
	ChangesNothing
	Empties
)

// Decide returns nil if a cluster at the position have should apply an update to the position next. Otherwise
// it returns a [PauseError], [ErrReplaced], or an error that wraps [ErrBehind].
//
// The size of the update is ignored, because the hub has already admitted each write. Delaying a revocation
// would be worse than applying any deletion that a user has requested.
func Decide(have, next Position, effect Effect) error {
	switch isSame := next.Timeline.ID == have.Timeline.ID; {
	case have.Timeline.ID == "":
		return nil
	case isSame && next.Revision < have.Revision:
		return fmt.Errorf("%w: it is at revision %d, but the cluster already has revision %d", ErrBehind, next.Revision, have.Revision)
	case isSame && next.Revision == have.Revision && effect == Empties:
		return ErrNoWrite
	case have.Timeline.Replaces(next.Timeline.ID):
		return ErrReplaced
	case effect == ChangesNothing || next.Timeline.Includes(Point{have.Timeline.ID, have.Changed}):
		return nil
	case next.Accepted.After(have.At): // an acceptance does not cover configuration that the cluster received later
		return nil
	case next.Timeline.IsRelated(have.Timeline):
		return ErrLostWrites
	}
	return ErrUnrelated
}
