package state

import "github.com/meshwright/meshwright/api/intent"

// This release reads formats from OldestFormat to NewestFormat. A new store starts at the oldest format, and
// the leader upgrades it when all members support a newer one.
//
// The folder formats lists the fields of each format. raftstore/DESIGN.md explains when and how to add a format.
const (
	OldestFormat intent.Format = 1
	NewestFormat intent.Format = 1
)

// Format returns the store's current format.
func (s *State) Format() intent.Format { return s.format }
