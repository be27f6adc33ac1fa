package state

import (
	"errors"

	"github.com/meshwright/meshwright/api/intent"
)

// This release reads the formats from OldestFormat to NewestFormat. A store begins at the
// oldest one, and the leader raises it when all members know a newer one.
//
// Until the first release there is only one format, and it is changed in place. After that, a new field
// in an outcome or a record, or a change to [State.Apply], must wait until [State.Format] reports a new format.
const (
	OldestFormat intent.Format = 4
	NewestFormat intent.Format = 4
)

// ErrEarlierFormat means that a data directory or a backup is older than [OldestFormat].
var ErrEarlierFormat = errors.New("an earlier version wrote it, in a format that this version can't read: " +
	"run `meshwright export` against the earlier version, and `meshwright apply` its output to a new store")

// Format returns the format that the store is at.
func (s *State) Format() intent.Format { return s.format }
