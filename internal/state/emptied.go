package state

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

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
		if was.NeedsOutsideToken() && len(spec.JWT) == 0 && spec.ExternalSupport && spec.EnforcesAccess() {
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
