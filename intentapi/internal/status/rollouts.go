package status

import (
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/controllers/rollout"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// withoutClusters returns a copy of steps that names no clusters.
func withoutClusters(steps []waves.Step) []waves.Step {
	steps = slices.Clone(steps)
	for i := range steps {
		steps[i].Clusters = nil
		steps[i].Required = nil
	}
	return steps
}

// listRollouts returns the rollouts that the caller may read, the newest first.
func listRollouts(r *request) (*rest.Response, error) {
	out := r.outlineReadableRollouts(r.State.Rollouts())
	slices.Reverse(out)
	return &rest.Response{Status: http.StatusOK, Body: response.ListOf(out)}, nil
}

// outlineReadableRollouts returns the rollouts that the caller may read, without their clusters.
func (r *request) outlineReadableRollouts(rollouts []*intent.Object) []response.Rollout {
	var out []response.Rollout
	for _, o := range rollouts {
		if r.CanReadRollout(o) {
			listed := handler.OutlineRollout(o)
			listed.Steps = withoutClusters(listed.Steps)
			out = append(out, *listed)
		}
	}
	return out
}

// findRollout returns the rollout in the request's URL.
func (r *request) findRollout() (*intent.Object, error) {
	p, err := r.Path()
	if err == nil && r.State.Get(p) == nil { // another node may have just started it
		err = r.CatchUp()
	}
	if err != nil {
		return nil, err
	}
	if o := r.State.Get(p); o != nil && r.CanReadRollout(o) {
		return o, nil
	}
	return nil, rest.NotFound(p)
}

// getRollout returns a rollout with the state of its clusters.
func getRollout(r *request) (*rest.Response, error) {
	o, err := r.findRollout()
	if err != nil {
		return nil, err
	}
	return &rest.Response{Status: http.StatusOK, Body: r.observeRollout(o), ETag: o.Metadata.ResourceVersion}, nil
}

// maxRolloutCalls limits [response.Rollout.FailedCalls].
const maxRolloutCalls = 50

// observeRollout is like [handler.DescribeRollout], and adds what the clusters of an active rollout report.
func (r *request) observeRollout(o *intent.Object) *response.Rollout {
	if !state.IsActiveRollout(o) {
		out := handler.DescribeRollout(r.State, o, nil)
		if out.Phase != waves.Superseded {
			lagging := r.Delivery.Lagging(r.Context, r.State, o)
			out.LaggingClusters = len(lagging)
			out.Lagging = topology.NameClusters(r.State, &out.ClusterGroups, lagging)
		}
		return out
	}
	r.Delivery.WaitForBuild(r.Context, o.Revision()) // if this times out, the clusters are reported as Pending
	states := r.Delivery.Rollout(r.Context, r.State, o)
	calls := r.Delivery.RolloutCalls(r.Context, r.State, o, true)
	out := handler.DescribeRollout(r.State, o, rollout.WithFailedCalls(states, calls))
	out.Message = rollout.Explain(r.State, o.RolloutSpec(), states, calls, r.Now())
	for _, c := range calls[:min(len(calls), maxRolloutCalls)] {
		c.Clusters = topology.NameClusters(r.State, &out.ClusterGroups, intent.ClusterPaths(c.Clusters))
		out.FailedCalls = append(out.FailedCalls, c)
	}
	out.Warnings = r.Delivery.Evaluator(r.Context, r.State).RolloutWarnings(o.RolloutSpec())
	return out
}

// controlRollout returns the handler for a rollout action. The action requires the same roles as the rollout's
// change.
func controlRollout(action waves.Action) func(*request) (*rest.Response, error) {
	return func(r *request) (*rest.Response, error) {
		o, err := r.findRollout()
		if err != nil {
			return nil, err
		}
		var ops []intent.Op
		for _, c := range o.RolloutSpec().Changes {
			ops = append(ops, intent.Op{Method: c.Method, Path: c.Path})
		}
		if r.AuthorizeOps(ops) != nil {
			return nil, intent.Errorf(intent.Forbidden, "%s is not allowed to write all the objects that the rollout changes",
				r.Caller.Name)
		}
		command := rules.Command{Kind: rules.ControlRollout, Control: &rules.RolloutControl{Rollout: o.Path, Action: action}}
		if command.Control.IfMatch, _, err = r.ReadConditions(); err != nil {
			return nil, err
		}
		if action == waves.Resume && state.IsActiveRollout(o) {
			for _, c := range r.Delivery.RolloutCalls(r.Context, r.State, o, true) {
				if c.Effect == response.CallPauses {
					command.Control.Accepted = append(command.Control.Accepted, c.ID)
				}
			}
		}
		key, err := r.IdempotencyKey()
		if err != nil {
			return nil, err
		}
		done, err := r.Submit(r.Writes, pipeline.Fixed(command), pipeline.Options{IdempotencyKey: key})
		if err != nil {
			return nil, err
		}
		r.State = r.Store.State()
		resp, err := getRollout(r)
		if err != nil {
			return nil, err
		}
		resp.Body.(*response.Rollout).Warnings = done.Warnings
		return resp, nil
	}
}
