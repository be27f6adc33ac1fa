package state

import (
	"slices"
	"time"
)

// A Chunk is a part of an encoded outcome that is too large for one log entry, such as that of a restore.
// The State keeps the chunks, and applies the outcome when the last one arrives.
type Chunk struct {
	ID     string    `json:"id"`     // random, and the same for all chunks of an outcome
	Number int       `json:"number"` // zero-based
	IsLast bool      `json:"last,omitempty"`
	Data   []byte    `json:"data"`
	At     time.Time `json:"at,omitzero"` // when the chunk was applied
}

// chunkTimeout is how long a State keeps a chunk whose outcome is incomplete.
const chunkTimeout = 30 * time.Minute

// applyChunk stores a chunk or, if it is the last chunk, applies the completed outcome. It returns [ErrStale]
// if an earlier chunk is missing.
func (s *State) applyChunk(c Chunk, at time.Time) (*State, Result, error) {
	next := s.WithoutCaches()
	unchanged := Result{Revision: s.revision}
	if !c.IsLast {
		c.At = later(NormalizeTime(at), s.at) // chunks expire according to the State's clock
		next.chunks = append(slices.Clip(s.chunks), c)
		return next, unchanged, nil
	}

	var parts [][]byte
	next.chunks = nil
	for _, earlier := range s.chunks {
		switch {
		case earlier.ID != c.ID:
			next.chunks = append(next.chunks, earlier)
		case earlier.Number == len(parts):
			parts = append(parts, earlier.Data)
		}
	}
	if len(parts) != c.Number {
		return next, unchanged, ErrStale
	}
	outcome, err := DecodeOutcome(slices.Concat(append(parts, c.Data)...), s.format)
	if err != nil {
		return s, unchanged, err
	}
	return next.Apply(outcome, at)
}

// dropExpiredChunks removes the chunks of abandoned proposals. s must still be under construction.
func (s *State) dropExpiredChunks(now time.Time) {
	isExpired := func(c Chunk) bool { return now.Sub(c.At) > chunkTimeout }
	if slices.ContainsFunc(s.chunks, isExpired) {
		s.chunks = slices.DeleteFunc(slices.Clone(s.chunks), isExpired)
	}
}
