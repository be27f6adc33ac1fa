package scaffold

import (
	"cmp"
	"slices"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// A client is an entry in a service's clients. The zero value is the ingress gateway.
type client struct {
	app *app
	// isAccount is true if the client stands for all apps that share the service account of app.
	isAccount bool
}

func (c client) name() string {
	switch {
	case c.app == nil:
		return "ingress-gateway"
	case c.isAccount:
		return c.app.account + "-account"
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
	}
	return entry
}

// isIn reports whether one of a document's entries stands for the client.
func (c client) isIn(entries []v1.ClientEntry) bool {
	return slices.ContainsFunc(entries, func(entry v1.ClientEntry) bool {
		if c.app == nil {
			return entry.IngressGateway
		}
		return appOf(entry) == c.app.name
	})
}

func appOf(entry v1.ClientEntry) string { return cmp.Or(entry.App, entry.Name) }

// uniqueClients returns the clients in name order, without duplicates.
func uniqueClients(clients []client) []client {
	return slices.Compact(slices.SortedFunc(slices.Values(clients), func(a, b client) int { return cmp.Compare(a.name(), b.name()) }))
}
