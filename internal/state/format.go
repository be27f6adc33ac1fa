package state

import (
	"errors"

	"github.com/meshwright/meshwright/api/intent"
)

// This release reads formats from OldestFormat to NewestFormat. A new store starts at the oldest format, and
// the leader upgrades it when all members support a newer one.
//
// The folder formats lists the fields of each format. raftstore/DESIGN.md explains when and how to add a format.
const (
	OldestFormat intent.Format = 4
	NewestFormat intent.Format = 4
)

// ErrEarlierFormat means that a data directory or a backup is older than [OldestFormat].
var ErrEarlierFormat = errors.New("the data was written by an earlier version, in a format that this version can't read: " +
	"run `meshwright export` against the earlier version, and `meshwright apply` its output to a new store")

// Format returns the store's current format.
func (s *State) Format() intent.Format { return s.format }
