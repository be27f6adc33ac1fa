package why

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// Explain reports whether a call succeeds, and why. If q is invalid, it returns an [intent.Error].
func Explain(ctx context.Context, sources QueryContext, q Question) (*response.Explanation, error) {
	in := newCallQuery(sources)
	if q.Cluster == "" {
		return in.explainEverywhere(ctx, q)
	}
	return in.explainOnCluster(ctx, q)
}

// Allows reports whether the intents in st certainly allow a call, assuming that all clusters have them. It
// returns false if q is invalid.
func Allows(st *state.State, q Question) bool {
	in := newCallQuery(QueryContext{
		State: st, CanSee: func(intent.Path, ...intent.Path) bool { return true },
		Confirmed:      func(...intent.Path) map[intent.Path]Confirmation { return nil },
		ExplainUnknown: func(intent.Path, intent.Revision) string { return "the cluster was not asked" },
		Policies: func(_ *intent.Object, clusters ...intent.Path) []*ForeignPolicies { // a kept policy must not excuse a denial
			return slices.Repeat([]*ForeignPolicies{{IsKnown: true}}, len(clusters))
		},
	})
	in.latest = st
	s, err := in.newSubject(&q)
	return err == nil && in.try(s, st).result.Verdict == response.VerdictAllowed
}
