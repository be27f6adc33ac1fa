package rules

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// A write can revoke access and also do more. Its revoking part doesn't wait for the rest: a rollout applies that part to the
// versions that it holds, so that it reaches all clusters at once, and no abort undoes it. See docs/design/rollouts.md.

// WithRevokingPart returns old with those revocations among changes that can take effect before the rest, and the changed paths.
// The result admits no call that old refuses. A removed client is blocked in it if its absence would.
func WithRevokingPart(old, next *state.State, changes []state.Change, find GainFinder) (*state.State, []intent.Path) {
	tx := begin(old, next.Time())
	tx.findGains = find
	revoked, _ := tx.revokingPart(old, next, changes)
	return revoked.Snapshot(), state.ChangedPaths(revoked.Changes())
}

// revokingPart returns a transaction on old that revokes what it can, and the clients that it revokes.
func (tx *txn) revokingPart(old, next *state.State, changes []state.Change) (*txn, []intent.Path) {
	clients, grantedApps := splitClients(old, next, changes)
	clients = slices.DeleteFunc(clients, func(p intent.Path) bool {
		app := topology.ClientApp(cmp.Or(old.Get(p), next.Get(p)))
		return grantedApps.Has(app) || old.Get(app.Group) == nil || altersRequests(old, next, p.Service())
	})

	// Each pass leaves out some clients, and there are seldom more than two.
	for len(clients) > 0 {
		held, isSafe := tx.revoke(old, next, clients)
		var mustWait func(intent.Path) bool
		if isSafe {
			replaced := tx.findGains.between(held.Snapshot(), next, state.ChangedPaths(slices.Concat(changes, held.Changes())))
			mustWait = func(p intent.Path) bool { return replaced.services.Has(p.Service()) }
		} else {
			mustWait = suspects(old, next, clients)
		}
		if !slices.ContainsFunc(clients, mustWait) {
			return held, clients
		}
		clients = slices.DeleteFunc(clients, mustWait)
	}
	return tx.beginOn(old), nil
}

// revoke returns a transaction on old in which clients may do no more than in next. isSafe is false if that opens a call.
func (tx *txn) revoke(old, next *state.State, clients []intent.Path) (held *txn, isSafe bool) {
	held = tx.beginOn(old)
	r := heldRevocation{before: old, after: next, held: held}
	r.narrowGroups(clients)
	for _, p := range clients {
		r.restrict(p, p)
	}
	held.writeLimits(nil)
	return held, !r.blockRemovedClients(old, clients).IsFound() && len(WithoutRevocations(old, held.next, held.Changes())) == 0
}

// suspects returns a test for the clients whose revocation has most likely opened a call. It holds for at least one of clients.
// A client that loses all of its calls comes last, because it can be blocked instead.
func suspects(old, next *state.State, clients []intent.Path) func(intent.Path) bool {
	keepsCalls := func(p intent.Path) bool { return len(clientVersion{next, p}.rules(v1.Allow)) > 0 }
	losesCallers := func(p intent.Path) bool {
		return keepsCalls(p) && !clientVersion{old, p}.hasOnlyCallersOf(clientVersion{next, p})
	}
	for _, isSuspect := range []func(intent.Path) bool{losesCallers, keepsCalls} {
		if slices.ContainsFunc(clients, isSuspect) {
			return isSuspect
		}
	}
	return func(intent.Path) bool { return true }
}

// splitClients returns the clients that only lose access between old and next, and the apps that may gain some.
func splitClients(old, next *state.State, changes []state.Change) (narrowed []intent.Path, grantedApps sets.Set[state.App]) {
	grantedApps = sets.New[state.App]()
	isEnforced := func(service *intent.Object) bool { return service != nil && intent.RestrictsCallers(service) }
	for _, p := range changedGrants(old, next, changes) {
		was, now := clientVersion{old, p}, clientVersion{next, p}
		switch {
		case p.Kind() == intent.KindExternalService && next.Get(p) != nil && callOf(old, p) != callOf(next, p):
			grantedApps.Insert(state.App{Group: p.Group(), Name: next.Get(p).ExternalServiceSpec().App})
		case p.Kind() != intent.KindClient:
		case !now.allowsNoMoreThan(was):
			grantedApps.Insert(topology.ClientApp(now.object()))
		case !isEnforced(old.Get(p.Service())), !isEnforced(next.Get(p.Service())):
		case was.allowsNoMoreThan(now) && was.covers(now, v1.Deny): // it loses nothing
		case len(now.rules(v1.Allow)) == 0, now.isWithin(was): // otherwise only blocking it would be safe
			narrowed = append(narrowed, p)
		}
	}
	return narrowed, grantedApps
}

// altersRequests reports whether a call can reach a service's pods in another form in next, for which its rules may be written.
func altersRequests(old, next *state.State, service intent.Path) bool {
	alterations := func(st *state.State) (routes []v1.RouteSpec) {
		for o := range st.List(intent.KindRoute, service) {
			route := o.RouteSpec()
			if headers := cmp.Or(route.Headers, &v1.Headers{}).Request; route.Rewrite != nil || headers != nil {
				routes = append(routes, v1.RouteSpec{Match: route.Match, Rewrite: route.Rewrite, Headers: &v1.Headers{Request: headers}})
			}
		}
		return routes
	}
	keepsPorts := intent.IsSameEncoded(old.Get(service).ServiceSpec().AllPorts(), next.Get(service).ServiceSpec().AllPorts())
	return !keepsPorts || !intent.IsSameEncoded(alterations(old), alterations(next))
}

// narrowGroups narrows or removes the group-wide clients from which clients are inherited. It leaves an entry alone if a service
// still needs it, because that service's client must wait, or is about to be declared. The other services then get their own client.
func (r heldRevocation) narrowGroups(clients []intent.Path) {
	isRevoked := sets.New(clients...)
	entries := map[intent.Path]sets.Set[string]{} // by group
	for _, p := range clients {
		if r.before.IsInherited(p) {
			entries[p.Group()] = sets.New(p.Name()).Union(entries[p.Group()])
		}
	}
	for _, path := range slices.Sorted(maps.Keys(entries)) {
		for client := range r.before.List(intent.KindClient, path) {
			p := client.Path
			isEnforced := r.before.IsInherited(p) && intent.RestrictsCallers(r.before.Get(p.Service()))
			if isEnforced && (!isRevoked.Has(p) || r.after.Stored(p) != nil) {
				entries[path].Delete(p.Name())
			}
		}

		group, spec := *r.before.Get(path), *r.before.Get(path).GroupSpec()
		group.Spec, spec.Clients = &spec, nil
		for _, entry := range r.before.Get(path).GroupSpec().Clients {
			switch after := groupClient(r.after.Get(path), entry.Name); {
			case !entries[path].Has(entry.Name), widensGroupClient(&entry, after):
				spec.Clients = append(spec.Clients, entry)
			case after != nil:
				spec.Clients = append(spec.Clients, *after)
			}
		}
		r.held.Put(&group)
	}
}

// copyEarlierEnds gives each client in tx the time that changes give it, if that is earlier. A client whose access is meant to end
// must not keep it because its rollout is slow, or is aborted.
func (tx *txn) copyEarlierEnds(changes []state.Change) (ended []intent.Path) {
	for _, c := range changes {
		if c.Path.Kind() != intent.KindClient || c.New == nil || c.New.ClientSpec().Until == "" || tx.next.Get(c.Path) == nil {
			continue
		}
		held := clientVersion{tx.Snapshot(), c.Path}
		spec := *held.object().ClientSpec()
		if spec.Until = spec.Until.Earlier(c.New.ClientSpec().Until); spec.Until == held.object().ClientSpec().Until {
			continue
		}
		ended = append(ended, c.Path)
		if stored := tx.next.Stored(c.Path); stored != nil {
			tx.applyPut(intent.Op{Path: c.Path, Object: &intent.Object{Metadata: stored.Metadata, Spec: &spec}}, stored)
		} else {
			tx.putClient(held, spec, held.rules(v1.Allow))
		}
	}
	return ended
}
