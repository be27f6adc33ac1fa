package agent

import (
	"errors"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkAcknowledgments returns an error unless at least one istiod is connected to the agent, and every
// connected istiod has acknowledged snap. The hub itself sees only the agent's acknowledgment.
//
// An istiod does not subscribe to a kind that its release does not support. If readsBack is true, the agent
// reports the objects of that kind individually, so the missing subscription is not an error.
func checkAcknowledgments(status response.XDSStatus, snap *snapshot.Snapshot, readsBack bool) error {
	istiods := status.Connections
	if len(istiods) == 0 {
		return errors.New(intent.NoIstiodConnected)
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
