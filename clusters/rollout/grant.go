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

// NeedsGrants reports whether action would advance a tenant's change. If so, the caller must call [LostGrant]
// before proposing the action.
func NeedsGrants(r *intent.RolloutSpec, action waves.Action) bool {
	isUnderWay := !r.Progress.Phase.IsFinal() && r.Progress.Phase != waves.RollingBack
	return r.Confined && isUnderWay && (action == waves.Promote || action == waves.Resume)
}

// LostGrant explains why the tenant is no longer allowed to make an active rollout's change, or returns "". The
// result is meaningless if ctx is done.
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
	return "the rollout's author is no longer allowed to make the change: " + document.DescribeError(err)
}

// grantWatch holds the versions of the projects that last granted a rollout's change.
type grantWatch map[intent.Path]*intent.Object

// lostGrant calls [LostGrant] only if one of the projects has changed since the last call.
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
