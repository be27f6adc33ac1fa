package intentapi

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/timeline"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// Backups writes and restores backups of the store.
type Backups interface {
	// WriteBackup writes a Set of this store as a backup.
	WriteBackup(context.Context, io.Writer, *state.Set) error
	// ReadBackup reads a backup to its end and verifies it.
	ReadBackup(io.Reader) (*state.Set, error)
	// Restore replaces everything in the store with a backup, if author still has the
	// roles in authorization. Its errors are those of [Store.Propose].
	Restore(ctx context.Context, backup *state.Set, author string, authorization *state.Authorization) (state.Result, error)
}

// backupType is the media type of a backup.
const backupType = "application/vnd.meshwright.backup"

// getBackup streams a backup of the store at one revision.
func getBackup(r *request) (*rest.Response, error) {
	release, err := r.AddWatcher()
	if err != nil {
		return nil, err
	}
	if r.Gin.Request.Method != http.MethodHead {
		_ = r.RecordOutcome(nil, r.Set.Revision(), nil) // for the audit log
		r.AuditKeys("", keysInBackup(r.Set))
	}
	h := r.Gin.Writer.Header()
	h.Set("Meshwright-Store", r.Set.StoreID())
	h.Set("Content-Disposition", fmt.Sprintf(`attachment; filename="meshwright-r%s.backup"`, r.Set.Revision()))
	h.Set("Cache-Control", "no-store")
	return &rest.Response{Status: http.StatusOK, ContentType: backupType, Stream: func(w http.ResponseWriter) error {
		defer release()
		if r.Gin.Request.Method == http.MethodHead {
			return nil
		}
		return r.Backups.WriteBackup(r.Context, w, r.Set)
	}}, nil
}

// keysInBackup identifies the private keys in the backup of a Set. Its history has earlier ones.
func keysInBackup(set *state.Set) (keys []intent.KeyRef) {
	isListed := map[intent.KeyRef]bool{}
	for record := range set.WithoutPendingRestore().Records() {
		stored := record.Object
		if record.HistoryEntry != nil {
			stored = record.HistoryEntry.Before
		}
		if stored == nil {
			continue
		}
		for _, key := range codec.KeysOf(stored.Path, stored.Body) {
			if !isListed[key] {
				keys, isListed[key] = append(keys, key), true
			}
		}
	}
	return keys
}

// postBackup replaces everything in the store with a backup. With dryRun=true it only
// verifies the backup, and returns how much would change.
func postBackup(r *request) (*rest.Response, error) {
	dryRun, err := r.BoolParameter("dryRun")
	if err != nil {
		return nil, err
	}
	isConfirmed, err := r.BoolParameter("confirm")
	if err != nil {
		return nil, err
	}
	switch id := r.Set.StoreID(); r.Gin.Query("store") {
	case id:
	case "":
		return nil, rest.InvalidParameter("store", "must be the id of the store that is to be replaced: this store has the id "+id)
	default:
		return nil, problem.New(http.StatusConflict, "this store has the id "+id+", not the one in ?store=")
	}
	if !r.restoring.CompareAndSwap(false, true) {
		return nil, problem.New(http.StatusConflict, "another restore is running: wait until it has ended")
	}
	defer r.restoring.Store(false)
	r.IsLongLived = true
	backup, err := r.readBackup()
	if err != nil {
		return nil, err
	}
	if err := r.catchUp(); err != nil {
		return nil, err
	}
	next, done, err := r.Set.Restore(backup, r.Now())
	if err != nil {
		return nil, err
	}
	var held, reverted []intent.Path
	if r.Set.Timeline().IsRelated(backup.Timeline()) {
		if held, reverted, err = clustersAhead(r.Context, r.Set, next, done.Changes); err != nil {
			return nil, err
		}
	}
	var losses []string
	if !isConfirmed {
		if losses, err = traffic.Losses(r.Context, r.Set, next, done.Changes, r.CanSee); err != nil {
			return nil, err
		}
	}
	if !dryRun {
		if len(losses) > 0 {
			return nil, problem.Unconfirmed(losses)
		}
		done, err = r.Backups.Restore(r.Context, backup, r.Caller.Name, r.Authorization())
		err = r.RecordOutcome(nil, done.Revision, err)
	}
	if err != nil {
		return nil, err
	}
	result := response.Restore{Revision: done.Revision, Backup: response.BackupOrigin{Store: backup.StoreID(), Revision: backup.Revision()}, NeedsConfirmation: losses}
	result.Held, result.Reverted = r.Set.NameClusters(&result.ClusterGroups, held), r.Set.NameClusters(&result.ClusterGroups, reverted)
	for _, c := range done.Changes {
		switch {
		case c.Old == nil:
			result.Created++
		case c.New == nil:
			result.Deleted++
		default:
			result.Replaced++
		}
	}
	resp := &rest.Response{Status: http.StatusOK, Body: result}
	if !dryRun {
		resp.Revision = done.Revision
	}
	return resp, nil
}

// clustersAhead returns the clusters whose objects a restore takes back: those that hold the update,
// and those that can't.
func clustersAhead(ctx context.Context, old, next *state.Set, changes []state.Change) (held, reverted []intent.Path, err error) {
	losesWrites := !next.Timeline().Includes(timeline.Point{Timeline: old.Timeline().ID, Revision: old.Revision()})
	if !losesWrites {
		return nil, nil, nil
	}
	changed, err := snapshot.ChangedClusters(ctx, old, next, changes)
	for _, cluster := range changed {
		switch acknowledged := old.Acknowledged(cluster); {
		case old.Get(cluster) == nil:
		case old.HasAgent(cluster) || acknowledged[intent.BundleType].Type != "":
			held = append(held, cluster)
		default:
			reverted = append(reverted, cluster)
		}
	}
	return held, reverted, err
}

// readBackup reads the request's body, which may be larger and take longer than that of
// other requests.
func (r *request) readBackup() (*state.Set, error) {
	control := http.NewResponseController(r.Gin.Writer)
	body := http.MaxBytesReader(r.Gin.Writer, r.Gin.Request.Body, r.MaxBackup)
	backup, err := r.Backups.ReadBackup(&deadlineReader{body, control, r.WriteTimeout})
	_ = control.SetReadDeadline(time.Time{})
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, problem.New(http.StatusRequestEntityTooLarge, fmt.Sprintf("the backup has more than %d bytes, the limit of this server", r.MaxBackup))
	}
	if err != nil {
		return nil, problem.New(http.StatusBadRequest, fmt.Sprintf("the backup can't be read: %v", err))
	}
	return backup, nil
}

// deadlineReader gives each read of a request's body a deadline of its own.
type deadlineReader struct {
	io.Reader
	control *http.ResponseController
	timeout time.Duration
}

func (r *deadlineReader) Read(p []byte) (int, error) {
	_ = r.control.SetReadDeadline(time.Now().Add(r.timeout)) // fails only in tests without a connection
	return r.Reader.Read(p)
}
