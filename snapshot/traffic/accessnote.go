package traffic

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// accessNotes describes changes to the access that services grant implicitly, beyond the declared calls.
func (c *comparison) accessNotes() (out []string) {
	old, next := c.before.state, c.after.state
	for _, path := range c.units {
		was, is := enforcedService(old, path), enforcedService(next, path)
		if is == nil || !c.after.canSee("", path) {
			continue
		}
		out = append(out, c.peerNotes(was, is)...)
	}
	return slices.Compact(out)
}

// enforcedService returns the service at a path if it runs on some cluster and restricts its callers, or else nil.
func enforcedService(st *state.State, p intent.Path) *intent.Object {
	o := st.Get(p)
	if o == nil || o.Kind() != intent.KindService {
		return nil
	}
	if !intent.RestrictsCallers(o) || len(st.ServerClusters(o)) == 0 {
		return nil
	}
	return o
}

// peerNotes says that a service starts or stops admitting its own pods. When enforcement begins, was is nil,
// and the write has a warning instead.
func (c *comparison) peerNotes(was, is *intent.Object) []string {
	access := plan.PeerAccessOf(c.after.state, is)
	if was == nil || plan.PeerAccessOf(c.before.state, was).IsAllowed == access.IsAllowed {
		return nil
	}
	subject := "the pods of " + c.after.state.Host(is)
	switch {
	case access.IsAllowed:
		return []string{subject + " can now call each other as peers, on all ports"}
	case access.Obstacle != "":
		return []string{subject + " can no longer call each other as peers, because " + access.Obstacle}
	}
	return []string{subject + " can no longer call each other as peers"}
}
