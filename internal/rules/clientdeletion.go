package rules

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// Deleting a client by name never widens access, and is never refused. If the client's absence would allow more, or if a route
// names the client, it stays in its service's document with `allow: []`, and is called blocked.
// See docs/design/authorization.md#group-clients.

// IsBlockedClient reports whether the object at p is a client that allows nothing, and that a deletion by name leaves in place.
func IsBlockedClient(st *state.State, p intent.Path) bool {
	client := clientVersion{st, p}
	if p.Kind() != intent.KindClient || !client.exists() || len(client.rules(v1.Allow)) > 0 {
		return false
	}
	hasOnlyHarmlessCIDRs := slices.Equal(client.object().ClientSpec().CIDRs, harmlessCIDRs(st, client.object()))
	return hasOnlyHarmlessCIDRs && (st.GroupOffersClient(p) || client.isNeededIn(st))
}

// BlocksClient reports whether c, a change that leads to next, leaves the blocked client that a deletion by name would.
func BlocksClient(next *state.State, c state.Change) bool {
	switch {
	case c.New == nil || !IsBlockedClient(next, c.Path):
		return false
	case next.GroupOffersClient(c.Path) && intent.IsSameEncoded(c.New.Spec, blockedGroupClient(c.Path)):
		return true
	}
	return c.Old != nil && intent.IsSameEncoded(c.New.Spec, new(blockedSpec(next, c.Old)))
}

// harmlessCIDRs returns those of a client's addresses that admit nobody new in st while the client has no ALLOW rule. A sidecar
// refuses such a plaintext client, but an ingress gateway or a NetworkPolicy admits the addresses regardless of rules.
func harmlessCIDRs(st *state.State, client *intent.Object) []string {
	service, spec := st.Get(client.Path.Service()).ServiceSpec(), client.ClientSpec()
	if service.HasSidecar() && spec.Plaintext {
		return spec.CIDRs
	}
	return topology.SharedCIDRs(st, client)
}

// isNeededIn reports whether a route in st names c, or whether c has DENY rules for callers that something else in st may admit.
func (c clientVersion) isNeededIn(st *state.State) bool {
	if !c.exists() {
		return false
	}
	return routeOfClient(st, c.path) != nil || (len(c.rules(v1.Deny)) > 0 && clientVersion{st, c.path}.othersMayAdmit(c))
}

// clientsDeletedByName returns the clients that ops delete, unless ops also replace them, or replace or delete their documents.
func clientsDeletedByName(ops []intent.Op) (clients []intent.Path) {
	isReplaced := map[intent.Path]bool{}
	for _, op := range ops {
		isClient := op.Path.Kind() == intent.KindClient
		isDeletion := op.Method == intent.Delete
		switch {
		case isClient && isDeletion:
			clients = append(clients, op.Path)
		case isClient, isDeletion, op.Object.Document != nil:
			isReplaced[op.Path] = true
		}
	}
	return slices.DeleteFunc(clients, func(p intent.Path) bool {
		return isReplaced[p] || isReplaced[p.Service()] || isReplaced[p.Group()]
	})
}

// blockDeletedClients stores a blocked client in place of each client whose deletion by name would widen access.
func (tx *txn) blockDeletedClients(ops []intent.Op) {
	for _, p := range clientsDeletedByName(ops) {
		deleted := clientVersion{tx.base, p}
		isNeeded := deleted.isNeededIn(tx.next)
		switch {
		case !isNeeded && !tx.next.IsInherited(p):
		case IsBlockedClient(tx.base, p):
			tx.copyClient(p, deleted)
			tx.heldDeletions = append(tx.heldDeletions, deleted.object()) // a rollout may hold a version that allows calls
		case isNeeded:
			tx.putWithoutAllowRules(deleted)
		default:
			tx.applyPut(intent.PutOp(p, blockedGroupClient(p)), nil)
		}
	}
}

// putWithoutAllowRules stores a deleted client again, with its identity and its DENY rules.
func (tx *txn) putWithoutAllowRules(deleted clientVersion) {
	old := deleted.object()
	spec := blockedSpec(tx.next, old)
	tx.applyPut(intent.Op{Path: old.Path, Object: &intent.Object{Metadata: old.Metadata, Spec: &spec}}, nil)
	for rule := range deleted.state.ListStored(intent.KindClientRule, old.Path) {
		if rule.ClientRuleSpec().Action == v1.Deny {
			tx.Put(rule)
		}
	}
}

// blockedSpec returns the spec with which a client that has no ALLOW rule admits nobody new in st.
func blockedSpec(st *state.State, client *intent.Object) intent.ClientSpec {
	spec := *client.ClientSpec()
	spec.Access = v1.AccessListed
	spec.CIDRs = harmlessCIDRs(st, client)
	spec.Plaintext = spec.Plaintext && len(spec.CIDRs) > 0
	spec.Normalize()
	return spec
}

// blockedGroupClient returns the spec of a client at p that only hides the group-wide client with its name.
func blockedGroupClient(p intent.Path) *intent.ClientSpec {
	spec := &intent.ClientSpec{App: p.Name(), Access: v1.AccessListed}
	spec.Normalize()
	return spec
}
