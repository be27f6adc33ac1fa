package intentapi

import (
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
)

// commit submits a transaction, with the options in the request's query and headers. With dryRun=true it
// commits nothing, and returns a preview.
func (r *request) commit(operations pipeline.Operations, options pipeline.Options) (done commitResult, err error) {
	if err := r.readOptions(&options); err != nil {
		return done, err
	}
	result, err := r.Submit(r.writes, operations, options)
	if err != nil {
		return done, err
	}
	done.Result = *result
	done.Warnings = append(done.Warnings, retirementWarnings(result.Diff)...)

	if options.DryRun {
		done.preview, err = r.previewWrite(result)
		return done, err
	}
	st := r.Store.State()
	if o := st.Get(result.Rollout); o != nil {
		done.rollout = describeRollout(st, o, nil)
	}
	return done, nil
}

// readOptions adds the options that the request's query and headers contain, except the idempotency key.
func (r *request) readOptions(options *pipeline.Options) (err error) {
	if options.DryRun, err = r.BoolParameter("dryRun"); err != nil {
		return err
	}
	if options.Consent.ToAll, options.Consent.ToObjects, err = parseConfirm(r.Gin.Query("confirm")); err != nil {
		return err
	}
	if options.Lease, err = r.readLease(); err != nil {
		return err
	}
	options.Strategy, err = r.readStrategy()
	return err
}

// impliedConsent is used for requests from EMCO's clients, which can't send the confirm parameter.
var impliedConsent = pipeline.Consent{IsImplied: true}

// commitOperation commits one operation, subject to the request's conditional headers.
func (r *request) commitOperation(op intent.Op) (done commitResult, err error) {
	if op.IfMatch, op.IfNoneMatch, err = r.readConditions(); err != nil {
		return done, err
	}
	options := pipeline.Options{Consent: pipeline.Consent{IsImplied: op.Method == intent.Delete}}
	if options.IdempotencyKey, err = r.IdempotencyKey(); err != nil {
		return done, err
	}
	done, err = r.commit(pipeline.Fixed(pipeline.Transaction(op)), options)
	return done, locateViolations(err, op.Path)
}

// commitResult is the result of a transaction, or of its dry run.
type commitResult struct {
	pipeline.Result
	rollout *response.Rollout // the rollout that the transaction started
	preview *response.Preview // set for a dry run
}

// isComplete reports whether the transaction applies to all clusters, as opposed to being a dry run or starting a rollout.
func (c *commitResult) isComplete() bool { return c.preview == nil && c.rollout == nil }

// pendingResponse returns the response for a dry run or for a started rollout, and nil otherwise.
func (c *commitResult) pendingResponse() *rest.Response {
	switch {
	case c.preview != nil:
		c.preview.Warnings = append(c.preview.Warnings, c.Warnings...)
		c.preview.Running = c.Running
		return &rest.Response{Status: http.StatusOK, Body: c.preview}
	case c.rollout != nil:
		c.rollout.Warnings, c.rollout.Running = c.Warnings, c.Running
		return &rest.Response{Status: http.StatusAccepted, Body: c.rollout, Location: "/v2/rollouts/" + c.rollout.Name, Revision: c.Revision}
	}
	return nil
}
