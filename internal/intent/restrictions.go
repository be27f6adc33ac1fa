package intent

import (
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/api/intent/field"
)

// The values of InboundSpec.Authorization. A deletion never lets in more
// callers than before, whatever the value: what restricted the callers still
// does so after its last object is deleted.
const (
	AuthorizeClients      = "clients"       // once a client is declared, only declared clients may call, each within its access points if it has any
	AuthorizeAccessPoints = "access-points" // once an access point is declared, only declared clients may call, each within its access points
	AuthorizeOpen         = "open"          // everybody may call
)

// restrictionTree holds the restrictions whose objects are all deleted. Each is
// named by the collection that the objects were in.
type restrictionTree = btree.Map[Path, struct{}]

// clientsOf names the restriction to the declared clients of an inbound.
func clientsOf(inbound Path) Path { return inbound + "/clients" }

// accessPointsOf names the restriction of a client to its ALLOW access points.
// With the path of an inbound, it names the restriction by the access points of
// all its clients.
func accessPointsOf(p Path) Path { return p + "/access-points" }

// placementOf names the restriction of an app's identity to the clusters on
// which its group places it.
func placementOf(group Path, app string) Path { return group + "/placements/" + Path(app) }

// isRestricted reports whether a restriction is kept after its last object was
// deleted.
func (s *Set) isRestricted(by Path) bool {
	_, ok := s.restrictions.Get(by)
	return ok
}

func (tx *txn) addRestriction(by Path) {
	tx.restrictions().Set(by, struct{}{})
	tx.changedRestrictions = append(tx.changedRestrictions, by)
}

func (tx *txn) removeRestriction(by Path) {
	tx.restrictions().Delete(by)
	tx.changedRestrictions = append(tx.changedRestrictions, by)
}

// RestrictsCallers reports whether only declared clients may call the ports of an
// inbound. If several inbounds describe its service, each of them can restrict the callers
// of all, except of those that are open.
func (s *Set) RestrictsCallers(inbound *Object) bool {
	return inbound.Spec.(*InboundSpec).Authorization != AuthorizeOpen && slices.ContainsFunc(s.InboundsOfService(inbound), s.restrictsService)
}

// restrictsService reports whether an inbound restricts the callers of its service.
func (s *Set) restrictsService(inbound *Object) bool {
	kind, by := KindClient, clientsOf(inbound.Path)
	switch inbound.Spec.(*InboundSpec).Authorization {
	case AuthorizeOpen:
		return false
	case AuthorizeClients:
		if s.format < 3 { // see migrateAuthorization
			return true
		}
	default:
		kind, by = KindAccessPoint, accessPointsOf(inbound.Path)
	}
	for range s.List(kind, inbound.Path) {
		return true
	}
	return s.isRestricted(by)
}

// RestrictsClient reports whether a client may call only what its ALLOW access
// points name. It matters only if the inbound restricts its callers.
func (s *Set) RestrictsClient(client *Object) bool {
	byClients := s.Get(client.Path.Inbound()).Spec.(*InboundSpec).Authorization == AuthorizeClients
	if byClients && s.format < 3 {
		return false
	}
	hasAccessPoint := false
	for ap := range s.List(KindAccessPoint, client.Path) {
		if ap.Spec.(*AccessPointSpec).Action == Allow {
			return true
		}
		hasAccessPoint = true
	}
	return s.isRestricted(accessPointsOf(client.Path)) || !byClients && !hasAccessPoint
}

// HasLostPlacement reports whether a client's app was placed on clusters and is
// on none now. Such a client has no identity: a workload of the same name on
// the service's own cluster is another one.
func (s *Set) HasLostPlacement(client *Object) bool {
	return s.isRestricted(placementOf(ClientGroup(client), client.Spec.(*ClientSpec).App)) && len(s.ClientClusters(client)) == 0
}

// keepRestrictions keeps what the old version of an object restricted. The new
// version o is nil if the object is deleted. An object that is deleted itself
// needs no restrictions any more.
func (tx *txn) keepRestrictions(old, o *Object) {
	if tx.next.format < 3 || old == nil {
		return
	}
	p := old.Path
	switch spec := old.Spec.(type) {
	case *AccessPointSpec:
		if spec.Action == Allow && (o == nil || o.Spec.(*AccessPointSpec).Action != Allow) {
			tx.addRestriction(accessPointsOf(p.Parent()))
		}
		if o == nil {
			tx.addRestriction(accessPointsOf(p.Inbound()))
		}
	case *ClientSpec:
		if o == nil {
			tx.removeRestriction(accessPointsOf(p))
			tx.addRestriction(clientsOf(p.Inbound()))
		}
	case *InboundSpec:
		tx.passOnRestriction(old, o)
		if o == nil {
			tx.removeRestriction(accessPointsOf(p))
			tx.removeRestriction(clientsOf(p))
		}
	case *GroupSpec:
		if o == nil {
			for _, by := range tx.next.restrictionsBelow(placementOf(p, "")) {
				tx.removeRestriction(by)
			}
		}
	}
}

// passOnRestriction keeps the callers of a service restricted if an inbound that restricted
// them was deleted, describes another service now, or is open.
func (tx *txn) passOnRestriction(old, o *Object) {
	if !tx.next.restrictsService(old) || o != nil && describeOneService(old, o) && o.Spec.(*InboundSpec).Authorization != AuthorizeOpen {
		return
	}
	for _, other := range tx.next.InboundsOfService(old) {
		if other.Path != old.Path {
			tx.addRestriction(clientsOf(other.Path))
			tx.addRestriction(accessPointsOf(other.Path))
		}
	}
}

// sideEffects returns what the command changed besides objects, or nil.
func (tx *txn) sideEffects() *SideEffects {
	if tx.next.format < 4 || len(tx.releasedVIPs)+len(tx.changedRestrictions) == 0 {
		return nil
	}
	e := SideEffects{ReleasedVIPs: tx.releasedVIPs}
	for _, p := range slices.Compact(slices.Sorted(slices.Values(tx.changedRestrictions))) {
		switch was, is := tx.base.isRestricted(p), tx.next.isRestricted(p); {
		case is && !was:
			e.AddedRestrictions = append(e.AddedRestrictions, p)
		case was && !is:
			e.RemovedRestrictions = append(e.RemovedRestrictions, p)
		}
	}
	if len(e.ReleasedVIPs)+len(e.AddedRestrictions)+len(e.RemovedRestrictions) == 0 {
		return nil
	}
	return &e
}

// restrictionsBelow returns the kept restrictions whose names begin with a
// prefix.
func (s *Set) restrictionsBelow(prefix Path) []Path {
	var out []Path
	s.restrictions.Ascend(prefix, func(p Path, _ struct{}) bool {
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
	if tx.next.format < 3 || c.Old == nil {
		return
	}
	switch c.Path.Kind() {
	case KindGroup:
		tx.keepPlacementsOf(c.Old)
	case KindCluster:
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
func (tx *txn) keepPlacementsOf(old *Object) {
	group, ok := old.Spec.(*GroupSpec)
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
func (tx *txn) checkEmptied(old, o *Object) error {
	if tx.next.format < 3 || old == nil {
		return nil
	}
	placed := *o
	placed.Path = old.Path
	var v field.Violations
	at := v.In("spec")
	switch spec := o.Spec.(type) {
	case *AccessPointSpec:
		was := old.Spec.(*AccessPointSpec)
		const remedy = "can't be emptied, because an empty list means everything: write [\"*\"] for that, or delete the access point"
		if spec.Action == Allow && was.Action == Allow {
			if excludesAny(was.URL) && len(spec.URL) == 0 {
				at.In("url").Add(remedy)
			}
			if excludesAny(was.Access) && len(spec.Access) == 0 {
				at.In("access").Add(remedy)
			}
		}
	case *ClientSpec:
		tx.checkEmptiedClient(at, old, &placed)
	case *InboundSpec:
		was := old.Spec.(*InboundSpec)
		if len(was.JWT) > 0 && len(spec.JWT) == 0 && was.ExternalSupport && spec.ExternalSupport && spec.Authorization != AuthorizeOpen && tx.next.RestrictsCallers(old) {
			at.In("jwt").Add("can't be emptied while clients outside the mesh need its tokens: remove externalSupport first")
		}
	}
	return conflictError(&v, admitsMore)
}

// excludesAny reports whether a list of paths or methods excludes any of them.
func excludesAny(list []string) bool { return len(list) > 0 && !slices.Contains(list, "*") }

// checkEmptiedClient refuses to empty the namespaces or CIDRs of a client if it
// would then be identified by its group's namespace, and was not before.
func (tx *txn) checkEmptiedClient(v *field.Violations, old, o *Object) {
	was, spec := old.Spec.(*ClientSpec), o.Spec.(*ClientSpec)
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
func (s *Set) identityNamespaces(client *Object) []string {
	spec := client.Spec.(*ClientSpec)
	if len(spec.Namespaces) == 0 && len(spec.CIDRs) > 0 && len(s.ClientClusters(client)) == 0 {
		return nil
	}
	return s.ClientNamespaces(client)
}

// checkLostAccounts refuses to remove a service account from a group while a
// client is identified by it. Without one the client would be identified by its
// namespace, which it shares with others.
func (tx *txn) checkLostAccounts(c Change) error {
	if tx.next.format < 3 || c.Old == nil {
		return nil
	}
	var v field.Violations
	check := func(client *Object, app string) {
		if spec := client.Spec.(*ClientSpec); spec.App == app && spec.ServiceAccount == "" && ClientGroup(client) == c.Path {
			v.In("spec").In("serviceAccounts").In(app).Add("can't be removed while the client %s is identified by it: give the client a serviceAccount first, or delete it", client.Path)
		}
	}
	for _, app := range sortedKeys(c.Old.Spec.(*GroupSpec).ServiceAccounts) {
		if c.New.Spec.(*GroupSpec).ServiceAccounts[app] != "" {
			continue
		}
		for client := range tx.next.List(KindClient, c.Path) {
			check(client, app)
		}
		for p := range tx.next.CrossGroupClients(c.Path) {
			check(tx.next.Get(p), app)
		}
	}
	return conflictError(&v, admitsMore)
}

// defaultAuthorization fills in the authorization of an inbound. Below format 3
// the default is the old one, because members of an older release know no
// other.
func (tx *txn) defaultAuthorization(o *Object) {
	in, ok := o.Spec.(*InboundSpec)
	if !ok || in.Authorization != "" {
		return
	}
	filled := *in
	filled.Authorization = AuthorizeClients
	if tx.next.format < 3 {
		filled.Authorization = AuthorizeAccessPoints
	}
	o.Spec = &filled
}

// migrateAuthorization rewrites inbounds of earlier formats so that they keep
// their meaning. There, the value clients excluded everybody else from the
// beginning, and a client could call everything that no DENY access point
// named, whatever its ALLOW access points said.
func (tx *txn) migrateAuthorization() {
	everything := &AccessPointSpec{Action: Allow, URL: []string{"*"}, Access: []string{"*"}}
	for in := range tx.base.List(KindInbound, "") {
		if in.Spec.(*InboundSpec).Authorization != AuthorizeClients {
			continue
		}
		tx.addRestriction(clientsOf(in.Path))
		for ap := range tx.base.List(KindAccessPoint, in.Path) {
			if ap.Spec.(*AccessPointSpec).Action == Allow {
				tx.put(Op{Path: ap.Path, Object: &Object{Metadata: ap.Metadata, Spec: everything}}, ap)
			}
		}
	}
}

// omitsAuthorization reports whether an operation relies on the default of
// an inbound's authorization.
func (c *Command) omitsAuthorization() bool {
	return slices.ContainsFunc(c.Ops, omitsAuthorization)
}

func omitsAuthorization(op Op) bool {
	if op.Object == nil {
		return false
	}
	in, ok := op.Object.Spec.(*InboundSpec)
	return ok && in != nil && in.Authorization == ""
}

// setOldDefaultAuthorization fills in the old default, for members that store the
// object as it is.
func (c *Command) setOldDefaultAuthorization() {
	c.Ops = slices.Clone(c.Ops)
	for i, op := range c.Ops {
		if omitsAuthorization(op) {
			o, in := *op.Object, *op.Object.Spec.(*InboundSpec)
			in.Authorization = AuthorizeAccessPoints
			o.Spec, c.Ops[i].Object = &in, &o
		}
	}
}
