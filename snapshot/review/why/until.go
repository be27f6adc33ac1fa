package why

import (
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// explainEnd explains the refusal of a client whose time has passed.
func (a *arrival) explainEnd() response.Outcome {
	until := a.client.ClientSpec().Until
	if a.assumed == nil {
		if c := a.evidenceOf(a.pods.Cluster); c.Message == "" && !a.stateAt(c.Revision).HasDeadline(until) {
			a.unconfirmedEnds = append(a.unconfirmedEnds, a.pods.Cluster)
			a.addNote("%s has not confirmed the end. Its agent ends the access by itself, provided that the agent and istiod are running.",
				a.pods.Cluster.ShortClusterName())
		}
	}
	return refused(response.CauseEnded, a.client.Path, a.editFix("To grant the access again, set a later until", a.client.Path),
		"the access of %s has ended, because %s has passed", a.name(a.client.Path), until) // a past time may have been written later
}

// withEnd adds the end of the deciding client's access to an outcome that doesn't refuse the call.
func (a *arrival) withEnd(o response.Outcome) response.Outcome {
	client := a.server.State.Get(clientAbove(o.DecidedBy))
	if o.Verdict != response.VerdictRefused && wording.UntilOf(client) != "" && a.canRead(client.Path) {
		o.Message += "; the client's access ends at " + string(wording.UntilOf(client))
		o.Until = wording.UntilOf(client)
	}
	return o
}

// withUnconfirmedEnd adds to the outcome of an ended access that a serving cluster has not confirmed the end. Lists show only outcomes.
func (t *trace) withUnconfirmedEnd(o response.Outcome) response.Outcome {
	switch {
	case t.result.Cause != response.CauseEnded || len(t.unconfirmedEnds) == 0:
	case t.isList && t.unconfirmedEnds[0] == t.cluster:
		o.Message += "; the calling cluster has not confirmed the end"
	default:
		o.Message += "; " + t.unconfirmedEnds[0].ShortClusterName() + " has not confirmed the end"
	}
	return o
}
