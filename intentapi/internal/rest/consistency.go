package rest

import (
	"errors"
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
)

// waitForSet chooses the State that the request is answered from: this node's
// current one. With ?consistency=linearizable it first waits for everything that is
// committed, and with ?minRevision=N for that revision.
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

// Barrier waits until this node has everything that was committed before the call.
func (r *Request) Barrier() error {
	begin := r.server.Now()
	if err := r.server.Store.Barrier(r.Context); err != nil {
		return errors.Join(intent.ErrUnavailable, err) // a barrier changes nothing, whatever went wrong
	}
	r.server.caughtUpAt.Store(&begin)
	return nil
}

// WaitUntil waits until a condition is true, and checks it at each change. After
// RevisionTimeout it returns a problem of status 504. It ends the turn if it has to wait.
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
			return problem.New(http.StatusGatewayTimeout, "this node is at revision "+r.server.Store.State().Revision().String()+" and did not reach the requested one in time: try again, or ask another node")
		case <-r.Context.Done():
			return r.Context.Err()
		}
	}
}
