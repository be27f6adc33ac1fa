package rules

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// Access follows from the stored objects alone. Two limits are implied by other objects: ALLOW
// access points limit their client, and the CIDRs of clients limit the callers outside the mesh. A
// transaction that removes the last such object writes the limit into the client or the service, so
// that a revocation admits nobody.

// writeLimits writes the limits that the operations have left without an implying object, and
// returns the paths that it wrote. It leaves alone the objects that the operations write themselves:
// a folder that is applied twice must give the same objects both times.
func (tx *txn) writeLimits(ops []intent.Op) (written []intent.Path) {
	write := func(o *intent.Object, spec intent.Spec) {
		if !slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Path == o.Path }) {
			tx.put(intent.Op{Path: o.Path, Object: &intent.Object{Metadata: o.Metadata, Spec: spec}}, o)
			written = append(written, o.Path)
		}
	}
	for _, c := range tx.Changes() {
		if client := tx.clientWithoutLimit(c); client != nil {
			spec := *client.ClientSpec()
			spec.Access = intent.AccessListed
			write(client, &spec)
		}
		for _, service := range tx.servicesWithoutLimit(c) {
			spec, external := *service.ServiceSpec(), intent.External{}
			if spec.External != nil {
				external = *spec.External
			}
			external.ClientsOnly, spec.External = true, &external
			write(service, &spec)
		}
	}
	return written
}

// clientWithoutLimit returns the client whose last ALLOW access point a change has removed, if the
// client does not state its access. Otherwise it returns nil.
func (tx *txn) clientWithoutLimit(c state.Change) *intent.Object {
	if c.Old == nil || c.Path.Kind() != intent.KindAccessPoint || c.Old.AccessPointSpec().Action != intent.Allow {
		return nil
	}
	client := tx.next.Stored(c.Path.Parent())
	if client == nil || client.ClientSpec().Access != "" || tx.next.HasAllowAccessPoint(client.Path) {
		return nil
	}
	return client
}

// servicesWithoutLimit returns the service intents of an exposed service whose callers outside the mesh were
// limited to CIDRs before a change of a client or a service intent, and no longer are.
func (tx *txn) servicesWithoutLimit(c state.Change) []*intent.Object {
	if c.Old == nil {
		return nil
	}
	if client, ok := c.Old.Spec.(*intent.ClientSpec); c.Path.Kind() != intent.KindService && (!ok || len(client.CIDRs) == 0) {
		return nil
	}
	was, is := tx.base.Get(c.Path.Service()), tx.next.Get(c.Path.Service())
	isExposed := func(o *intent.Object) bool { return o.ServiceSpec().ExternalSupport }
	if !tx.base.ListsAddresses(was) || !slices.ContainsFunc(tx.base.IntentsOfService(was), isExposed) {
		return nil
	}
	var heirs []*intent.Object
	if is != nil {
		heirs = append(heirs, is)
	}
	if is == nil || !intent.IsSameService(was, is) { // the services that expose its ports take over
		for _, other := range tx.next.IntentsOfService(was) {
			if other != was && isExposed(other) && intent.HaveCommonPort(was, other) {
				heirs = append(heirs, other)
			}
		}
	}
	return slices.DeleteFunc(heirs, tx.next.ListsAddresses)
}

// limitedBy returns the objects into which some operations would write a limit. An operation that
// writes such an object as it is stored therefore has an effect, and can't be left out.
func limitedBy(s *state.State, ops []intent.Op) []intent.Path {
	tx := begin(s, s.Time())
	for _, op := range ops {
		if _, _, err := tx.applyOp(op); err != nil {
			return nil
		}
	}
	return tx.writeLimits(ops)
}
