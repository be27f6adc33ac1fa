package status

import (
	"errors"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// addPendingCalls adds to pending how the cluster's pending changes affect calls from and to the cluster.
// pending may be nil.
func (r *request) addPendingCalls(cluster intent.Path, pending *response.PendingChanges) error {
	if pending == nil || len(pending.Intents) == 0 {
		return nil
	}
	isPending := func(p intent.Path) bool {
		_, found := slices.BinarySearch(pending.Intents, p)
		return found
	}
	confirmed, undone := r.State.AsOf(pending.AcknowledgedRevision)
	from, to := confirmed.ForCluster(cluster), r.State.ForCluster(cluster)
	changes := from.ChangesTo(to, append(state.ChangedPaths(undone), from.HeldPathsApart(to)...))

	// Changes that only other clusters enforce are not pending here.
	changes = slices.DeleteFunc(changes, func(c state.Change) bool { return c.Path.Service() != "" && !isPending(c.Path.Service()) })
	// An IstioResource can affect the calls of any service.
	hasResource := slices.ContainsFunc(pending.Intents, func(p intent.Path) bool { return p.Kind() == intent.KindIstioResource })
	includes := func(caller intent.Path, intents ...intent.Path) bool {
		if len(intents) == 0 {
			return caller == cluster
		}
		service := intents[0]
		if !isPending(service) && !hasResource {
			return false
		}
		if caller == cluster {
			return r.CanSee(cluster, intents...)
		}
		if !r.CanSee("", intents...) {
			return false
		}
		return serves(from, service, cluster, caller) || serves(to, service, cluster, caller)
	}

	var preview response.Preview
	err := effect.AddEffects(r.Context, &preview, diff.New(from, to, changes), includes)
	if errors.Is(err, traffic.ErrTooLarge) {
		pending.HasTooManyCalls = true
		return nil
	}
	pending.Calls = preview.Traffic
	pending.ClusterGroups = preview.ClusterGroups
	return err
}

// serves reports whether calls from the cluster caller can reach a service on the cluster server.
func serves(st *state.State, service, server, caller intent.Path) bool {
	if service.Kind() != intent.KindService || st.Get(service) == nil || st.Get(caller) == nil {
		return false
	}
	_, found := slices.BinarySearch(topology.VisibilityOf(st, st.Get(service)).ServersFor(caller), server)
	return found
}
