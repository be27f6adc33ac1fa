package scaffold

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// An identity is a service account, or all accounts of a namespace if account is [v1.AnyAccount].
type identity struct{ namespace, account string }

func (id identity) includes(other identity) bool {
	return id == other || id == identity{other.namespace, v1.AnyAccount}
}

// A client is an entry in a service's clients. The zero value is the ingress gateway.
type client struct {
	app *app
	// isAccount is true if the client stands for all apps that share the service account of app.
	isAccount bool
}

// A grant is the access that a rule of a policy gives to a client.
type grant struct {
	client
	allow  []v1.Rule // nil for all calls
	policy *policy

	isOfAnyTrustDomain bool // see [caller]
}

// clientFor returns the client that admits exactly id. If the manifests have no such workload, it adds an app to g.absentApps.
func (g *group) clientFor(m *manifests, id identity) client {
	if apps := g.appsWithAccount(id.account); id.namespace == g.namespace && len(apps) > 0 {
		hasAnyAccount := g.known != nil && g.known.group.Spec.Apps[apps[0].name].ServiceAccount == v1.AnyAccount
		return client{app: apps[0], isAccount: len(apps) > 1 || hasAnyAccount}
	}
	if g.absentApps[id] != nil {
		return client{app: g.absentApps[id]}
	}

	a := &app{name: id.account, account: id.account}
	if id.namespace != g.namespace {
		a.name = id.namespace + "-" + id.account
		a.namespace = id.namespace
	}
	if id.account == v1.AnyAccount {
		a.name = id.namespace + "-namespace"
	}
	if i := slices.IndexFunc(m.gateways, func(gw gateway) bool { return gw.identity == id }); i >= 0 {
		a.labels = m.gateways[i].labels()
	}
	a.name = uniqueName(a.name, func(name string) bool {
		isAbsentApp := slices.ContainsFunc(slices.Collect(maps.Values(g.absentApps)), func(other *app) bool { return other.name == name })
		isAccountClient := slices.ContainsFunc(g.sortedApps(), func(other *app) bool { return client{other, true}.name() == name })
		isClient := isAccountClient || name == client{}.name()
		return g.apps[name] != nil || isAbsentApp || isClient || g.known.hasOtherApp(name, a.spec())
	})
	g.absentApps[id] = a
	return client{app: a}
}

func (c client) name() string {
	switch {
	case c.app == nil:
		return "ingress-gateway"
	case c.isAccount:
		return shorten(c.app.account, 55) + "-account"
	}
	return c.app.name
}

// entry returns the client as it appears in a document.
func (c client) entry() v1.ClientEntry {
	entry := v1.ClientEntry{Name: c.name()}
	switch {
	case c.app == nil:
		entry.IngressGateway = true
	case c.isAccount:
		entry.App = c.app.name
		entry.ServiceAccount = c.app.account
	case c.app.namespace != "":
		entry.Namespaces = []string{c.app.namespace}
		if c.app.account != v1.AnyAccount {
			entry.ServiceAccount = c.app.account
		}
	}
	return entry
}

// matches reports whether an entry of a document stands for the client.
func (c client) matches(entry v1.ClientEntry) bool {
	if c.app == nil {
		return entry.IngressGateway
	}
	return appOf(entry) == c.app.name
}

// isIn reports whether one of a document's entries stands for the client.
func (c client) isIn(entries []v1.ClientEntry) bool { return slices.ContainsFunc(entries, c.matches) }

func appOf(entry v1.ClientEntry) string { return cmp.Or(entry.App, entry.Name) }

// uniqueClients returns the clients in name order, without duplicates.
func uniqueClients(clients []client) []client {
	return slices.Compact(slices.SortedFunc(slices.Values(clients), func(a, b client) int { return cmp.Compare(a.name(), b.name()) }))
}

// isCoveredBy reports whether an entry of a document stands for the client, and has all of the grant's rules.
func (g grant) isCoveredBy(entry v1.ClientEntry) bool {
	lacksRule := g.allow == nil || slices.ContainsFunc(g.allow, func(r v1.Rule) bool { return !containsRule(entry.Allow, r) })
	return g.matches(entry) && (entry.Allow == nil || !lacksRule)
}

// uniteGrants returns the allow list that matches the calls of all grants to c. It returns nil, for all calls, if there are none.
func uniteGrants(grants []grant, c client) (allow []v1.Rule) {
	for _, g := range grants {
		if g.client != c {
			continue
		}
		if g.allow == nil {
			return nil
		}
		for _, r := range g.allow {
			if !containsRule(allow, r) {
				allow = append(allow, r)
			}
		}
	}
	return allow
}

func containsRule(list []v1.Rule, r v1.Rule) bool {
	return slices.ContainsFunc(list, func(other v1.Rule) bool { return reflect.DeepEqual(other, r) })
}
