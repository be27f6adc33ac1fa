package rules

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// WithoutRevocations returns the changes from old to next that may do more than remove or narrow declared clients and
// their rules. It compares the documents, so it also covers future clusters. The generated policies have the last word: see [GainFinder].
func WithoutRevocations(old, next *state.State, changes []state.Change) []state.Change {
	isNarrowed := map[intent.Path]bool{} // a client is compared once, together with all of its rules
	return slices.DeleteFunc(slices.Clone(changes), func(c state.Change) bool {
		switch client := clientOf(c.Path); {
		case client != "":
			if _, isKnown := isNarrowed[client]; !isKnown {
				isNarrowed[client] = onlyNarrowsClient(old, next, client)
			}
			return isNarrowed[client]
		case c.Old == nil || c.New == nil:
			return false
		case c.Path.Kind() == intent.KindGroup:
			return onlyNarrowsGroupClients(c)
		}
		return c.Path.Kind() == intent.KindService && onlyKeepsLimits(old, c)
	})
}

// withoutRevocations is like [WithoutRevocations] for the changes that ops have made in groups. If they all look like revocations,
// but open a call, it returns them all.
func (tx *txn) withoutRevocations(ops []intent.Op, changes []state.Change) []state.Change {
	if len(clientsDeletedByName(ops)) == len(ops) {
		return nil // see [txn.blockDeletedClients]
	}
	others := WithoutRevocations(tx.base, tx.next, changes)
	if len(others) == 0 && tx.findGains.between(tx.outsideGroups(), tx.Snapshot(), state.ChangedPaths(changes)).IsFound() {
		return changes
	}
	return others
}

func onlyNarrowsClient(old, next *state.State, client intent.Path) bool {
	before, after := old.Get(client.Service()), next.Get(client.Service())
	if before == nil || after == nil || !intent.RestrictsCallers(after) {
		return false
	}
	exposes := func(in *intent.Object) bool { return in.ServiceSpec().IsExposed() }
	isExposed := slices.ContainsFunc(topology.IntentsOfService(next, after), exposes)
	opensToAllAddresses := isExposed && topology.ListsAddresses(old, before) && !topology.ListsAddresses(next, after)
	return !opensToAllAddresses && !opensToPeers(old, next, client) && clientVersion{next, client}.isWithin(clientVersion{old, client})
}

func onlyNarrowsGroupClients(c state.Change) bool {
	rest := *c.New.GroupSpec()
	rest.Clients = c.Old.GroupSpec().Clients
	return intent.IsSameEncoded(&rest, c.Old.Spec) && !widensGroupClients(c.Old, c.New)
}

// onlyKeepsLimits reports whether a change to a service only states the restrictions that its clients have implied. See
// [txn.writeLimits].
func onlyKeepsLimits(old *state.State, c state.Change) bool {
	before, rest := c.Old.ServiceSpec(), *c.New.ServiceSpec()
	if rest.OutsideCallers == v1.OutsideCIDRs && topology.ListsAddresses(old, c.Old) {
		rest.OutsideCallers = before.OutsideCallers
	}
	if rest.CallsBetweenReplicas == v1.ReplicasDeny && !topology.PeerAccessOf(old, c.Old).IsAllowed {
		rest.CallsBetweenReplicas = before.CallsBetweenReplicas
	}
	return !intent.IsSameEncoded(c.New.Spec, before) && intent.IsSameEncoded(&rest, before)
}

// RevokedAccess returns the clients and the documents of groups that may allow less in next than in old, in path order.
// Unlike [Decision.IsRevocation], it errs on the side of reporting a change.
func RevokedAccess(old, next *state.State, changes []state.Change) (paths []intent.Path) {
	for _, p := range changedGrants(old, next, changes) {
		service := next.Get(p.Service())
		isMoot := p.Kind() == intent.KindClient && (service == nil || !intent.RestrictsCallers(service))
		if p.Group() == "" || isMoot {
			continue
		}
		if mayGrantAccess(next, old, p) && !groupKeepsAccess(old, next, p) {
			paths = append(paths, p)
		}
	}
	return paths
}

// groupKeepsAccess reports whether p is a group that keeps its clients, and whose apps keep their service accounts and their
// current clusters, however its placements select them.
func groupKeepsAccess(old, next *state.State, p intent.Path) bool {
	before, after := old.Get(p), next.Get(p)
	isGroupUpdate := p.Kind() == intent.KindGroup && before != nil && after != nil
	if !isGroupUpdate || widensGroupClients(after, before) {
		return false
	}
	for _, placement := range before.GroupSpec().Placements {
		app := placement.App
		keepsAccount := intent.IsSameEncoded(before.GroupSpec().ServiceAccounts[app], after.GroupSpec().ServiceAccounts[app])
		keepsClusters := sets.New(topology.ClustersOfApp(next, p, app)...).HasAll(topology.ClustersOfApp(old, p, app)...)
		if (!keepsAccount || !keepsClusters) && hasAccess(old, state.App{Group: p, Name: app}) {
			return false
		}
	}
	return true
}

// hasAccess reports whether an app has a service or an external service, or is a client that may make some call.
func hasAccess(st *state.State, app state.App) bool {
	named := slices.AppendSeq(slices.Collect(st.List(intent.KindClient, app.Group)), st.ObjectsAt(st.CrossGroupClients(app.Group)))
	return slices.ContainsFunc(slices.AppendSeq(named, st.Children(app.Group)), func(o *intent.Object) bool {
		switch spec := o.Spec.(type) {
		case *intent.ClientSpec:
			return topology.ClientApp(o) == app && len(clientVersion{st, o.Path}.rules(v1.Allow)) > 0
		case *v1.ServiceSpec:
			return spec.App == app.Name
		case *v1.ExternalServiceSpec:
			return spec.App == app.Name
		}
		return false
	})
}

// RevokedBy returns the [RevokedAccess] of ops, regardless of any rollout. It returns nil if they are invalid.
func RevokedBy(st *state.State, ops []intent.Op) []intent.Path {
	tx := begin(st, st.Time())
	if tx.transact(ops, &Result{}) != nil {
		return nil
	}
	return RevokedAccess(st, tx.next, tx.Changes())
}

// WidensClients reports whether a client of service may make calls in next that it may not make in old. It compares the
// clients and their rules, and not the clusters on which they run.
func WidensClients(old, next *state.State, service intent.Path) bool {
	for client := range next.List(intent.KindClient, service) {
		if !(clientVersion{next, client.Path}).allowsNoMoreThan(clientVersion{old, client.Path}) {
			return true
		}
	}
	return false
}

// onlyGrantsAccess reports whether o is a client or an ALLOW rule.
func onlyGrantsAccess(o *intent.Object) bool {
	isAllowRule := o.Kind() == intent.KindClientRule && o.ClientRuleSpec().Action == v1.Allow
	return o.Kind() == intent.KindClient || isAllowRule
}

// widensGroupClients reports whether a group-wide client of current may make a call that it may not make according to previous.
func widensGroupClients(previous, current *intent.Object) bool {
	return slices.ContainsFunc(current.GroupSpec().Clients, func(client intent.GroupClient) bool {
		return widensGroupClient(groupClient(previous, client.Name), &client)
	})
}

// widensGroupClient compares two versions of a group-wide client, either of which may be nil.
func widensGroupClient(before, after *intent.GroupClient) bool {
	switch {
	case before == nil || after == nil:
		return after != nil
	case len(before.Allow) == 0 || len(after.Allow) == 0: // even "* *" skips the services without HTTP
		return len(before.Allow) > 0
	}
	return !intent.Covers(groupCalls(before.Allow), groupCalls(after.Allow)...)
}

// groupClient returns the group-wide client with the given name, or nil.
func groupClient(group *intent.Object, name string) *intent.GroupClient {
	clients := group.GroupSpec().Clients
	if i := slices.IndexFunc(clients, func(c intent.GroupClient) bool { return c.Name == name }); i >= 0 {
		return &clients[i]
	}
	return nil
}

// groupCalls parses the allow list of a group-wide client.
func groupCalls(allow []string) (sets []intent.CallSet) {
	for _, call := range allow {
		method, path, _ := strings.Cut(call, " ")
		sets = append(sets, intent.CallSet{Methods: []string{method}, Paths: []string{path}})
	}
	return sets
}
