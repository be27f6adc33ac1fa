package fleettest

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
)

var inboundFields = []optionalField[*intent.InboundSpec]{
	{"protocol", 70, func(b *FleetBuilder, s *intent.InboundSpec) { s.Protocol = b.protocol() }},
	{"targetPort", 30, func(_ *FleetBuilder, s *intent.InboundSpec) { s.TargetPort = 8080 }},
	{"ports", 30, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.Ports = []intent.ServicePort{{Port: 81, Protocol: b.protocol(), TargetPort: 8081}, {Name: "admin", Port: 82, Protocol: b.protocol()}}
	}},
	{"globalName", 20, func(b *FleetBuilder, s *intent.InboundSpec) { s.GlobalName = s.ServiceName + ".example" }},
	{"own name", 10, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.GlobalName = s.ServiceName + "." + b.in.Spec.(*intent.GroupSpec).Namespace + ".svc.cluster.local"
	}},
	{"shared service name", 20, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.GlobalName, s.ServiceName = s.ServiceName+".shared.example", "shared"
	}},
	{"external", 30, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.ExternalSupport, s.ExternalName = true, b.unique()+".example.com"
	}},
	{"certificates", 15, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.ExternalSupport, s.ExternalName = true, b.unique()+".example.com"
		s.External = &intent.External{ExternalCerts: &intent.Certificates{ServiceCertificate: KeyPair().ServiceCertificate, ServicePrivateKey: KeyPair().ServicePrivateKey}}
	}},
	{"client certificates", 15, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.ExternalSupport, s.ExternalName = true, b.unique()+".example.com"
		s.External = &intent.External{ExternalCerts: &intent.Certificates{
			ServiceCertificate: KeyPair().ServiceCertificate, ServicePrivateKey: KeyPair().ServicePrivateKey, CACertificate: KeyPair().ServiceCertificate,
		}}
	}},
	{"credentialName", 15, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.ExternalSupport, s.ExternalName = true, b.unique()+".example.com"
		s.External = &intent.External{ExternalCerts: &intent.Certificates{CredentialName: "their-secret"}}
	}},
	{"no mesh", 10, func(_ *FleetBuilder, s *intent.InboundSpec) { s.ServiceMesh = "none" }},
	{"no mesh, UDP", 10, func(_ *FleetBuilder, s *intent.InboundSpec) { s.ServiceMesh, s.Protocol, s.Ports = "none", "UDP", nil }},
	{"tlsType", 30, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.Management = &intent.Management{TLSType: b.one("tls type", "MUTUAL", "SIMPLE", "NONE"), SidecarProxy: "yes"}
	}},
	{"sidecarProxy no", 10, func(_ *FleetBuilder, s *intent.InboundSpec) { s.Management = &intent.Management{SidecarProxy: "no"} }},
	{"headless", 10, func(_ *FleetBuilder, s *intent.InboundSpec) { s.Headless = true }},
	{"authorization", 40, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.Authorization = b.one("authorization", "access-points", "clients", "open")
	}},
	{"jwksUri", 15, func(_ *FleetBuilder, s *intent.InboundSpec) {
		s.JWT = append(s.JWT, intent.JWTRule{Issuer: "https://issuer.example", JWKSURI: "https://issuer.example/keys", Audiences: []string{"shop"}})
	}},
	{"jwks", 15, func(_ *FleetBuilder, s *intent.InboundSpec) {
		s.JWT = append(s.JWT, intent.JWTRule{Issuer: "inline", JWKS: jwks, ForwardOriginalToken: true})
	}},
	{"legacy fields", 10, func(_ *FleetBuilder, s *intent.InboundSpec) {
		s.Istio = &intent.LegacyIstio{
			LoadBalancing: &routing.LoadBalancing{Type: "LEAST_CONN"}, CircuitBreaking: &routing.CircuitBreaking{MaxConnections: 7},
			MutualTLS: "SIMPLE", SidecarProxy: "yes",
		}
	}},
	{"balancing", 25, func(b *FleetBuilder, s *intent.InboundSpec) {
		trafficPolicy(s).LoadBalancing = &routing.LoadBalancing{Type: b.one("balancing", "ROUND_ROBIN", "LEAST_REQUEST", "RANDOM", "PASSTHROUGH")}
	}},
	{"warmup", 10, func(_ *FleetBuilder, s *intent.InboundSpec) {
		trafficPolicy(s).LoadBalancing = &routing.LoadBalancing{Type: "ROUND_ROBIN", WarmupSeconds: 30}
	}},
	{"hash", 25, func(b *FleetBuilder, s *intent.InboundSpec) {
		h := &routing.ConsistentHash{MinimumRingSize: uint64(16 * b.roll("ring size", 2))}
		switch b.one("hash", "header", "cookie", "parameter", "source") {
		case "header":
			h.HTTPHeader = "x-user"
		case "cookie":
			h.HTTPCookie = &routing.HTTPCookie{Name: "c", Path: b.one("path", "", "/a"), TTL: b.one("ttl", "", "1h")}
		case "parameter":
			h.HTTPQueryParameter = "user"
		case "source":
			h.UseSourceIP = true
		}
		trafficPolicy(s).LoadBalancing = &routing.LoadBalancing{ConsistentHash: h}
	}},
	{"circuitBreaking", 40, func(b *FleetBuilder, s *intent.InboundSpec) {
		errors := b.roll("errors", 3)
		trafficPolicy(s).CircuitBreaking = &routing.CircuitBreaking{
			MaxConnections: b.roll("connections", 2), ConnectTimeout: b.one("connect", "", "2s"), HTTP1MaxPendingRequests: b.roll("pending", 2),
			HTTP2MaxRequests: b.roll("requests", 2), MaxRequestsPerConnection: b.roll("per connection", 2), Consecutive5xxErrors: &errors,
			Interval: b.one("interval", "", "10s"), BaseEjectionTime: b.one("ejection", "", "1m"), MaxEjectionPercent: 50 * b.roll("percent", 3),
		}
	}},
	{"failover", 25, func(_ *FleetBuilder, s *intent.InboundSpec) {
		trafficPolicy(s).Locality = &routing.Locality{Mode: "local-first", Failover: []routing.Failover{{From: "eu", To: "us"}}}
	}},
	{"weights", 25, func(b *FleetBuilder, s *intent.InboundSpec) {
		weights := map[string]int{"edge/c0": 0}
		weights[b.server("first")] += 70
		weights[b.server("second")] += 30
		trafficPolicy(s).Locality = &routing.Locality{Mode: "weighted", Weights: weights}
	}},
	{"no locality", 10, func(_ *FleetBuilder, s *intent.InboundSpec) {
		trafficPolicy(s).Locality = &routing.Locality{Mode: "none"}
	}},
}

// sameServiceFields change what a second inbound of a service says about it.
var sameServiceFields = []optionalField[*intent.InboundSpec]{
	{"same service, other port", 50, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.Port, s.Protocol, s.TargetPort, s.Ports = 90, b.protocol(), 0, nil
	}},
	{"same service, other exposure", 30, func(b *FleetBuilder, s *intent.InboundSpec) {
		s.ExternalSupport, s.ExternalName, s.External = true, b.unique()+".example.com", nil
	}},
	{"same service, no exposure", 30, func(_ *FleetBuilder, s *intent.InboundSpec) { s.ExternalSupport = false }},
	{"same service, no trafficPolicy", 30, func(_ *FleetBuilder, s *intent.InboundSpec) { s.TrafficPolicy = nil }},
	{"same service, no jwt", 20, func(_ *FleetBuilder, s *intent.InboundSpec) { s.JWT = nil }},
	{"same service, mutual TLS", 20, func(_ *FleetBuilder, s *intent.InboundSpec) { s.Management = nil }},
}

// trafficPolicy returns the traffic policy of an inbound, and adds one if there is none.
func trafficPolicy(s *intent.InboundSpec) *routing.TrafficPolicy {
	if s.TrafficPolicy == nil {
		s.TrafficPolicy = &routing.TrafficPolicy{}
	}
	return s.TrafficPolicy
}

const jwks = `{"keys":[{"kty":"OKP","crv":"Ed25519","kid":"a","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}`

var clientFields = []optionalField[*intent.ClientSpec]{
	{"app", 60, func(b *FleetBuilder, s *intent.ClientSpec) { s.App = b.one("app", "server", "job", "nowhere") }},
	{"serviceName", 20, func(_ *FleetBuilder, s *intent.ClientSpec) { s.ServiceName = "web" }},
	{"namespaces", 60, func(b *FleetBuilder, s *intent.ClientSpec) {
		s.Namespaces = b.some("namespaces", "ns0", "ns1", "gateways")
	}},
	{"cidrs", 40, func(b *FleetBuilder, s *intent.ClientSpec) { s.CIDRs = b.some("cidrs", "10.0.0.0/8", "2001:db8::/32") }},
	{"serviceAccount", 40, func(_ *FleetBuilder, s *intent.ClientSpec) { s.ServiceAccount = "sa" }},
	{"group", 40, func(b *FleetBuilder, s *intent.ClientSpec) {
		s.Group = &intent.GroupRef{Project: "p", CompositeApp: "ca", Version: "v1", Group: GroupPath(b.roll("guest of", b.size.Groups)).Name()}
	}},
}

var accessPointFields = []optionalField[*intent.AccessPointSpec]{
	{"deny", 40, func(_ *FleetBuilder, s *intent.AccessPointSpec) { s.Action = intent.Deny }},
	{"url", 70, func(b *FleetBuilder, s *intent.AccessPointSpec) { s.URL = b.some("url", "/", "/a/*", "*/b", "/{*}/c") }},
	{"access", 70, func(b *FleetBuilder, s *intent.AccessPointSpec) { s.Access = b.some("access", "GET", "POST") }},
	{"ports", 40, func(b *FleetBuilder, s *intent.AccessPointSpec) {
		s.Ports = []int{[]int{80, 81, 8081, 9999}[b.roll("port", 4)]}
	}},
	{"users", 30, func(_ *FleetBuilder, s *intent.AccessPointSpec) {
		s.Users = []intent.User{{Issuer: "inline", Subjects: []string{"ann"}, Claims: map[string][]string{"role": {"buyer", "seller"}}}}
	}},
	{"any user", 20, func(_ *FleetBuilder, s *intent.AccessPointSpec) {
		s.Users = []intent.User{{Issuer: "https://issuer.example"}}
	}},
	{"when", 30, func(_ *FleetBuilder, s *intent.AccessPointSpec) {
		s.When = []intent.Condition{{Key: "source.ip", Values: []string{"10.0.0.0/8"}, NotValues: []string{"10.1.0.0/16"}}}
	}},
}

var routingRuleFields = []optionalField[*intent.RoutingRuleSpec]{
	{"match header", 30, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) {
		matchOf(s).Headers = map[string]routing.StringMatch{"x-user": {Regex: "a+"}}
	}},
	{"match path", 30, func(b *FleetBuilder, s *intent.RoutingRuleSpec) {
		matchOf(s).Path = &routing.StringMatch{Exact: "/" + b.one("path", "a", "b", "c")}
	}},
	{"match query", 30, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) {
		matchOf(s).QueryParams = map[string]routing.StringMatch{"q": {Exact: "1"}}
	}},
	{"match methods", 30, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) { matchOf(s).Methods = []string{"GET", "POST"} }},
	{"match clients", 30, func(b *FleetBuilder, s *intent.RoutingRuleSpec) {
		matchOf(s).Clients = []string{b.one("client", "one", "ONE")}
	}},
	{"versions", 30, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) { s.Split = versions }},
	{"clusters", 20, func(b *FleetBuilder, s *intent.RoutingRuleSpec) {
		s.Split = []routing.Split{{Weight: 70, Cluster: b.server("first")}, {Weight: 30, Cluster: b.server("second")}}
	}},
	{"version on cluster", 20, func(b *FleetBuilder, s *intent.RoutingRuleSpec) {
		s.Split = []routing.Split{{Weight: 100, Cluster: b.server("only"), Version: version("v1")}}
	}},
	{"retries", 30, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) {
		s.Retries = &routing.Retries{Attempts: 2, PerTryTimeout: "1s", On: "5xx,503"}
	}},
	{"delay", 20, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) {
		s.Fault = &routing.Fault{Delay: &routing.Delay{Percent: 0.5, Duration: "1s"}}
	}},
	{"abort", 20, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) {
		s.Fault = &routing.Fault{Abort: &routing.Abort{Percent: 10, Status: 503}}
	}},
	{"mirror version", 15, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) {
		s.Mirror = &routing.Mirror{Version: version("v2"), Percent: 5}
	}},
	{"mirror inbound", 15, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) { s.Mirror = &routing.Mirror{Inbound: "in0"} }},
	{"rewrite", 20, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) {
		s.Rewrite = &routing.Rewrite{URI: "/new", Authority: "a.example"}
	}},
	{"headers", 20, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) {
		change := &routing.HeaderChange{Set: map[string]string{"x-a": "1"}, Add: map[string]string{"x-b": "2"}, Remove: []string{"x-c"}}
		s.Headers = &routing.Headers{Request: change, Response: change}
	}},
	{"cors", 20, func(_ *FleetBuilder, s *intent.RoutingRuleSpec) {
		s.CORS = &routing.CORS{
			AllowOrigins: []routing.StringMatch{{Prefix: "https://"}}, AllowMethods: []string{"GET"}, AllowHeaders: []string{"x-a"},
			ExposeHeaders: []string{"x-b"}, MaxAge: "1h", AllowCredentials: true,
		}
	}},
	{"redirect", 10, func(b *FleetBuilder, s *intent.RoutingRuleSpec) {
		*s = intent.RoutingRuleSpec{Priority: s.Priority, Match: s.Match, Redirect: &routing.Redirect{
			URI: "/moved", Authority: "b.example", Scheme: "https", Status: 301,
		}}
	}},
}

// matchOf returns the first match block of a rule, and adds one if there is none.
func matchOf(s *intent.RoutingRuleSpec) *routing.Match {
	if len(s.Match) == 0 {
		s.Match = []routing.Match{{}}
	}
	return &s.Match[0]
}

var versions = []routing.Split{{Weight: 90, Version: version("v1")}, {Weight: 10, Version: version("v2")}}

func version(v string) *routing.Version {
	return &routing.Version{Labels: map[string]string{"version": v}}
}
