package state

import (
	"errors"

	"github.com/meshwright/meshwright/api/intent"
)

// This release reads the formats from OldestFormat to NewestFormat. A store begins at the
// oldest one, and [Upgrade] raises it when all members know a newer one.
//
// Until the first release there is only one format, and it is changed in place.
const (
	OldestFormat intent.Format = 4
	NewestFormat intent.Format = 4
)

// ErrEarlierFormat means that a data directory or a backup is older than [OldestFormat].
var ErrEarlierFormat = errors.New("an earlier version wrote it, in a format that this version can't read: " +
	"run `meshwright export` against the earlier version, and `meshwright apply` its output to a new store")

// formatAddition is a feature that a command can have only from some format on.
type formatAddition struct {
	since intent.Format
	name  string              // the subject of the error message
	in    func(*Command) bool // reports whether a command has the feature
	omit  func(*Command)      // removes the feature; nil if the command makes no sense without it
}

// formatAdditions keeps features out of the log until the store is at their format. After
// the first release, a new kind of command, or a new field anywhere in one, needs a row here
// and a format that no release has yet. New rules in [Set.Apply] and new records must wait
// for that format too, because members of an older release read the same log and snapshots.
var formatAdditions []formatAddition

// forFormat returns the command in the form that a store at a format can have,
// or an [intent.Error] if there is none.
func (c Command) forFormat(f intent.Format) (Command, error) {
	for _, n := range formatAdditions {
		switch {
		case n.since <= f || !n.in(&c):
		case n.omit != nil:
			n.omit(&c)
		default:
			return c, intent.Errorf(intent.Conflict, "%s needs a store at format %d, and this one is at %d: try again when all of its members run a release that supports it", n.name, n.since, f)
		}
	}
	return c, nil
}

// Format returns the format that the store is at.
func (s *Set) Format() intent.Format { return s.format }

// upgrade returns s at a newer format and the same revision, or s itself if it is there
// already.
func (s *Set) upgrade(format intent.Format) *Set {
	if format <= s.format {
		return s
	}
	next := *s
	next.format, next.staged = format, &stagedSets{}
	return &next
}
