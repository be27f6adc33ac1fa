package agent

import (
	"errors"
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/timeline"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// heldUpdate is the error for an update that waits for an admin.
type heldUpdate struct {
	reason   timeline.HoldError
	hold     *agentpb.Hold
	position timeline.Position
}

// Error names neither the cluster nor a revision, so that the fleet's status groups like clusters.
func (h *heldUpdate) Error() string {
	return fmt.Sprintf("an update is held back, because %s. It would delete %d objects, replace %d and create %d: if that is right, run `meshwright cluster accept` for the cluster",
		h.reason, h.hold.Deleted, h.hold.Replaced, h.hold.Created)
}

// isOutdated reports whether a configuration was refused because the agent has had a later one. It
// then asks another hub.
func isOutdated(err error) bool {
	return errors.Is(err, timeline.ErrBehind) || errors.Is(err, timeline.ErrReplaced)
}

// decide returns nil if the agent applies an update, and sets the position that it has then.
func (c *configuration) decide(next *version) error {
	c.mu.Lock()
	old, have, held := c.current, c.position, c.held
	c.mu.Unlock()
	if old == nil {
		old = &version{snap: c.mirror.Next(nil, c.cluster, 0, nil)}
	}
	hold := describeHold(old.snap, next.snap)
	offered, effect := checkpoint.PositionOf(next.checkpoint), timeline.Changes
	switch {
	case old.signed == nil: // the cluster may have objects that the agent has lost
	case hold.Created+hold.Replaced+hold.Deleted == 0:
		effect = timeline.ChangesNothing
	case next.snap.Len() == 0:
		effect = timeline.Empties
	}
	if held != nil && held.position.Timeline.Replaces(offered.Timeline.ID) {
		return timeline.ErrReplaced
	}
	next.position = have.MoveTo(offered)
	if held != nil && held.position.Timeline.ID == offered.Timeline.ID && held.position.At.Before(have.At) {
		have.At = held.position.At // an acceptance during a hold counts, even if an earlier hub's clock was ahead
	}
	err := timeline.Decide(have, offered, effect)
	if reason, isHold := errors.AsType[timeline.HoldError](err); isHold {
		hold.Timeline = offered.Timeline.ID
		return &heldUpdate{reason: reason, hold: hold, position: offered}
	}
	return err
}

// describeHold counts the differences between two snapshots, and names the first ones. Policies
// come first, because they decide who may call. Creation times are not compared: they differ when
// the same intents are applied to another store.
func describeHold(old, next *snapshot.Snapshot) *agentpb.Hold {
	hold := &agentpb.Hold{}
	add := func(count *uint32, effect agentpb.HeldResource_Effect, o *resource.Resource) {
		if *count++; len(hold.Resources) < intent.MaxFailures {
			hold.Resources = append(hold.Resources, &agentpb.HeldResource{Effect: effect, Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name})
		}
	}
	compare := func(id resource.TypeID) {
		if old.TypeVersion(id) == next.TypeVersion(id) {
			return
		}
		if id == resource.Secret && (old.LacksSecrets() || next.LacksSecrets()) { // the agent knows only their version
			add(&hold.Replaced, agentpb.HeldResource_REPLACED, &resource.Resource{Type: resource.Types[id], Name: "*"})
			return
		}
		was, is := old.Resources(id), next.Resources(id)
		for o := range is.All() {
			if before := was.Get(o.FullName()); before == nil {
				add(&hold.Created, agentpb.HeldResource_CREATED, o)
			} else if before.Version != o.Version {
				add(&hold.Replaced, agentpb.HeldResource_REPLACED, o)
			}
		}
		for o := range was.All() {
			if is.Get(o.FullName()) == nil {
				add(&hold.Deleted, agentpb.HeldResource_DELETED, o)
			}
		}
	}
	compare(resource.AuthorizationPolicy)
	for _, t := range resource.Types {
		if t.ID != resource.AuthorizationPolicy {
			compare(t.ID)
		}
	}
	return hold
}

// hold describes the update that waits for an admin, or returns nil.
func (c *configuration) hold() *agentpb.Hold {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.held == nil {
		return nil
	}
	return c.held.hold
}
