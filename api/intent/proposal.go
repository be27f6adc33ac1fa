package intent

import (
	"slices"
	"time"
)

// These are the types of the acknowledgments that hold a cluster's proposal, and an admin's denial of it.
// The version of a denial is the key of the proposal.
const (
	ProposalType = "proposal"
	DenialType   = "denial"
)

// Proposal is the part of an installer's last claim that needs an admin's approval. A claim is the record
// that an installer sends for its cluster.
type Proposal struct {
	Fields []string     `json:"fields,omitempty"` // that wait, of [ClusterFields]
	Spec   *ClusterSpec `json:"spec,omitempty"`   // has their values

	// RefilledAt is the time from which the installer may again make a whole burst of changes.
	RefilledAt time.Time `json:"refilledAt"`
}

// ApplyTo returns a record with the fields of the proposal, which may be nil.
func (p *Proposal) ApplyTo(record *ClusterSpec) *ClusterSpec {
	if p == nil || len(p.Fields) == 0 {
		return record
	}
	return record.WithFields(p.Spec, p.Fields)
}

// HasSameClaim reports whether two proposals ask for the same.
func (p *Proposal) HasSameClaim(other *Proposal) bool {
	return slices.Equal(p.Fields, other.Fields) && len(p.ApplyTo(&ClusterSpec{}).ChangesTo(other.ApplyTo(&ClusterSpec{}))) == 0
}
