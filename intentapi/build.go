package intentapi

import (
	"context"
	"net/http"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/problem"
)

// notBuiltMessage is the message of a cluster that the snapshot cache has not reached. The cache
// follows the store with a delay, and builds new clusters last.
const notBuiltMessage = "its configuration has not been built yet"

// isBuilt reports whether the snapshots and summaries in the cache include a revision. A new
// cluster may still lack both.
func (a *API) isBuilt(revision intent.Revision) bool {
	return a.Snapshots.IsReady() && a.Snapshots.Revision() >= revision
}

// waitForCache waits until a condition on the snapshot cache holds, at most for RevisionTimeout.
// It reports whether the condition holds.
func (a *API) waitForCache(ctx context.Context, condition func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, a.RevisionTimeout)
	defer cancel()
	for {
		advanced := a.Snapshots.Advanced()
		if condition() {
			return true
		}
		select {
		case <-advanced:
		case <-ctx.Done():
			return false
		}
	}
}

// waitForBuild waits until the snapshot cache has reached a revision, and reports whether it has.
func (a *API) waitForBuild(ctx context.Context, revision intent.Revision) bool {
	return a.waitForCache(ctx, func() bool { return a.isBuilt(revision) })
}

// requireBuild is waitForBuild for responses that can't say "not yet", such as bundles. It
// returns a problem if the cache stays behind.
func (r *request) requireBuild(revision intent.Revision) error {
	if r.waitForBuild(r.Context, revision) {
		return nil
	}
	if err := r.Context.Err(); err != nil {
		return err
	}
	return problem.New(http.StatusGatewayTimeout, "this node has not built the configuration of revision "+revision.String()+" yet: try again, or ask another node")
}
