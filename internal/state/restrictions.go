package state

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// restrictionsOf returns the kept restrictions that end when an object is deleted.
func (s *Set) restrictionsOf(p intent.Path) []intent.Path {
	names := []intent.Path{}
	switch p.Kind() {
	case intent.KindInbound:
		names = append(names, accessPointsOf(p), cidrsOf(p), clientsOf(p))
	case intent.KindClient:
		names = append(names, accessPointsOf(p))
	case intent.KindGroup:
		return s.restrictionsBelow(placementOf(p, ""))
	}
	return slices.DeleteFunc(names, func(by intent.Path) bool { return !s.isRestricted(by) })
}

// A Set keeps the restrictions whose objects are all deleted, so that a deletion never
// admits more callers. Each is named by the collection that the objects were in.

// clientsOf names the restriction to the declared clients of an inbound.
func clientsOf(inbound intent.Path) intent.Path { return inbound + "/clients" }

// cidrsOf names the restriction of callers outside the mesh to the CIDRs of an inbound's clients.
func cidrsOf(inbound intent.Path) intent.Path { return inbound + "/cidrs" }

// accessPointsOf names the restriction of a client to its ALLOW access points.
// With the path of an inbound, it names the restriction by the access points of
// all its clients.
func accessPointsOf(p intent.Path) intent.Path { return p + "/access-points" }

// placementOf names the restriction of an app's identity to the clusters on
// which its group places it.
func placementOf(group intent.Path, app string) intent.Path {
	return group + "/placements/" + intent.Path(app)
}

// isRestricted reports whether a restriction is kept after its last object was
// deleted.
//
//go:noinline
func (s *Set) isRestricted(by intent.Path) bool {
	_, ok := open(s.restrictions).Get(by)
	return ok
}

func (tx *txn) addRestriction(by intent.Path) {
	tx.restrictions().Set(by, struct{}{})
	tx.changedRestrictions = append(tx.changedRestrictions, by)
}

func (tx *txn) removeRestriction(by intent.Path) {
	tx.restrictions().Delete(by)
	tx.changedRestrictions = append(tx.changedRestrictions, by)
}

// RestrictsCallers reports whether only declared clients may call the ports of an
// inbound. If several inbounds describe its service, each of them can restrict the callers
// of all, except of those that are open.
func (s *Set) RestrictsCallers(inbound *intent.Object) bool {
	return inbound.Spec.(*intent.InboundSpec).Authorization != intent.AuthorizeOpen && slices.ContainsFunc(s.InboundsOfService(inbound), s.restrictsService)
}

// restrictsService reports whether an inbound restricts the callers of its service.
func (s *Set) restrictsService(inbound *intent.Object) bool {
	kind, by := intent.KindClient, clientsOf(inbound.Path)
	switch inbound.Spec.(*intent.InboundSpec).Authorization {
	case intent.AuthorizeOpen:
		return false
	case intent.AuthorizeClients:
	default:
		kind, by = intent.KindAccessPoint, accessPointsOf(inbound.Path)
	}
	for range s.List(kind, inbound.Path) {
		return true
	}
	return s.isRestricted(by)
}

// RestrictsAddresses reports whether callers outside the mesh must be among the clients of an
// inbound that have CIDRs. Otherwise they may call an exposed port from every address.
func (s *Set) RestrictsAddresses(inbound *intent.Object) bool {
	return s.hasHadCIDRs(inbound.Path) && s.RestrictsCallers(inbound)
}

func (s *Set) hasHadCIDRs(inbound intent.Path) bool {
	return len(s.ClientsWithCIDRs(inbound)) > 0 || s.isRestricted(cidrsOf(inbound))
}

// RestrictsClient reports whether a client is limited to the calls that its ALLOW access
// points name. It matters only if the inbound restricts its callers.
func (s *Set) RestrictsClient(client *intent.Object) bool {
	byClients := s.Get(client.Path.Inbound()).Spec.(*intent.InboundSpec).Authorization == intent.AuthorizeClients
	hasAccessPoint := false
	for ap := range s.List(intent.KindAccessPoint, client.Path) {
		if ap.Spec.(*intent.AccessPointSpec).Action == intent.Allow {
			return true
		}
		hasAccessPoint = true
	}
	return s.isRestricted(accessPointsOf(client.Path)) || !byClients && !hasAccessPoint
}

// HasLostPlacement reports whether a client's app was placed on clusters and is
// on none now. Such a client has no identity: a workload of the same name on
// the service's own cluster is another one.
func (s *Set) HasLostPlacement(client *intent.Object) bool {
	return s.isRestricted(placementOf(intent.ClientGroup(client), client.Spec.(*intent.ClientSpec).App)) && len(s.ClientClusters(client)) == 0
}

// keepRestrictions keeps the restrictions of the old version of an object. The new
// version o is nil if the object is deleted. An object that is deleted itself
// needs no restrictions any more.
func (tx *txn) keepRestrictions(old, o *intent.Object) {
	if old == nil {
		return
	}
	p := old.Path
	switch spec := old.Spec.(type) {
	case *intent.AccessPointSpec:
		if spec.Action == intent.Allow && (o == nil || o.Spec.(*intent.AccessPointSpec).Action != intent.Allow) {
			tx.addRestriction(accessPointsOf(p.Parent()))
		}
		if o == nil {
			tx.addRestriction(accessPointsOf(p.Inbound()))
		}
	case *intent.ClientSpec:
		if len(spec.CIDRs) > 0 && (o == nil || len(o.Spec.(*intent.ClientSpec).CIDRs) == 0) && tx.base.isExposed(p.Inbound()) {
			tx.addRestriction(cidrsOf(p.Inbound()))
		}
		if o == nil {
			tx.removeRestriction(accessPointsOf(p))
			tx.addRestriction(clientsOf(p.Inbound()))
		}
	case *intent.InboundSpec:
		tx.passOnRestriction(old, o)
		if o == nil {
			tx.removeRestriction(accessPointsOf(p))
			tx.removeRestriction(cidrsOf(p))
			tx.removeRestriction(clientsOf(p))
		}
	case *intent.GroupSpec:
		if o == nil {
			for _, by := range tx.next.restrictionsBelow(placementOf(p, "")) {
				tx.removeRestriction(by)
			}
		}
	}
}

// passOnRestriction keeps the callers of a service restricted if an inbound that restricted
// them was deleted, describes another service now, or is open.
func (tx *txn) passOnRestriction(old, o *intent.Object) {
	if !tx.next.restrictsService(old) || o != nil && intent.IsSameService(old, o) && o.Spec.(*intent.InboundSpec).Authorization != intent.AuthorizeOpen {
		return
	}
	for _, other := range tx.next.InboundsOfService(old) {
		if other.Path != old.Path {
			tx.addRestriction(clientsOf(other.Path))
			tx.addRestriction(accessPointsOf(other.Path))
			if other.Spec.(*intent.InboundSpec).ExternalSupport && tx.next.hasHadCIDRs(old.Path) && intent.HaveCommonPort(old, other) {
				tx.addRestriction(cidrsOf(other.Path))
			}
		}
	}
}

// isExposed reports whether an inbound exists, and any inbound of its service has externalSupport.
func (s *Set) isExposed(inbound intent.Path) bool {
	o := s.Get(inbound)
	return o != nil && slices.ContainsFunc(s.InboundsOfService(o), func(in *intent.Object) bool { return in.Spec.(*intent.InboundSpec).ExternalSupport })
}

// restrictionsBelow returns the kept restrictions whose names begin with a
// prefix.
func (s *Set) restrictionsBelow(prefix intent.Path) []intent.Path {
	var out []intent.Path
	open(s.restrictions).Ascend(prefix, func(p intent.Path, _ struct{}) bool {
		if !strings.HasPrefix(string(p), string(prefix)) {
			return false
		}
		out = append(out, p)
		return true
	})
	return out
}

// keepPlacements keeps the restrictions of apps that a change of a group or
// cluster leaves without a cluster.
func (tx *txn) keepPlacements(c Change) {
	if c.Old == nil {
		return
	}
	switch c.Path.Kind() {
	case intent.KindGroup:
		tx.keepPlacementsOf(c.Old)
	case intent.KindCluster:
		if c.New != nil && maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels) {
			return
		}
		for o := range tx.base.SelectingByLabel(c.Old.Metadata.Labels) {
			tx.keepPlacementsOf(o)
		}
	}
}

// keepPlacementsOf is like keepPlacements, but covers only the apps of one group,
// as it was before the change.
func (tx *txn) keepPlacementsOf(old *intent.Object) {
	group, ok := old.Spec.(*intent.GroupSpec)
	if !ok || tx.next.Get(old.Path) == nil {
		return
	}
	for _, p := range group.Placements {
		if len(tx.base.ClustersOfApp(old.Path, p.App)) > 0 && len(tx.next.ClustersOfApp(old.Path, p.App)) == 0 {
			tx.addRestriction(placementOf(old.Path, p.App))
		}
	}
}

// admitsMore is the detail of errors about changes that would admit more
// callers without saying so.
const admitsMore = "it would admit callers that are refused now"

// checkEmptied refuses a change that empties a list if callers would be
// admitted that the list excluded.
func (tx *txn) checkEmptied(old, o *intent.Object) error {
	if old == nil {
		return nil
	}
	placed := *o
	placed.Path = old.Path
	var v field.Violations
	at := v.In("spec")
	switch spec := o.Spec.(type) {
	case *intent.AccessPointSpec:
		was := old.Spec.(*intent.AccessPointSpec)
		const remedy = "can't be emptied, because an empty list means everything: write [\"*\"] for that, or delete the access point"
		if spec.Action == intent.Allow && was.Action == intent.Allow {
			if excludesAny(was.URL) && len(spec.URL) == 0 {
				at.In("url").Add(remedy)
			}
			if excludesAny(was.Access) && len(spec.Access) == 0 {
				at.In("access").Add(remedy)
			}
		}
	case *intent.ClientSpec:
		tx.checkEmptiedClient(at, old, &placed)
	case *intent.InboundSpec:
		was := old.Spec.(*intent.InboundSpec)
		if was.NeedsOutsideToken() && len(spec.JWT) == 0 && spec.ExternalSupport && spec.Authorization != intent.AuthorizeOpen {
			at.In("jwt").Add("can't be emptied while clients outside the mesh need its tokens: remove externalSupport first")
		}
	}
	return conflictError(&v, admitsMore)
}

// excludesAny reports whether a list of paths or methods excludes any of them.
func excludesAny(list []string) bool { return len(list) > 0 && !slices.Contains(list, "*") }

// checkEmptiedClient refuses to empty the namespaces or CIDRs of a client if it
// would then be identified by its group's namespace, and was not before.
func (tx *txn) checkEmptiedClient(v *field.Violations, old, o *intent.Object) {
	was, spec := old.Spec.(*intent.ClientSpec), o.Spec.(*intent.ClientSpec)
	field := "namespaces"
	if len(was.Namespaces) == 0 {
		field = "cidrs"
	}
	emptied := len(was.Namespaces) > 0 || len(was.CIDRs) > 0 && len(spec.CIDRs) == 0
	if len(spec.Namespaces) > 0 || !emptied {
		return
	}
	known := tx.next.identityNamespaces(old)
	for _, ns := range tx.next.identityNamespaces(o) {
		if !slices.Contains(known, ns) {
			v.In(field).Add("can't be emptied, because the client would then be identified by its group's namespace, %s: add that to namespaces if you want it, or delete the client", ns)
		}
	}
}

// identityNamespaces returns the namespaces by which a client is identified. A
// client that is on no cluster and has only CIDRs is identified by those
// instead.
func (s *Set) identityNamespaces(client *intent.Object) []string {
	if s.IsOutsideClient(client) {
		return nil
	}
	return s.ClientNamespaces(client)
}

// checkLostAccounts refuses to remove a service account from a group while a
// client is identified by it. Without one the client would be identified by its
// namespace, which it shares with others.
func (tx *txn) checkLostAccounts(c Change) error {
	if c.Old == nil {
		return nil
	}
	var v field.Violations
	check := func(client *intent.Object, app string) {
		if spec := client.Spec.(*intent.ClientSpec); spec.App == app && spec.ServiceAccount == "" && intent.ClientGroup(client) == c.Path {
			v.In("spec").In("serviceAccounts").In(app).Add("can't be removed while the client %s is identified by it: give the client a serviceAccount first, or delete it", client.Path)
		}
	}
	for _, app := range slices.Sorted(maps.Keys(c.Old.Spec.(*intent.GroupSpec).ServiceAccounts)) {
		if c.New.Spec.(*intent.GroupSpec).ServiceAccounts[app] != "" {
			continue
		}
		for client := range tx.next.List(intent.KindClient, c.Path) {
			check(client, app)
		}
		for p := range tx.next.CrossGroupClients(c.Path) {
			check(tx.next.Get(p), app)
		}
	}
	return conflictError(&v, admitsMore)
}
