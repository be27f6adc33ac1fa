package rules

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// Access is determined only by the stored objects. Three restrictions are implied by other objects: ALLOW client
// rules restrict their client, clients' CIDRs restrict callers outside the mesh, and a client with the service's own
// identity restricts the calls between its replicas. A transaction that
// removes the last such object writes the restriction explicitly into the client or service, so that revoking
// access never widens it.

// writeLimits makes a restriction explicit wherever ops removed the last object that implied it, and returns
// the paths that it wrote. It skips objects that ops write directly, so that applying the same directory twice
// produces the same objects.
func (tx *txn) writeLimits(ops []intent.Op) (written []intent.Path) {
	write := func(o *intent.Object, spec intent.Spec) {
		if !slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Path == o.Path && !op.IsIncidental }) {
			tx.applyPut(intent.Op{Path: o.Path, Object: &intent.Object{Metadata: o.Metadata, Spec: spec, Document: o.Document}}, o)
			written = append(written, o.Path)
		}
	}
	for _, c := range tx.Changes() {
		if client := tx.clientWithoutLimit(c); client != nil {
			spec := *client.ClientSpec()
			spec.Access = v1.AccessListed
			write(client, &spec)
		}
		for _, service := range tx.servicesWithoutLimit(c) {
			write(service, withAddressLimit(service))
		}
		if c.Path.Kind() == intent.KindClient && opensToPeers(tx.base, tx.next, c.Path) {
			service := tx.next.Get(c.Path.Service())
			spec := *service.ServiceSpec()
			spec.CallsBetweenReplicas = v1.ReplicasDeny
			write(service, &spec)
		}
	}
	return written
}

// opensToPeers reports whether the client at p had its service's own identity in old, and no longer keeps the service's
// pods from making all calls to each other in next.
func opensToPeers(old, next *state.State, p intent.Path) bool {
	client, before, after := old.Get(p), old.Get(p.Service()), next.Get(p.Service())
	if client == nil || after == nil {
		return false
	}
	own := topology.ServerAccount(old, before)
	hasOwnAccount := func(a state.AppAccount) bool { return a.Namespace == own.Namespace && a.Name == own.Name }
	hasOwnIdentity := topology.IsOwnApp(before, client) || slices.ContainsFunc(old.ClientAccounts(client), hasOwnAccount)
	return hasOwnIdentity && !topology.PeerAccessOf(old, before).IsAllowed && topology.PeerAccessOf(next, after).IsAllowed
}

// withAddressLimit returns the spec of a service with outsideCallers. It must not expose the service.
func withAddressLimit(service *intent.Object) *v1.ServiceSpec {
	spec := *service.ServiceSpec()
	spec.OutsideCallers = v1.OutsideCIDRs
	return &spec
}

// clientWithoutLimit returns the client whose last ALLOW rule was removed by c, if the client's access
// field is unset. Otherwise it returns nil.
func (tx *txn) clientWithoutLimit(c state.Change) *intent.Object {
	changesRule := c.Old != nil && c.Path.Kind() == intent.KindClientRule
	if !changesRule || c.Old.ClientRuleSpec().Action != v1.Allow {
		return nil
	}
	client := tx.next.Stored(c.Path.Parent())
	if client == nil || client.ClientSpec().Access != "" || topology.HasAllowClientRule(tx.next, client.Path) {
		return nil
	}
	return client
}

// servicesWithoutLimit returns the intents of an exposed service whose callers outside the mesh were restricted
// to CIDRs before c, a change to a client or service, and are no longer restricted.
func (tx *txn) servicesWithoutLimit(c state.Change) []*intent.Object {
	if c.Old == nil {
		return nil
	}
	if client, ok := c.Old.Spec.(*intent.ClientSpec); c.Path.Kind() != intent.KindService && (!ok || len(client.CIDRs) == 0) {
		return nil
	}
	before, after := tx.base.Get(c.Path.Service()), tx.next.Get(c.Path.Service())
	isExposed := func(o *intent.Object) bool { return o.ServiceSpec().IsExposed() }
	if !topology.ListsAddresses(tx.base, before) || !slices.ContainsFunc(topology.IntentsOfService(tx.base, before), isExposed) {
		return nil
	}
	var heirs []*intent.Object
	if after != nil {
		heirs = append(heirs, after)
	}
	if after == nil || !intent.IsSameService(before, after) { // other intents that expose the same ports inherit the restriction
		for _, other := range topology.IntentsOfService(tx.next, before) {
			if other != before && isExposed(other) && intent.HaveCommonPort(before, other) {
				heirs = append(heirs, other)
			}
		}
	}
	return slices.DeleteFunc(heirs, func(service *intent.Object) bool { return topology.ListsAddresses(tx.next, service) })
}

// limitedBy returns the objects into which ops would write an explicit restriction. An operation that rewrites
// such an object unchanged prevents this, so it has an effect and can't be dropped.
func limitedBy(s *state.State, ops []intent.Op) []intent.Path {
	tx := begin(s, s.Time())
	for _, op := range ops {
		if _, _, err := tx.applyOp(op); err != nil {
			return nil
		}
	}
	return tx.writeLimits(ops)
}
