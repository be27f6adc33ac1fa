package agent

import (
	"errors"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkAcknowledgments returns an error unless an istiod is connected to the agent, and every
// connected one has acknowledged a snapshot. The hub sees only the agent's own acknowledgment.
//
// An istiod does not subscribe to a kind that its release lacks. An agent that reads back reports
// the objects of that kind one by one, so the missing subscription is no error there.
func checkAcknowledgments(status response.XDSStatus, snap *snapshot.Snapshot, readsBack bool) error {
	istiods := status.Connections
	if len(istiods) == 0 {
		return errors.New("no istiod is connected to the agent: check that istiod runs, and that the agent is in its meshConfig.configSources")
	}
	for _, c := range istiods {
		for _, t := range resource.XDSTypes {
			wanted := snap.XDSResources(t.ID)
			var state response.TypeStatus
			if i := slices.IndexFunc(c.Types, func(s response.TypeStatus) bool { return s.Type == t.GroupKind() }); i >= 0 {
				state = c.Types[i]
			} else if readsBack || wanted.Len() == 0 {
				continue
			}
			switch {
			case state.Acknowledged != nil && state.Acknowledged.Version == wanted.Version():
			case state.Rejected != nil:
				return fmt.Errorf("the istiod at %s has rejected its %s objects: %s", c.Address, t.Kind, state.Rejected.Message)
			default:
				return fmt.Errorf("the istiod at %s has not acknowledged its %s objects to the agent", c.Address, t.Kind)
			}
		}
	}
	return nil
}
