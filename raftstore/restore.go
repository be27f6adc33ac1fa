package raftstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

const (
	// restorePartSize is how many bytes of records make a part of a restore full.
	restorePartSize = 256 << 10
	// maxRestorePartBytes is [MaxEntryBytes] for a part of a restore. A part may hold an object
	// that came in an entry of that size, and the metadata that the store added.
	maxRestorePartBytes = 2 * MaxEntryBytes
	// restorePartTimeout bounds how long one part is proposed again.
	restorePartTimeout = 30 * time.Second
)

// Restore replaces everything that is stored by a backup, on every node at one revision,
// and returns the changes. Errors are those of [Store.Propose]. author is the caller's
// name; authorization has the roles that the author needs, nil for none.
func (s *Store) Restore(ctx context.Context, backup *state.Set, author string, authorization *state.Authorization) (state.Result, error) {
	current := s.Set()
	if err := current.ValidateBackup(backup); err != nil {
		return state.Result{}, err // before anything is sent
	}
	c := state.Command{Kind: state.Restore, By: author, Authorization: authorization, Part: &state.RestorePart{Restore: newID()}}
	var size int       // of the part's records
	var scratch []byte // for one record
	for r := range current.RecordsToRestore(backup) {
		if size >= restorePartSize {
			if _, err := s.proposeRestorePart(ctx, c); err != nil {
				return state.Result{}, err
			}
			c.Part, size = &state.RestorePart{Restore: c.Part.Restore, Number: c.Part.Number + 1}, 0
		}
		var err error
		if scratch, err = r.Append(scratch[:0]); err != nil {
			return state.Result{}, fmt.Errorf("restore: %w", err)
		}
		c.Part.Records, size = append(c.Part.Records, r), size+len(scratch)
	}
	c.Part.Last, c.ID = true, c.Part.Restore
	return s.proposeRestorePart(ctx, c)
}

// proposeRestorePart proposes a part until it is known to be applied. A part may be
// applied twice. Nothing that is stored changes before the last part.
func (s *Store) proposeRestorePart(ctx context.Context, c state.Command) (state.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, restorePartTimeout)
	defer cancel()
	unknown := false
	for {
		c.At = time.Now().UTC()
		result, err := s.Propose(ctx, c)
		if err == nil || errors.As(err, new(*intent.Error)) {
			return result, err
		}
		unknown = unknown || errors.Is(err, intent.ErrUnknownOutcome)
		if s.sleep(ctx, retryPause) {
			continue
		}
		if unknown && c.Part.Last {
			return result, fmt.Errorf("restore: %w: %v", intent.ErrUnknownOutcome, err) //nolint:errorlint // err is of the last attempt alone
		}
		return result, fmt.Errorf("restore: %w: %v", intent.ErrUnavailable, err) //nolint:errorlint // nothing was replaced, whatever became of this part
	}
}
