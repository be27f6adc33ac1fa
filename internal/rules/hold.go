package rules

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// While a rollout is active, there is a stored State and a held State. Each later write is applied to both of them, and
// the rollout then holds whatever still differs. An object that becomes equal in both States is released: all clusters
// receive its stored version. See docs/design/rollouts.md.

// versions contains one version of each object. Nil means that the object does not exist.
type versions map[intent.Path]*intent.Object

func versionsOf(h *intent.Hold) versions {
	out := make(versions, len(h.Versions))
	for _, v := range h.Versions {
		out[v.Path] = v.Object
	}
	return out
}

// CanHold reports whether some clusters can keep the old version of an object while others receive the new version.
// A cluster's existence, identity and quarantine are the same for the whole fleet, because the hub itself acts on them.
func CanHold(c state.Change) bool {
	if c.Path.Kind() != intent.KindCluster {
		return c.Path.Group() != ""
	}
	if c.Old == nil || c.New == nil {
		return false
	}
	was, is := c.Old.ClusterSpec(), c.New.ClusterSpec()
	hasSameIdentity := was.TrustDomain == is.TrustDomain && was.MeshCA == is.MeshCA && c.Old.Metadata.CreatedAt.Equal(c.New.Metadata.CreatedAt)
	return hasSameIdentity && c.Old.IsQuarantined() == c.New.IsQuarantined() && c.Old.IsRetired() == c.New.IsRetired()
}

// newHold returns the hold for the versions that can be held and whose content differs from the stored versions.
// vips contains the addresses that their hosts had.
func newHold(stored *state.State, held versions, vips map[string]v1.VIP) (*intent.Hold, error) {
	maps.DeleteFunc(held, func(p intent.Path, o *intent.Object) bool {
		c := state.Change{Path: p, Old: o, New: stored.Stored(p)}
		return !CanHold(c) || !changesContent(c)
	})
	trial := begin(stored, stored.Time())
	if err := trial.putVersions(held, vips); err != nil {
		return nil, err
	}

	hold := &intent.Hold{VIPs: trial.allocatedVIPs, Keys: trial.Outcome().Writes}
	for _, p := range slices.Sorted(maps.Keys(held)) {
		o := held[p]
		if o != nil && o.Document != nil { // its entries are held separately, and may have been revoked since
			o = &intent.Object{Path: p, Metadata: o.Metadata, Spec: o.Spec}
		}
		hold.Versions = append(hold.Versions, intent.HeldVersion{Path: p, Object: o})
	}
	return hold, nil
}

// changesContent reports whether c changes more than the metadata that only describes an object.
func changesContent(c state.Change) bool {
	if c.Old == c.New || c.Old == nil || c.New == nil {
		return c.Old != c.New
	}
	return !maps.Equal(contentLabels(c.Old), contentLabels(c.New)) || !intent.IsSameEncoded(c.Old.Spec, c.New.Spec)
}

// contentLabels returns the labels of o that can affect the configuration. Only clusters are selected by their labels.
func contentLabels(o *intent.Object) map[string]string {
	if o.Kind() != intent.KindCluster {
		return nil
	}
	return o.Metadata.Labels
}

// putVersions stores versions of objects as they are. Their hosts get the addresses in vips.
func (tx *txn) putVersions(all versions, vips map[string]v1.VIP) error {
	paths := slices.Sorted(maps.Keys(all))
	for _, p := range slices.Backward(paths) {
		if all[p] == nil {
			tx.deleteTree(p)
		}
	}
	for _, p := range paths {
		if all[p] != nil {
			tx.Put(all[p])
		}
	}
	tx.reservedVIPs = vips
	_, err := tx.allocateVIPs()
	return err
}

// deleteTree deletes the object at p, if it exists, and its descendants.
func (tx *txn) deleteTree(p intent.Path) {
	if tx.next.Stored(p) == nil {
		return
	}
	for _, o := range slices.Backward(slices.Collect(tx.next.Children(p))) {
		tx.Delete(o.Path)
	}
	tx.Delete(p)
}

// releaseFromHolds applies the command's changes to the held State of each rollout. If validates is true, it rejects
// a command that is invalid in a held State.
//
// It never ends a rollout because of such a conflict, which would deliver an untested change to all clusters.
func (tx *txn) releaseFromHolds(c Command, validates bool) error {
	changes := slices.DeleteFunc(tx.Changes(), func(c state.Change) bool { return c.Path.Kind() == intent.KindRollout })
	if len(changes)+len(tx.heldDeletions) == 0 {
		return nil
	}
	for _, o := range tx.affectedRollouts(c, changes) {
		hold, err := tx.holdAfter(o, changes, validates)
		if _, isInvalid := errors.AsType[*intent.Error](err); isInvalid && validates {
			return HeldConflict(c, o, "apply this write with --rollout, or wait for the rollout to end")
		} else if err != nil {
			return err
		}

		r, old := *o.RolloutSpec(), o.RolloutSpec().Hold
		r.Hold = hold
		switch {
		case len(hold.Versions) == 0:
			err = tx.moveRollout(o.Path, r, waves.Event{Action: waves.Supersede, By: c.By, Reason: "a later write has replaced its changes"})
		case !intent.IsSameEncoded(hold.Versions, old.Versions):
			err = tx.moveRollout(o.Path, r, waves.Event{Action: waves.Amend, By: c.By, Reason: describeAmendment(old, hold)})
			if validates && len(hold.Versions) >= len(old.Versions) {
				err = cmp.Or(err, checkRolloutSize(&r, tx.next))
			}
		case !intent.IsSameEncoded(hold, old):
			tx.putRollout(o.Path, r)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func describeAmendment(old, hold *intent.Hold) string {
	for _, p := range old.Paths() {
		if _, isHeld := hold.Version(p); !isHeld {
			return fmt.Sprintf("a later write has delivered %s to all clusters", document.Mention(p))
		}
	}
	return "a later write has revoked access on all clusters"
}

// HeldConflict returns the error for a write that conflicts with the versions that rollout o holds. For a tenant of
// another project, the error reveals nothing about the rollout.
func HeldConflict(c Command, o *intent.Object, remedy string) error {
	if c.Confined && !slices.ContainsFunc(intent.ProjectsOf(intent.PathsOf(c.Ops)), o.RolloutSpec().HasProject) {
		return intent.Errorf(intent.Conflict, "this write uses a name that is already taken, or removes an object that is in use: choose another name, try again later, or ask an admin")
	}
	return intent.Errorf(intent.Conflict, "this write depends on a change that rollout %s is still delivering; %s", o.Path.Name(), remedy)
}

// affectedRollouts returns the other active rollouts in whose held States the command's changes may be invalid, or may
// have another effect.
func (tx *txn) affectedRollouts(c Command, changes []state.Change) []*intent.Object {
	paths := state.ChangedPaths(changes)
	for _, o := range tx.heldDeletions {
		paths = append(paths, o.Path)
	}
	nearby := tx.base.RolloutsAt(paths...)
	if c.Kind == Quarantine && !c.Quarantine.IsRelease {
		return nearby // reading other rollouts would let them delay the quarantine
	}
	return slices.DeleteFunc(tx.base.ActiveRollouts(), func(o *intent.Object) bool {
		isControlled := c.Kind == ControlRollout && c.Control.Rollout == o.Path
		return isControlled || !slices.Contains(nearby, o) && !tx.next.MayDependOn(o)
	})
}

// holdAfter returns what rollout o holds after the transaction's changes. If validates is true and the changes are
// invalid in the held State, it returns an [intent.Error].
func (tx *txn) holdAfter(o *intent.Object, changes []state.Change, validates bool) (*intent.Hold, error) {
	old := o.RolloutSpec().Hold
	h := heldWrite{stored: tx, held: begin(tx.base.WithHold(o), tx.at), hold: old}
	h.apply(changes)
	if validates {
		if err := cmp.Or(h.orphanError, h.held.validateChanges(nil)); err != nil {
			return nil, err
		}
	}

	held := versions{}
	for _, p := range slices.Concat(old.Paths(), state.ChangedPaths(changes), state.ChangedPaths(h.held.Changes())) {
		held[p] = h.held.next.Stored(p)
	}
	vips := tx.previousVIPs()
	maps.Copy(vips, old.VIPs)
	return newHold(tx.Snapshot(), held, vips)
}

// A heldWrite applies the changes of a transaction to the held State of one rollout.
type heldWrite struct {
	stored, held *txn
	hold         *intent.Hold
	orphanError  error // set if an object was skipped because the held State lacks its parent
}

func (h *heldWrite) apply(changes []state.Change) {
	changes = slices.SortedFunc(slices.Values(changes), func(a, b state.Change) int { return cmp.Compare(a.Path, b.Path) }) // parents first
	clients := map[intent.Path]bool{}
	for _, c := range changes {
		previous, isHeld := h.hold.Version(c.Path)
		switch kind := c.Path.Kind(); {
		case CanHold(c) && !changesContent(c): // a new description must not release the object
		case clientOf(c.Path) != "":
			clients[clientOf(c.Path)] = true
		case isHeld && kind == intent.KindGroup && isRevoking(h.stored.base, h.stored.next, c):
			if previous != nil {
				h.held.Put(withNarrowedClients(previous, c))
			}
		case isHeld && kind == intent.KindService && isRevoking(h.stored.base, h.stored.next, c): // writeLimits decides
		default:
			h.copy(c.Path, h.stored.next.Stored(c.Path))
			if isHeld && kind == intent.KindService { // its ports and its authorization mode are meant for its new clients
				for _, p := range h.hold.Paths() {
					if p.IsWithin(c.Path) && clientOf(p) != "" {
						h.copyClient(clientOf(p), clientOf(p))
					}
				}
			}
		}
		if c.Path.Kind() == intent.KindGroup && isRevoking(h.stored.base, h.stored.next, c) {
			for client := range h.stored.base.List(intent.KindClient, c.Path) {
				clients[client.Path] = clients[client.Path] || !isNarrower(h.stored.next, client.Path, h.stored.base, client.Path)
			}
		}
	}

	isRevoked := len(h.stored.heldDeletions) > 0
	for _, p := range slices.Sorted(maps.Keys(clients)) {
		switch {
		case !clients[p]:
		case h.stored.next.Get(p.Service()) != nil && isNarrower(h.stored.base, p, h.stored.next, p):
			isRevoked = true
			h.revoke(p, p)
			for _, twin := range h.twinsOf(p) {
				h.revoke(twin, p)
			}
		default:
			h.copyClient(p, p)
		}
	}
	for _, o := range h.stored.heldDeletions {
		h.held.deleteTree(o.Path)
		if o.Kind() == intent.KindClient {
			h.revoke(o.Path, o.Path)
		}
	}
	if isRevoked {
		h.held.writeLimits(nil)
	}
}

// copy replaces the held State's object at p with o, or deletes it if o is nil.
func (h *heldWrite) copy(p intent.Path, o *intent.Object) {
	if o == nil {
		h.held.deleteTree(p)
		return
	}
	if err := h.held.checkParent(p); err != nil {
		h.orphanError = cmp.Or(h.orphanError, err)
		return
	}
	if o.Path != p {
		renamed := *o
		renamed.Path, renamed.Metadata.Name = p, p.Name()
		o = &renamed
	}
	h.held.Put(o)
}

// copyClient replaces the held State's client at to with the stored client at from. A client and its rules are always
// replaced together, because a client without rules may make all calls.
func (h *heldWrite) copyClient(to, from intent.Path) {
	h.copy(to, nil)
	if client := h.stored.next.Stored(from); client != nil {
		h.copy(to, client)
		for rule := range h.stored.next.ListStored(intent.KindAccessPoint, from) {
			h.copy(to+rule.Path[len(from):], rule)
		}
	}
}

// twinsOf returns the other clients through which the held State admits the app that the stored client at p declared:
// the clients that the rollout is deleting or renaming, in p's service or in a service that p's service replaces.
func (h *heldWrite) twinsOf(p intent.Path) (twins []intent.Path) {
	stored, held := h.stored.base, h.held.base
	client, service := stored.Get(p), stored.Get(p.Service())
	if client == nil {
		return nil
	}
	isSameApp := func(o *intent.Object) bool { return o != nil && o.ClientSpec().App == client.ClientSpec().App }

	services := []intent.Path{service.Path}
	for o := range h.hold.Objects {
		if o.Kind() != intent.KindService || o.Path.Project() != p.Project() || stored.Get(o.Path) != nil {
			continue
		}
		isRenamed := held.Get(service.Path) == nil && o.ServiceSpec().App == service.ServiceSpec().App
		if isRenamed || held.PodLabels(o) == stored.PodLabels(service) {
			services = append(services, o.Path)
		}
	}
	for _, other := range services {
		for o := range held.List(intent.KindClient, other) {
			// A deleted service may be unrelated, so its client must not gain any access from p.
			if o.Path != p && isSameApp(o) && !isSameApp(stored.Get(o.Path)) && (other == service.Path || allowsNoMore(held, o.Path, h.stored.next, p)) {
				twins = append(twins, o.Path)
			}
		}
	}
	return twins
}

// revoke ensures that the held State's client at p may make no call that the stored client at revoked may not make.
func (h *heldWrite) revoke(p, revoked intent.Path) {
	stored, held := h.stored.next, h.held.next
	isEffective := func() bool { return isNarrower(stored, revoked, held, p) }
	isDeleted := stored.Get(revoked) == nil && held.Stored(p) != nil
	isUpToRollout := h.hold.HasWithin(p) || stored.Stored(revoked) == nil && held.Stored(p) == nil
	if held.Get(p.Service()) == nil || isUpToRollout && !isDeleted && isEffective() { // don't deliver the access that the rollout adds
		return
	}

	h.copyClient(p, revoked)
	if stored.IsInherited(revoked) && (held.Get(p) == nil || !isEffective()) { // the held group lacks this client, or allows more
		h.copy(p, stored.Get(revoked))
		for rule := range stored.List(intent.KindAccessPoint, revoked) {
			h.copy(p+rule.Path[len(revoked):], rule)
		}
	}
	if isEffective() {
		return
	}

	// The held group still has a group-wide client with this name. A client without access overrides it.
	blocked := &intent.ClientSpec{App: p.Name(), Access: v1.AccessListed, Namespaces: []string{}, CIDRs: []string{}}
	op := intent.PutOp(p, blocked)
	op.Object.Metadata.Description = "Revoked while a rollout held a group-wide client with this name."
	h.held.put(op, nil)
}

// withNarrowedClients returns a held group without the access that the change c to the stored group has revoked.
func withNarrowedClients(held *intent.Object, c state.Change) *intent.Object {
	group, spec := *held, *held.GroupSpec()
	group.Spec, spec.Clients = &spec, nil
	for _, client := range held.GroupSpec().Clients {
		was, is := groupClient(c.Old, client.Name), groupClient(c.New, client.Name)
		switch {
		case intent.IsSameEncoded(was, is), is != nil && isNarrowerGroupClient(is, &client):
			spec.Clients = append(spec.Clients, client)
		case is != nil:
			spec.Clients = append(spec.Clients, *is)
		}
	}
	return &group
}
