package state

import (
	"errors"

	"github.com/meshwright/meshwright/api/intent"
)

// This release reads formats from OldestFormat to NewestFormat. A new store starts at the oldest format, and
// the leader upgrades it when all members support a newer one.
//
// Until the first release, there is only one format, and it is changed in place. After that, a new field in an
// outcome or a record, or a change to [State.Apply], must not be used until [State.Format] reports a new
// format.
const (
	OldestFormat intent.Format = 4
	NewestFormat intent.Format = 4
)

// ErrEarlierFormat means that a data directory or a backup is older than [OldestFormat].
var ErrEarlierFormat = errors.New("the data was written by an earlier version, in a format that this version can't read: " +
	"run `meshwright export` against the earlier version, and `meshwright apply` its output to a new store")

// Format returns the store's current format.
func (s *State) Format() intent.Format { return s.format }
