package rules

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// Deleting a client by name never widens access, and is never refused. If the client's absence would allow more, or if a route
// names the client, it stays in its service's document with `allow: []`, and is called blocked.
// See docs/design/authorization.md#group-clients.

// maxDeletionChecks limits the comparisons that find the needed clients among those that one transaction deletes. The clients that
// remain unchecked stay blocked.
const maxDeletionChecks = 64

// IsBlockedClient reports whether the object at p is a client that allows nothing, and that a deletion by name leaves in place.
func IsBlockedClient(st *state.State, p intent.Path, find GainFinder) bool {
	client := clientVersion{st, p}
	if p.Kind() != intent.KindClient || !client.exists() || len(client.rules(v1.Allow)) > 0 {
		return false
	}
	hasOnlyHarmlessCIDRs := slices.Equal(client.object().ClientSpec().CIDRs, harmlessCIDRs(st, client.object()))
	return hasOnlyHarmlessCIDRs && (st.GroupOffersClient(p) || client.isNeededIn(st) || find.needsClients(st.WithoutCaches(), p))
}

// needsClients reports whether st may admit more without clients.
func (find GainFinder) needsClients(st *state.State, clients ...intent.Path) bool {
	tx := begin(st, st.Time())
	tx.findGains = find
	for _, p := range clients {
		tx.deleteTree(p)
	}
	tx.writeLimits(nil)
	return tx.gainsSince(st).IsPossible()
}

// harmlessCIDRs returns those of a client's addresses that admit nobody in st while the client has no ALLOW rule. That is all of
// them, unless the service is open and has no proxy: its NetworkPolicy then ignores the rules.
func harmlessCIDRs(st *state.State, client *intent.Object) []string {
	if service := st.Get(client.Path.Service()); service.ServiceSpec().HasSidecar() || intent.RestrictsCallers(service) {
		return client.ClientSpec().CIDRs
	}
	return nil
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
	var removed []intent.Path
	for _, p := range clientsDeletedByName(ops) {
		switch deleted := (clientVersion{tx.base, p}); {
		case deleted.isNeededIn(tx.next), tx.next.IsInherited(p) && tx.base.Stored(p) != nil:
			tx.keepBlocked(deleted)
		case tx.next.IsInherited(p):
			tx.applyPut(intent.PutOp(p, blockedGroupClient(p)), nil)
		case deleted.exists() && tx.next.Get(p.Service()) != nil:
			removed = append(removed, p)
		}
	}
	if len(removed) == 0 {
		return
	}

	blocked := tx.beginOn(tx.Snapshot())
	for _, p := range removed {
		blocked.putWithoutAllowRules(clientVersion{tx.base, p})
	}
	pending := [][]intent.Path{removed}
	for checks := 0; len(pending) > 0; checks++ { // a bisection
		clients := pending[0]
		pending = pending[1:]
		switch isChecked := checks < maxDeletionChecks; {
		case isChecked && !tx.findGains.needsClients(blocked.Snapshot(), clients...):
			for _, p := range clients {
				blocked.deleteTree(p)
			}
		case isChecked && len(clients) > 1:
			pending = append(pending, clients[:len(clients)/2], clients[len(clients)/2:])
		default:
			for _, p := range clients {
				tx.keepBlocked(clientVersion{tx.base, p})
			}
		}
	}
}

// keepBlocked stores a deleted client again, without its access.
func (tx *txn) keepBlocked(deleted clientVersion) {
	if !IsBlockedClient(tx.base, deleted.path, tx.findGains) {
		tx.putWithoutAllowRules(deleted)
		return
	}
	tx.copyClient(deleted.path, deleted)
	tx.heldDeletions = append(tx.heldDeletions, deleted.object()) // a rollout may hold a version that allows calls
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
