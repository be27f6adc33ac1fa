package intentapi

import (
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
)

// requireBuild waits until the snapshot cache has reached a revision, for responses that can't say
// "not yet", such as bundles. It returns a problem if the cache stays behind.
func (r *request) requireBuild(revision intent.Revision) error {
	if r.Delivery.WaitForBuild(r.Context, revision) {
		return nil
	}
	if err := r.Context.Err(); err != nil {
		return err
	}
	return problem.New(http.StatusGatewayTimeout, "this node has not built the configuration of revision "+revision.String()+" yet: try again, or ask another node")
}
