package rollout

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/grant"
)

// NeedsGrants reports whether an action would go on with the change of a tenant. Its proposer must then
// call [LostGrant].
func NeedsGrants(r *intent.RolloutSpec, action waves.Action) bool {
	isUnderWay := !r.Progress.Phase.IsFinal() && r.Progress.Phase != waves.RollingBack
	return r.Confined && isUnderWay && (action == waves.Promote || action == waves.Resume)
}

// LostGrant returns why a tenant could no longer make the change of an active rollout, or "".
// The result is meaningless if ctx has ended.
func LostGrant(ctx context.Context, st *state.State, rollout *intent.Object) string {
	staged := st.WithRollout(rollout)
	ops := slices.DeleteFunc(slices.Clone(rollout.RolloutSpec().Ops), func(op intent.Op) bool { return staged.Stored(op.Path) == st.Stored(op.Path) })
	err := grant.CheckIntents(staged, ops)
	if err == nil {
		err = grant.CheckObjects(ctx, diff.OfRollout(st, rollout), ops)
	}
	if err == nil {
		return ""
	}
	return "its author is no longer granted the change: " + document.DescribeError(err)
}

// grantWatch has the projects, as they were when they last granted the change of a rollout.
type grantWatch map[intent.Path]*intent.Object

// lostGrant is [LostGrant], if one of the projects has changed since the last call.
func (g *grantWatch) lostGrant(ctx context.Context, st *state.State, rollout *intent.Object) string {
	isCurrent := *g != nil
	for project, was := range *g {
		isCurrent = isCurrent && st.Get(project) == was
	}
	if isCurrent {
		return ""
	}
	if reason := LostGrant(ctx, st, rollout); reason != "" {
		return reason
	}
	*g = grantWatch{}
	for _, project := range grant.GrantingProjects(rollout.RolloutSpec().Ops) {
		(*g)[project] = st.Get(project)
	}
	return ""
}
