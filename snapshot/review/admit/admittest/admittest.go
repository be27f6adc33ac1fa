// Package admittest generates random policies and calls. The tests of package admit and the tests with real proxies share them.
package admittest

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// The properties of the pods that the policies select.
const (
	App         = "server" // the value of their label app
	TrustDomain = "c.example"
)

// Issuers are the issuers of the tokens that random calls have.
var Issuers = []string{"https://login.example", "https://login.example/eu"}

// A Generator returns random values from a small set for each field, so that policies and calls often meet.
type Generator struct {
	rand      *rand.Rand
	namespace string
}

// NewGenerator returns a generator of policies in namespace.
func NewGenerator(seed uint64, namespace string) *Generator {
	return &Generator{rand.New(rand.NewPCG(seed, 0)), namespace}
}

// Policies returns a PeerAuthentication and one to four AuthorizationPolicies.
func (g *Generator) Policies() []admit.Object {
	policies := []admit.Object{g.peerAuthentication()}
	for i := range 1 + g.rand.IntN(4) {
		policies = append(policies, g.authorizationPolicy(fmt.Sprint("policy-", i)))
	}
	return policies
}

// Edit returns a copy of the result of [Generator.Policies] in which one policy is new, has another rule, or is missing.
func (g *Generator) Edit(policies []admit.Object) []admit.Object {
	policies = slices.Clone(policies)
	i := g.rand.IntN(len(policies))
	switch roll := g.rand.IntN(4); {
	case i == 0:
		policies[i] = g.peerAuthentication()
	case roll == 0:
		policies = slices.Delete(policies, i, i+1)
	case roll == 1:
		policies[i] = g.authorizationPolicy(policies[i].Name)
	default:
		config := *policies[i].Config
		spec := proto.CloneOf(config.Spec.(*security.AuthorizationPolicy))
		g.addCondition(spec.Rules[0])
		config.Spec = spec
		policies[i].Config = &config
	}
	return policies
}

func (g *Generator) newObject(id resource.TypeID, name string, spec proto.Message) admit.Object {
	config := &resource.Config{Type: resource.Types[id], Spec: spec}
	config.Namespace, config.Name = g.namespace, name
	return admit.Object{Config: config, Unit: intent.Path("/v2/projects/p/groups/g/istio-resources/" + name)}
}

func selector() *apitype.WorkloadSelector {
	return &apitype.WorkloadSelector{MatchLabels: map[string]string{"app": App}}
}

func (g *Generator) peerAuthentication() admit.Object {
	mode := func() *security.PeerAuthentication_MutualTLS {
		name := pick(g, "UNSET", "PERMISSIVE", "PERMISSIVE", "PERMISSIVE", "STRICT", "STRICT", "DISABLE")
		number := security.PeerAuthentication_MutualTLS_Mode_value[name]
		return &security.PeerAuthentication_MutualTLS{Mode: security.PeerAuthentication_MutualTLS_Mode(number)}
	}
	return g.newObject(resource.PeerAuthentication, "modes", &security.PeerAuthentication{
		Selector:      selector(),
		Mtls:          mode(),
		PortLevelMtls: map[uint32]*security.PeerAuthentication_MutualTLS{9090: mode()},
	})
}

func (g *Generator) authorizationPolicy(name string) admit.Object {
	spec := &security.AuthorizationPolicy{Selector: selector()}
	spec.Action = pick(g, security.AuthorizationPolicy_ALLOW, security.AuthorizationPolicy_ALLOW, security.AuthorizationPolicy_DENY)
	for range 1 + g.rand.IntN(2) {
		rule := &security.Rule{}
		for range 1 + g.rand.IntN(3) {
			g.addCondition(rule)
		}
		spec.Rules = append(spec.Rules, rule)
	}

	o := g.newObject(resource.AuthorizationPolicy, name, spec)
	if g.rand.IntN(12) == 0 {
		o.Annotations = map[string]string{resource.DryRunAnnotation: "true"}
	}
	return o
}

// addCondition sets a field of rule, or adds a source, an operation or a condition.
func (g *Generator) addCondition(rule *security.Rule) {
	source := func() *security.Source {
		if len(rule.From) == 0 || g.rand.IntN(4) == 0 {
			rule.From = append(rule.From, &security.Rule_From{Source: &security.Source{}})
		}
		return rule.From[len(rule.From)-1].Source
	}
	operation := func() *security.Operation {
		if len(rule.To) == 0 || g.rand.IntN(4) == 0 {
			rule.To = append(rule.To, &security.Rule_To{Operation: &security.Operation{}})
		}
		return rule.To[len(rule.To)-1].Operation
	}
	when := func(key string, patterns ...string) {
		c := &security.Condition{Key: key}
		g.fill(&c.Values, &c.NotValues, patterns...)
		rule.When = append(rule.When, c)
	}

	switch g.rand.IntN(17) {
	case 0, 1, 2:
		s := source()
		s.ServiceAccounts, s.NotServiceAccounts = nil, nil // Istio refuses them beside principals or namespaces
		g.fill(&s.Principals, &s.NotPrincipals, "*", "c.example/ns/shop/sa/web", "edge-1/ns/shop/sa/web", "cluster.local/ns/shop/sa/web",
			"cluster.local/ns/shop/sa/*", "cluster.local/ns/shop/*", "cluster.local/*", "c.*/ns/shop/sa/job", "edge-*", "*/sa/web",
			"*/ns/shop/sa/job")
	case 3:
		s := source()
		s.ServiceAccounts, s.NotServiceAccounts = nil, nil
		g.fill(&s.Namespaces, &s.NotNamespaces, "*", "shop", "ba*", "*nk", "s*p", "*a")
	case 4:
		s := source()
		s.Principals, s.NotPrincipals, s.Namespaces, s.NotNamespaces = nil, nil, nil, nil
		g.fill(&s.ServiceAccounts, &s.NotServiceAccounts, "web", "shop/web", "bank/job")
	case 5:
		when("source.trustDomain", "*", "c.example", "cluster.local", "edge-*", "*.example")
	case 6:
		s := source()
		g.fill(&s.IpBlocks, &s.NotIpBlocks, "198.51.100.0/24", "198.51.100.128/25", "198.51.100.7", "203.0.113.0/24")
	case 7:
		s := source()
		g.fill(&s.RequestPrincipals, &s.NotRequestPrincipals, "*", Issuers[0]+"/*", Issuers[0]+"/ann", Issuers[1]+"/a*", "*/bob")
	case 8, 9:
		o := operation()
		g.fill(&o.Methods, &o.NotMethods, "GET", "POST", "DELETE", "P*")
	case 10, 11, 12:
		o := operation()
		g.fill(&o.Paths, &o.NotPaths, "*", "/items", "/items/*", "/items/7", "*.css", "/items/{*}", "/items/{**}", "/{*}/7/{**}",
			"/items/{**}/edit", "/{*}/{*}/edit")
	case 13:
		o := operation()
		g.fill(&o.Ports, &o.NotPorts, "8080", "9090")
	case 14:
		o := operation()
		g.fill(&o.Hosts, &o.NotHosts, "shop.example", "*.Example", "Bank.*")
	case 15:
		when("request.auth.claims[groups]", "*", "staff", "ops", "op*")
	default:
		if g.rand.IntN(3) == 0 {
			when("connection.sni", "*.shop.example", "api.*")
		} else {
			when("request.headers[X-Tier]", "*", "gold", "go*", "*er")
		}
	}
}

// fill sets values or notValues to one or two of patterns.
func (g *Generator) fill(values, notValues *[]string, patterns ...string) {
	if g.rand.IntN(4) == 0 {
		values = notValues
	}
	*values = slices.Compact([]string{pick(g, patterns...), pick(g, patterns...)}[:1+g.rand.IntN(2)])
}

// Call returns a call that has each attribute that the policies test.
func (g *Generator) Call() *admit.Call {
	c := &admit.Call{Port: pick(g, 8080, 9090), IsHTTP: g.rand.IntN(4) > 0}
	c.Attributes = admit.Attributes{
		"source.ip":                   {pick(g, "198.51.100.7", "198.51.100.8", "198.51.100.200", "203.0.113.9", "192.0.2.1")},
		"connection.sni":              {},
		"request.host":                {pick(g, "shop.example", "SHOP.example", "bank.example", "bank.test")},
		"request.headers[x-tier]":     pick(g, nil, []string{"gold"}, []string{"silver"}, []string{"good"}),
		"request.auth.principal":      {},
		"request.auth.claims[groups]": {},
	}
	if g.rand.IntN(5) > 0 {
		c.Caller = admit.Identity{
			TrustDomain: pick(g, TrustDomain, TrustDomain, "cluster.local", "edge-1"),
			Namespace:   pick(g, "shop", "shop", "bank", g.namespace),
			Account:     pick(g, "web", "job"),
		}
		c.Attributes["connection.sni"] = pick(g, nil, []string{"api.shop.example"}, []string{"db.shop.example"})
	}
	if !c.IsHTTP {
		return c
	}

	c.Method = pick(g, "GET", "POST", "PUT", "DELETE")
	c.Path = pick(g, "/", "/items", "/items/", "/items/7", "/items/8", "/items/7/edit", "/items/7/a/edit", "/items/7/", "/a/7/b.css",
		"/items/a|b", "/items/\"<^`{}>", "/items/[7]", "/items/a*b",
		"/items//edit", "/items/../admin", "/%69tems/7", "/items/7%2Fedit")
	if g.rand.IntN(2) == 0 {
		c.Attributes["request.auth.principal"] = []string{pick(g, Issuers...) + "/" + pick(g, "ann", "bob")}
		c.Attributes["request.auth.claims[groups]"] = pick(g, nil, []string{"staff"}, []string{"ops", "staff"}, []string{"other"})
	}
	return c
}

func pick[T any](g *Generator, values ...T) T { return values[g.rand.IntN(len(values))] }
