package scaffold

import (
	"cmp"
	"slices"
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
func (c client) entry() any {
	switch {
	case c.app == nil:
		return object{"name": c.name(), "ingressGateway": true}
	case c.isAccount:
		return object{"name": c.name(), "app": c.app.name, "serviceAccount": c.app.account}
	}
	return c.name()
}

// uniqueClients returns the clients in name order, without duplicates.
func uniqueClients(clients []client) []client {
	return slices.Compact(slices.SortedFunc(slices.Values(clients), func(a, b client) int { return cmp.Compare(a.name(), b.name()) }))
}
