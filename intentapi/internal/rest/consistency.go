package rest

import (
	"errors"
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
)

// waitForSet sets r.State to this node's current State. With ?consistency=linearizable, it first waits for all
// committed writes, and with ?minRevision=N for that revision.
func (r *Request) waitForSet() error {
	switch v := r.query.Get("consistency"); v {
	case "", "local":
	case "linearizable":
		if err := r.Barrier(); err != nil {
			return err
		}
	default:
		return InvalidParameter("consistency", "must be local or linearizable")
	}
	minRevision, _, err := r.RevisionParameter("minRevision")
	if err != nil {
		return err
	}
	return r.WaitUntil(r.server.Store.Changed, func() bool {
		r.State = r.server.Store.State()
		return r.State.Revision() >= minRevision
	})
}

// Barrier waits until this node has applied all writes that were committed before the call.
func (r *Request) Barrier() error {
	begin := r.server.Now()
	if err := r.server.Store.Barrier(r.Context); err != nil {
		return errors.Join(intent.ErrUnavailable, err) // a failed barrier never changes anything
	}
	r.server.caughtUpAt.Store(&begin)
	return nil
}

// WaitUntil waits until condition is true, and checks it after each change. After RevisionTimeout, it returns a
// problem with status 504.
func (r *Request) WaitUntil(changed func() <-chan struct{}, condition func() bool) error {
	if condition() {
		return nil
	}
	timeout := time.NewTimer(r.server.RevisionTimeout)
	defer timeout.Stop()
	for {
		next := changed()
		if condition() {
			return nil
		}
		select {
		case <-next:
		case <-timeout.C:
			return problem.New(http.StatusGatewayTimeout, "this node is at revision "+r.server.Store.State().Revision().String()+" and did not reach the requested revision in time; try again, or use another node")
		case <-r.Context.Done():
			return r.Context.Err()
		}
	}
}
