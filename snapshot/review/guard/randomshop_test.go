package guard

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// A shop describes one group with up to two services. Its settings are chosen so that clients, accounts, addresses and pods overlap.
type shop struct {
	group        []string // fields
	accounts     map[string]string
	groupClients []string
	services     []shopService
	rawAllowFor  string // the app whose pods a raw ALLOW policy selects, or ""
}

type shopService struct {
	name    string
	port    string
	isHTTP  bool
	fields  []string
	clients []shopClient
}

type shopClient struct {
	name                           string
	fields                         []string
	admittedBy                     []string // clusters
	allow, deny, cidrs, namespaces []string // a nil allow permits all calls
}

func (s shop) clone() shop {
	s.services = slices.Clone(s.services)
	for i := range s.services {
		s.services[i].clients = slices.Clone(s.services[i].clients)
	}
	return s
}

// listField returns the field with values, or no field if values is nil.
func listField(name string, values []string) []string {
	if values == nil {
		return nil
	}
	return []string{name + ": [" + strings.Join(values, ", ") + "]"}
}

func (s shop) documents() string {
	var apps []string
	for _, app := range []string{"orders", "pay", "web", "batch"} {
		apps = append(apps, fmt.Sprintf("%s: {labels: {app: %[1]s}, %s}", app, s.accounts[app]))
	}
	text := fleettest.FormatDocument("Group", "name: prod, project: shop", slices.Concat(s.group, listField("clients", s.groupClients), []string{
		"apps: {" + strings.Join(apps, ", ") + "}",
		"placements: [{apps: [orders, pay, batch], clusters: [dc]}, {apps: [web], clusters: [dc, edge]}]",
	})...)

	for _, service := range s.services {
		clients := []string{}
		for _, c := range service.clients {
			fields := slices.Concat([]string{"name: " + c.name}, c.fields,
				listField("allow", c.allow), listField("deny", c.deny), listField("cidrs", c.cidrs), listField("namespaces", c.namespaces))
			if c.admittedBy != nil {
				fields = append(fields, "admittedBy: {"+listField("clusters", c.admittedBy)[0]+"}")
			}
			clients = append(clients, "{"+strings.Join(fields, ", ")+"}")
		}
		port := []string{"port: " + service.port, "targetPort: " + service.port, "protocol: TCP"}
		if service.isHTTP {
			port[2] = "protocol: HTTP"
		}
		text += fleettest.FormatDocument("Service", "name: "+service.name+", project: shop, group: prod",
			slices.Concat(port, service.fields, listField("clients", clients))...)
	}

	if s.rawAllowFor != "" {
		text += fleettest.FormatDocument("IstioResource", "name: raw, project: shop, group: prod", "clusters: [dc]",
			"resource: {apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: raw}, "+
				"spec: {selector: {matchLabels: {app: "+s.rawAllowFor+"}}, rules: [{to: [{operation: {ports: ['8080']}}]}]}}")
	}
	return text
}

// A shopGenerator makes random shops, and random edits of them.
type shopGenerator struct {
	*rand.Rand
	limitsClusters bool // whether clients may have admittedBy
}

func newShopGenerator(seed uint64) shopGenerator {
	return shopGenerator{rand.New(rand.NewPCG(seed, 0)), !slices.Contains(foundSeeds, seed)} // a found seed must keep its shop
}

func (g shopGenerator) chance(percent int) bool { return g.IntN(100) < percent }

func (g shopGenerator) one(of ...string) string { return of[g.IntN(len(of))] }

// some returns each value with a chance, or nil.
func (g shopGenerator) some(percent int, of ...string) (chosen []string) {
	for _, value := range of {
		if g.chance(percent) && !slices.Contains(chosen, value) {
			chosen = append(chosen, value)
		}
	}
	return chosen
}

// withoutOne returns values without one of them, or nil if none remains.
func (g shopGenerator) withoutOne(values []string) []string {
	if len(values) < 2 {
		return nil
	}
	i := g.IntN(len(values))
	return slices.Concat(values[:i], values[i+1:])
}

func (g shopGenerator) shop() shop {
	s := shop{
		group:        g.some(15, "undeclared: deny"),
		groupClients: g.some(12, "web", "{name: batch, allow: [GET /a/*]}", "orders"),
		services:     []shopService{g.service("orders", "8080")},
	}
	if g.chance(20) {
		s.accounts = map[string]string{g.one("web", "batch"): "serviceAccount: " + g.one("orders", "web", "'*'")}
	}
	if g.chance(10) {
		s.rawAllowFor = g.one("orders", "orders", "web")
	}
	switch g.IntN(6) {
	case 0, 1:
		s.services = append(s.services, g.service("pay", "8080"))
	case 2, 3:
		samePods := g.one("app: orders", "app: orders, serviceName: orders", "app: orders, labels: {app: orders, version: v2}")
		s.services = append(s.services, g.service("second", g.one("8080", "8081"), samePods))
	}
	return s
}

func (g shopGenerator) service(name, port string, fields ...string) shopService {
	s := shopService{name: name, port: port, isHTTP: g.chance(70)}
	s.fields = slices.Concat(fields,
		g.some(15, "openPorts: [9090]", "callsBetweenReplicas: "+g.one("allow", "deny"), "mesh: "+g.one("no-proxy", "none")),
		g.some(6, "authorization: "+g.one("open", "audit"), "scope: cluster", "keptPolicies: [{name: chart, action: ALLOW}]"))
	if g.chance(35) {
		s.fields = append(s.fields, "expose: {hosts: ["+name+".example.com]}")
		if s.isHTTP && g.chance(25) {
			s.fields = append(s.fields, "jwt: [{issuer: 'https://id.example.com', jwksUri: 'https://id.example.com/keys', audiences: [shop]}]")
		}
	}
	for _, client := range g.some(35, "web", "batch", "orders", "twin", "office", "partner", g.one("gateway", "web")) {
		s.clients = append(s.clients, g.client(client, s))
	}
	return s
}

func (g shopGenerator) client(name string, service shopService) shopClient {
	c := shopClient{name: name, deny: g.some(25, g.rule(service))}
	if g.chance(50) {
		c.allow = append([]string{}, g.some(75, g.rule(service), g.rule(service))...)
	}
	switch name {
	case "gateway":
		c.fields = []string{"ingressGateway: true"}
	case "office", "partner":
		c.fields = g.some(25, "plaintext: true")
		c.cidrs = append(g.some(30, "198.51.100.0/24"), g.one("192.0.2.0/24", "192.0.2.0/25", "192.0.2.128/25"))
	case "twin", "web", "batch":
		c.fields = g.some(20, "serviceAccount: "+g.one("orders", "web", "pay"))
		c.cidrs = g.some(10, g.one("192.0.2.0/24", "192.0.2.0/25"))
		if g.chance(15) {
			c.namespaces = append(g.some(50, "other", "istio-system"), "shop")
		}
		if g.limitsClusters && c.cidrs == nil && g.chance(15) {
			c.admittedBy = append(g.some(50, "dc"), "edge")
		}
	}
	if name == "twin" {
		c.fields = append(c.fields, "app: web")
	}
	return c
}

func (g shopGenerator) rule(s shopService) string {
	rules := []string{"{ports: [" + s.port + "]}", "{ports: [9090]}", "{when: [{key: source.ip, values: [192.0.2.0/25]}]}"}
	if s.isHTTP {
		rules = append(rules, "GET /a/*", "GET /a/b", "'* /admin'", "POST /a/*", "'GET *.css'", "'GET /a/{*}/edit'", "{methods: [GET]}")
	}
	return g.one(rules...)
}

// revoke returns s after an edit that looks like a revocation.
func (g shopGenerator) revoke(s shop) shop {
	s = s.clone()
	service := &s.services[g.IntN(len(s.services))]
	if len(service.clients) == 0 || (len(s.groupClients) > 0 && g.chance(25)) {
		s.groupClients = g.withoutOne(s.groupClients)
		return s
	}
	i := g.IntN(len(service.clients))
	if g.limitsClusters && g.chance(12) {
		service.clients[i].admittedBy = []string{"edge"}
		return s
	}
	switch c := &service.clients[i]; g.IntN(8) {
	case 0:
		c.allow = append([]string{}, g.withoutOne(c.allow)...)
	case 1:
		c.deny = append(slices.Clone(c.deny), g.rule(*service))
	case 2:
		c.cidrs, c.namespaces = g.withoutOne(c.cidrs), g.withoutOne(c.namespaces)
	case 3:
		c.allow, c.deny = []string{}, nil
	case 4:
		c.fields = append(slices.Clone(c.fields), "until: '2020-01-01T00:00:00Z'")
	default:
		service.clients = slices.Delete(service.clients, i, i+1)
	}
	return s
}

// tune returns s after an edit that has nothing to do with access.
func (g shopGenerator) tune(s shop) shop {
	s = s.clone()
	service := &s.services[g.IntN(len(s.services))]
	service.fields = append(slices.Clone(service.fields), "trafficPolicy: {idleTimeout: 9m}")
	return s
}

// change returns s after an edit of any kind.
func (g shopGenerator) change(s shop) shop {
	s = s.clone()
	service := &s.services[g.IntN(len(s.services))]
	other := g.service(service.name, service.port)
	switch g.IntN(5) {
	case 0:
		service.clients = other.clients
	case 1:
		if len(service.fields) > 0 && !strings.HasPrefix(service.fields[0], "app:") {
			service.fields = g.withoutOne(service.fields)
		}
	case 2:
		s.groupClients, s.accounts = g.shop().groupClients, g.shop().accounts
	case 3:
		s.services = s.services[:1]
	default:
		s.rawAllowFor = g.one("", "orders")
	}
	return s
}
