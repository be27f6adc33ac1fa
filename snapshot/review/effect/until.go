package effect

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// endNotes describes the changed times of the clients of the service at p, and names the clusters that can't end the access offline.
func (c *comparison) endNotes(p intent.Path) (out []string) {
	old, next := c.before.State, c.after.State
	if p.Kind() != intent.KindService || (!old.HasEndingClients() && !next.HasEndingClients()) {
		return nil
	}
	for client := range next.ListStored(intent.KindClient, p) {
		was, until := wording.UntilOf(old.Get(client.Path)), wording.UntilOf(client)
		access := fmt.Sprintf("the access of client %s to %s", client.Path.Name(), next.Host(next.Get(p)))
		hasEnded := next.HasDeadline(until)
		switch {
		case until == was:
		case until == "":
			out = append(out, fmt.Sprintf("%s has no end, instead of ending at %s", access, was))
		case hasEnded:
			out = append(out, fmt.Sprintf("%s ends now, because %s has passed", access, until))
		case was == "":
			out = append(out, fmt.Sprintf("%s ends at %s", access, until))
		default:
			out = append(out, fmt.Sprintf("%s ends at %s instead of %s", access, until, was))
		}
		if until == "" || hasEnded {
			continue
		}

		unable := c.unableToEnd(next, client.Path)
		if until == was && len(sorted.Without(unable, c.unableToEnd(old, client.Path))) == 0 {
			continue
		}
		if len(unable) > 0 {
			names := topology.NameClusters(next, &c.groups.Groups, unable)
			out = append(out, fmt.Sprintf("%s doesn't end on %s while offline, for lack of a current agent: `meshwright doctor CLUSTER` has the details",
				access, wording.ListClusters(c.groups.Groups, names)))
		}
	}
	return out
}

// unableToEnd returns the visible clusters on which only an update from the hub ends the access of a client.
func (c *comparison) unableToEnd(st *state.State, client intent.Path) []intent.Path {
	return slices.DeleteFunc(slices.Clone(topology.AdmittingServers(st, st.Get(client))), func(cluster intent.Path) bool {
		return st.EndsAccessOffline(cluster) || !c.after.CanSee(cluster, client.Service())
	})
}
