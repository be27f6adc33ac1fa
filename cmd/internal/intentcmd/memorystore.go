package intentcmd

import (
	"context"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/state"
)

// memoryStore is a [pipeline.Store] without a log, for one write at a time.
type memoryStore struct{ state *state.State }

func (m *memoryStore) State() *state.State { return m.state }

func (m *memoryStore) Update(_ context.Context, _ state.Priority, decide state.DecideFunc) (result state.Result, err error) {
	outcome, err := decide(m.state)
	if err != nil || outcome == nil {
		return result, err
	}
	m.state, result, err = m.state.Apply(outcome, outcome.At)
	return result, err
}

func (m *memoryStore) exists(_ context.Context, p intent.Path) (bool, error) {
	return m.state.Get(p) != nil, nil
}

// submit sends a transaction through the write pipeline as an admin. The error is a [client.Problem].
func (m *memoryStore) submit(ctx context.Context, t *client.Transaction, dryRun bool) (warnings []string, err error) {
	parsed, err := intentapi.ParseTransaction(t.Body(), m.state)
	if err != nil {
		return nil, t.Problem(problem.From(err))
	}

	writes := pipeline.Pipeline{Store: m, Now: time.Now}
	result, err := writes.Submit(ctx, pipeline.Caller{Identity: access.Unrestricted}, parsed.Operations, pipeline.Options{
		DryRun:   dryRun,
		Children: parsed.Children,
		Consent:  pipeline.Consent{ToAll: true}, // nobody relies on the state after an earlier transaction
		SkipLint: true,                          // the next transaction could make these warnings wrong
	})
	if err != nil {
		return nil, t.Problem(problem.From(parsed.Locate(err)))
	}
	return append(result.Warnings, parsed.Warnings...), nil
}
