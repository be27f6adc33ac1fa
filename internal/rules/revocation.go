package rules

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// IsRevocation reports whether the changes from old to next only remove or narrow declared clients and their rules,
// and allow nothing new. The comparison is conservative: if it can't prove that a change allows nothing new, the change
// is not a revocation.
func IsRevocation(old, next *state.State, changes []state.Change) bool {
	hasRevoked, isChecked := false, map[intent.Path]bool{}
	for _, c := range changes {
		if client := clientOf(c.Path); isChecked[client] || CanHold(c) && !changesContent(c) {
			continue
		} else if client != "" {
			isChecked[client] = true
		}
		if !isRevoking(old, next, c) {
			return false
		}
		hasRevoked = true
	}
	return hasRevoked
}

// RevokedClients returns the clients that the changes from old to next remove or narrow, in path order.
func RevokedClients(old, next *state.State, changes []state.Change) (clients []intent.Path) {
	for _, c := range changes {
		if c.Path.Kind() == intent.KindGroup && c.Old != nil && len(c.Old.GroupSpec().Clients) > 0 {
			for client := range old.List(intent.KindClient, c.Path) {
				clients = append(clients, client.Path)
			}
		} else if client := clientOf(c.Path); client != "" {
			clients = append(clients, client)
		}
	}
	slices.Sort(clients)
	return slices.DeleteFunc(slices.Compact(clients), func(client intent.Path) bool {
		service := next.Get(client.Service())
		return service == nil || !intent.RestrictsCallers(service) || !isNarrower(old, client, next, client) || isNarrower(next, client, old, client)
	})
}

// WidensClients reports whether a client of service may make calls in next that it may not make in old. It compares the
// clients and their rules, and not the clusters on which they run.
func WidensClients(old, next *state.State, service intent.Path) bool {
	for client := range next.List(intent.KindClient, service) {
		if !allowsNoMore(old, client.Path, next, client.Path) {
			return true
		}
	}
	return false
}

// isMoreThanAccess reports whether deleting o can have another effect than to remove access.
func isMoreThanAccess(o *intent.Object) bool {
	return clientOf(o.Path) == "" || o.Kind() == intent.KindAccessPoint && o.AccessPointSpec().Action == v1.Deny
}

// isRevoking is like [IsRevocation] for one change.
func isRevoking(old, next *state.State, c state.Change) bool {
	if client := clientOf(c.Path); client != "" {
		was, is := old.Get(client.Service()), next.Get(client.Service())
		if was == nil || is == nil || !intent.RestrictsCallers(is) {
			return false
		}
		return isNarrower(old, client, next, client) && (next.ListsAddresses(is) || !old.ListsAddresses(was) || !is.ServiceSpec().ExternalSupport)
	}
	if c.Old == nil || c.New == nil {
		return false
	}

	switch is := c.New.Spec.(type) {
	case *intent.GroupSpec:
		rest := *is
		rest.Clients = c.Old.GroupSpec().Clients
		return intent.IsSameEncoded(&rest, c.Old.Spec) && !widensGroupClients(c.Old, c.New)
	case *v1.ServiceSpec: // it only keeps the restriction that its last client with CIDRs implied
		limited, external := *c.Old.ServiceSpec(), v1.External{}
		if limited.External != nil {
			external = *limited.External
		}
		external.ClientsOnly, limited.External = true, &external
		return old.ListsAddresses(c.Old) && intent.IsSameEncoded(&limited, is)
	}
	return false
}

// clientOf returns the client that is at p or that contains the rule at p, or "" for any other kind.
func clientOf(p intent.Path) intent.Path {
	switch p.Kind() {
	case intent.KindClient:
		return p
	case intent.KindAccessPoint:
		return p.Parent()
	}
	return ""
}

// isNarrower reports whether replacing the client at was in old with the client at is in next allows no additional
// call. Either client may be inherited from its group, or may not exist.
func isNarrower(old *state.State, was intent.Path, next *state.State, is intent.Path) bool {
	if before := old.Get(was); before != nil && !covers(rulesOf(next, is, v1.Deny), rulesOf(old, was, v1.Deny)) {
		// Its DENY rules also restrict the other clients that may have the same identity.
		for other := range next.List(intent.KindClient, is.Service()) {
			if other.Path != is && mayShareIdentity(old.ClientAccounts(before), next.ClientAccounts(other)) {
				return false
			}
		}
	}
	return allowsNoMore(old, was, next, is)
}

// allowsNoMore is like [isNarrower], but ignores the service's other clients.
func allowsNoMore(old *state.State, was intent.Path, next *state.State, is intent.Path) bool {
	before, after := old.Get(was), next.Get(is)
	if after == nil || next.RestrictsClient(after) && !next.HasAllowAccessPoint(is) && len(after.ClientSpec().CIDRs) == 0 {
		return true
	}
	if before == nil {
		return false
	}

	denied := rulesOf(old, was, v1.Deny)
	if !isSameOrFewerCallers(before.ClientSpec(), after.ClientSpec(), len(denied) == 0) || !covers(rulesOf(next, is, v1.Deny), denied) {
		return false
	}
	return !old.RestrictsClient(before) || next.RestrictsClient(after) && covers(rulesOf(old, was, v1.Allow), rulesOf(next, is, v1.Allow))
}

func mayShareIdentity(a, b []state.AppAccount) bool {
	return len(a) == 0 || len(b) == 0 || a[0].Name == b[0].Name
}

// isSameOrFewerCallers reports whether two clients identify the same callers. If allowsFewer is true, is may omit some
// of was's namespaces and CIDRs, but not all of them, because an empty list has another meaning.
func isSameOrFewerCallers(was, is *intent.ClientSpec, allowsFewer bool) bool {
	rest := *is
	rest.Access = was.Access
	if allowsFewer && len(is.Namespaces) > 0 && isSubset(is.Namespaces, was.Namespaces) {
		rest.Namespaces = was.Namespaces
	}
	if allowsFewer && len(is.CIDRs) > 0 && isSubset(is.CIDRs, was.CIDRs) {
		rest.CIDRs = was.CIDRs
	}
	return intent.IsSameEncoded(&rest, was)
}

func isSubset(some, all []string) bool {
	return !slices.ContainsFunc(some, func(s string) bool { return !slices.Contains(all, s) })
}

func rulesOf(st *state.State, client intent.Path, action v1.Action) (out []*v1.AccessPointSpec) {
	for o := range st.List(intent.KindAccessPoint, client) {
		if rule := o.AccessPointSpec(); rule.Action == action {
			out = append(out, rule)
		}
	}
	return out
}

// covers reports whether each call that matches one of the inner rules also matches one of the outer rules.
func covers(outer, inner []*v1.AccessPointSpec) bool {
	for _, rule := range inner {
		if slices.Contains(outer, rule) {
			continue
		}
		candidates := slices.DeleteFunc(slices.Clone(outer), func(o *v1.AccessPointSpec) bool {
			hasNoConditions := len(o.Ports)+len(o.Users)+len(o.When) == 0
			return !hasNoConditions && !intent.IsSameEncoded([]any{o.Ports, o.Users, o.When}, []any{rule.Ports, rule.Users, rule.When})
		})
		for _, method := range orAny(rule.Access) {
			var patterns []string
			for _, o := range candidates {
				if len(o.Access) == 0 || slices.Contains(o.Access, method) || method != anyRequest && slices.Contains(o.Access, "*") {
					patterns = append(patterns, orAny(o.URL)...)
				}
			}
			if slices.ContainsFunc(orAny(rule.URL), func(path string) bool { return !coversPath(patterns, path) }) {
				return false
			}
		}
	}
	return true
}

// anyRequest stands for an empty list of methods or paths. Unlike "*", such a list also matches calls that are not HTTP.
const anyRequest = ""

func orAny(patterns []string) []string {
	if len(patterns) == 0 {
		return []string{anyRequest}
	}
	return patterns
}

// coversPath reports whether one of the patterns matches every path that the pattern inner matches.
func coversPath(patterns []string, inner string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		prefix, isPrefix := strings.CutSuffix(pattern, "*")
		return pattern == inner || pattern == anyRequest || isPrefix && inner != anyRequest && strings.HasPrefix(inner, prefix)
	})
}

// widensGroupClients reports whether a group-wide client of is may make a call that it may not make according to was.
func widensGroupClients(was, is *intent.Object) bool {
	return slices.ContainsFunc(is.GroupSpec().Clients, func(client intent.GroupClient) bool {
		return !isNarrowerGroupClient(groupClient(was, client.Name), &client)
	})
}

// groupClient returns the group-wide client with the given name, or nil.
func groupClient(group *intent.Object, name string) *intent.GroupClient {
	clients := group.GroupSpec().Clients
	if i := slices.IndexFunc(clients, func(c intent.GroupClient) bool { return c.Name == name }); i >= 0 {
		return &clients[i]
	}
	return nil
}

// isNarrowerGroupClient reports whether is allows no call that was doesn't allow. was may be nil.
func isNarrowerGroupClient(was, is *intent.GroupClient) bool {
	toRules := func(calls []string) (out []*v1.AccessPointSpec) {
		for _, call := range calls {
			method, path, _ := strings.Cut(call, " ")
			out = append(out, &v1.AccessPointSpec{Access: []string{method}, URL: []string{path}})
		}
		return out
	}
	return was != nil && (len(was.Allow) == 0 || len(is.Allow) > 0 && covers(toRules(was.Allow), toRules(is.Allow)))
}
