package traffic

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// explainEnd explains the refusal of a client whose time has passed.
func (a *arrival) explainEnd() response.Outcome {
	until := a.client.ClientSpec().Until
	if a.assumed == nil {
		if c := a.evidenceOf(a.pods.cluster); c.Message == "" && !a.stateAt(c.Revision).HasDeadline(until) {
			a.addNote("%s has not confirmed the end. Its agent ends the access by itself, provided that the agent and istiod are running.",
				a.pods.cluster.ShortClusterName())
		}
	}
	return refused(response.CauseEnded, a.client.Path, a.editFix("To grant the access again, set a later until", a.client.Path),
		"the access of %s has ended, because %s has passed", a.name(a.client.Path), until) // a past time may have been written later
}

// withEnd adds the end of the deciding client's access to an outcome that doesn't refuse the call.
func (a *arrival) withEnd(o response.Outcome) response.Outcome {
	client := a.server.state.Get(clientAbove(o.DecidedBy))
	if o.Verdict != response.VerdictRefused && untilOf(client) != "" && a.canRead(client.Path) {
		o.Message += "; the client's access ends at " + string(untilOf(client))
	}
	return o
}

// untilOf returns the time of client, which may be nil.
func untilOf(client *intent.Object) intent.Until {
	if client == nil {
		return ""
	}
	return client.ClientSpec().Until
}

// endNotes describes the changed times of the clients of the service at p, and names the clusters that can't end the access offline.
func (c *comparison) endNotes(p intent.Path) (out []string) {
	old, next := c.before.state, c.after.state
	if p.Kind() != intent.KindService || (!old.HasEndingClients() && !next.HasEndingClients()) {
		return nil
	}
	for client := range next.ListStored(intent.KindClient, p) {
		was, until := untilOf(old.Get(client.Path)), untilOf(client)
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

		unable := c.unableToEnd(next, p)
		if until == was && len(withoutClusters(unable, c.unableToEnd(old, p))) == 0 {
			continue
		}
		if len(unable) > 0 {
			names := topology.NameClusters(next, &c.groups.groups, unable)
			out = append(out, fmt.Sprintf("%s doesn't end on %s while offline, for lack of a current agent: `meshwright doctor CLUSTER` has the details",
				access, listClusters(c.groups.groups, names)))
		}
	}
	return out
}

// unableToEnd returns the visible clusters of the service at p on which only an update from the hub ends a client's access.
func (c *comparison) unableToEnd(st *state.State, p intent.Path) []intent.Path {
	return slices.DeleteFunc(slices.Clone(topology.ServerClusters(st, st.Get(p))), func(cluster intent.Path) bool {
		return st.EndsAccessOffline(cluster) || !c.after.canSee(cluster, p)
	})
}
