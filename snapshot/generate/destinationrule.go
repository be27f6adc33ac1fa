package generate

import (
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// defaultConsecutiveErrors is how many failures in a row eject an endpoint.
const defaultConsecutiveErrors = 5

// addDestinationRules adds the rules that say how callers connect: one for the service's
// Kubernetes name where the service runs, and one for the global name in every namespace
// that has an entry for the global name.
//
// An east-west gateway makes its filter chains from the rule in its namespace. That rule
// must have every subset that a client on any cluster may ask for, or there is no chain
// for the subset.
func addDestinationRules(s *plan.Service, out output) {
	add := func(namespace string, role naming.Role, spec *networking.DestinationRule, subsets []plan.Subset, origins ...intent.Path) {
		for _, subset := range subsets {
			spec.Subsets = append(spec.Subsets, &networking.Subset{Name: subset.Name, Labels: subsetLabels(subset)})
		}
		if len(subsets) > 0 {
			origins = slices.Concat(origins, s.RoutingRules)
		}
		out.add(resource.DestinationRule, namespace, role, spec, origins...)
	}
	if s.IsLocal {
		add(s.Namespace, roleService, podRule(s, s.KubernetesHost), s.Subsets)
	}
	if s.Ambient.IsServed() && !s.HasKubernetesHost() { // see addPodEntry
		add(s.Namespace, roleMain, podRule(s, s.Host), s.Ambient.Subsets)
	}
	for _, e := range s.Entries {
		spec := &networking.DestinationRule{Host: s.Host, TrafficPolicy: entryTrafficPolicy(s, &e), ExportTo: []string{"."}}
		add(e.VisibleTo, entryRole(&e), spec, e.Subsets, e.Clients...)
		if s.Alias() != "" {
			add(e.VisibleTo, roleKubernetesAlias, aliasRule(s), nil, e.Clients...)
		}
	}
}

// subsetLabels returns the labels of the endpoints that a subset selects.
func subsetLabels(subset plan.Subset) map[string]string {
	switch {
	case subset.Cluster != "":
		return map[string]string{clusterLabel: naming.Cluster(subset.Cluster)}
	case subset.IsRemote:
		return map[string]string{remoteLabel: "true"}
	}
	return subset.Version
}

// podRule returns the rule for a host whose endpoints are the pods on this cluster.
func podRule(s *plan.Service, host string) *networking.DestinationRule {
	policy := trafficPolicy(s, clientTLSMode(s.TLSMode), true)
	if lb := s.LoadBalancing; lb != nil {
		policy.LoadBalancer = loadBalancerSettings(lb)
	}
	passThroughTLS(s, policy)
	return &networking.DestinationRule{Host: host, TrafficPolicy: policy}
}

// aliasRule gives calls to the Kubernetes name the SNI of the global name. A
// VirtualService already routes them to the global name (see [plan.Entry.Routes]). This
// rule is for any other cluster that istiod makes for the name: gateways would refuse its
// own SNI.
func aliasRule(s *plan.Service) *networking.DestinationRule {
	spec := &networking.DestinationRule{Host: s.Alias(), TrafficPolicy: &networking.TrafficPolicy{}, ExportTo: []string{"."}}
	for _, port := range s.Ports {
		spec.TrafficPolicy.PortLevelSettings = append(spec.TrafficPolicy.PortLevelSettings, portTLS(port.Port, &networking.ClientTLSSettings{
			Mode: networking.ClientTLSSettings_ISTIO_MUTUAL,
			Sni:  fmt.Sprintf("outbound_.%d_._.%s", port.Port, s.Host),
		}))
	}
	return spec
}

// clientTLSMode returns the TLS mode for a mode of [intent.Management].
func clientTLSMode(mode string) networking.ClientTLSSettings_TLSmode {
	switch mode {
	case intent.TLSSimple:
		return networking.ClientTLSSettings_SIMPLE
	case intent.TLSNone:
		return networking.ClientTLSSettings_DISABLE
	}
	return networking.ClientTLSSettings_ISTIO_MUTUAL
}

// entryTrafficPolicy returns the traffic policy for the global name in a namespace.
func entryTrafficPolicy(s *plan.Service, e *plan.Entry) *networking.TrafficPolicy {
	mode := clientTLSMode(e.TLSMode)
	if e.IsForGateway {
		// Callers have the limits and the outlier detection, not the gateway.
		return &networking.TrafficPolicy{Tls: &networking.ClientTLSSettings{Mode: mode}}
	}
	// DNS answers the Kubernetes name of a headless service with the addresses of its pods.
	policy := trafficPolicy(s, mode, s.IsHeadless && !e.CrossesClusters())
	if e.LoadBalancing != nil {
		policy.LoadBalancer = loadBalancerSettings(e.LoadBalancing)
	}
	if len(e.Endpoints) > 1 {
		balanceClusters(s, policy)
	}
	passThroughTLS(s, policy)
	return policy
}

// passThroughTLS turns off TLS of the proxies on ports where the apps themselves use TLS:
// it would wrap one TLS connection in another. Port settings replace the whole
// policy, so the rest of it is repeated there.
func passThroughTLS(s *plan.Service, policy *networking.TrafficPolicy) {
	none := &networking.ClientTLSSettings{Mode: networking.ClientTLSSettings_DISABLE}
	switch {
	case policy.Tls.Mode != networking.ClientTLSSettings_SIMPLE:
		return
	case s.HasOnlyTLSPorts():
		policy.Tls = none
		return
	}
	for _, port := range s.Ports {
		if port.Protocol.IsTLS() {
			policy.PortLevelSettings = append(policy.PortLevelSettings, &networking.TrafficPolicy_PortTrafficPolicy{
				Port: &networking.PortSelector{Number: uint32(port.Port)}, Tls: none,
				LoadBalancer: policy.LoadBalancer, ConnectionPool: policy.ConnectionPool, OutlierDetection: policy.OutlierDetection,
			})
		}
	}
}

// balanceClusters sets how calls are spread over several clusters. Failover needs
// outlier detection that may eject every gateway of a cluster: Envoy's default
// limit of 10 % would keep the only one forever.
func balanceClusters(s *plan.Service, policy *networking.TrafficPolicy) {
	l := s.Locality
	if policy.OutlierDetection == nil {
		policy.OutlierDetection = outlierDetection(&routing.CircuitBreaking{}, false)
	}
	if policy.OutlierDetection.MaxEjectionPercent == 0 {
		policy.OutlierDetection.MaxEjectionPercent = 100
	}
	setting := &networking.LocalityLoadBalancerSetting{Enabled: wrapperspb.Bool(l.Mode == "local-first")}
	if l.Mode == "local-first" {
		for _, f := range l.Failover {
			setting.Failover = append(setting.Failover, &networking.LocalityLoadBalancerSetting_Failover{From: f.From, To: f.To})
		}
	}
	if policy.LoadBalancer == nil {
		policy.LoadBalancer = &networking.LoadBalancerSettings{}
	}
	policy.LoadBalancer.LocalityLbSetting = setting
}

// trafficPolicy returns a policy with a TLS mode and the intent's circuit
// breaking.
func trafficPolicy(s *plan.Service, mode networking.ClientTLSSettings_TLSmode, endpointsArePods bool) *networking.TrafficPolicy {
	policy := &networking.TrafficPolicy{Tls: &networking.ClientTLSSettings{Mode: mode}}
	if s.CircuitBreaking != nil {
		policy.ConnectionPool = connectionPool(s.CircuitBreaking, s.IsHTTP)
		policy.OutlierDetection = outlierDetection(s.CircuitBreaking, endpointsArePods)
	}
	return policy
}

func loadBalancerSettings(lb *routing.LoadBalancing) *networking.LoadBalancerSettings {
	out := &networking.LoadBalancerSettings{}
	if lb.Type != "" {
		out.LbPolicy = &networking.LoadBalancerSettings_Simple{
			Simple: networking.LoadBalancerSettings_SimpleLB(networking.LoadBalancerSettings_SimpleLB_value[lb.Type]),
		}
	}
	if lb.ConsistentHash != nil {
		out.LbPolicy = &networking.LoadBalancerSettings_ConsistentHash{ConsistentHash: consistentHash(lb.ConsistentHash)}
	}
	if lb.WarmupSeconds > 0 {
		// Every supported release reads this field. Releases before 1.25 don't know
		// its successor.
		//lint:ignore SA1019 for the older releases
		out.WarmupDurationSecs = durationpb.New(time.Duration(lb.WarmupSeconds) * time.Second)
	}
	return out
}

func consistentHash(h *routing.ConsistentHash) *networking.LoadBalancerSettings_ConsistentHashLB {
	out := &networking.LoadBalancerSettings_ConsistentHashLB{}
	switch {
	case h.HTTPHeader != "":
		out.HashKey = &networking.LoadBalancerSettings_ConsistentHashLB_HttpHeaderName{HttpHeaderName: h.HTTPHeader}
	case h.HTTPCookie != nil:
		out.HashKey = &networking.LoadBalancerSettings_ConsistentHashLB_HttpCookie{HttpCookie: &networking.LoadBalancerSettings_ConsistentHashLB_HTTPCookie{
			Name: h.HTTPCookie.Name, Path: h.HTTPCookie.Path, Ttl: cookieTTL(h.HTTPCookie.TTL),
		}}
	case h.HTTPQueryParameter != "":
		out.HashKey = &networking.LoadBalancerSettings_ConsistentHashLB_HttpQueryParameterName{HttpQueryParameterName: h.HTTPQueryParameter}
	case h.UseSourceIP:
		out.HashKey = &networking.LoadBalancerSettings_ConsistentHashLB_UseSourceIp{UseSourceIp: true}
	}
	if h.MinimumRingSize > 0 {
		out.HashAlgorithm = &networking.LoadBalancerSettings_ConsistentHashLB_RingHash_{
			RingHash: &networking.LoadBalancerSettings_ConsistentHashLB_RingHash{MinimumRingSize: h.MinimumRingSize},
		}
	}
	return out
}

// cookieTTL returns how long a cookie lives. Envoy makes a session cookie for 0,
// and no cookie when the field is not set.
func cookieTTL(ttl string) *durationpb.Duration {
	if ttl == "" {
		return durationpb.New(0)
	}
	return protoDuration(ttl)
}

func connectionPool(c *routing.CircuitBreaking, http bool) *networking.ConnectionPoolSettings {
	out := &networking.ConnectionPoolSettings{}
	if c.MaxConnections > 0 || c.ConnectTimeout != "" {
		out.Tcp = &networking.ConnectionPoolSettings_TCPSettings{
			MaxConnections: int32(c.MaxConnections), ConnectTimeout: protoDuration(c.ConnectTimeout),
		}
	}
	if http && (c.HTTP1MaxPendingRequests > 0 || c.HTTP2MaxRequests > 0 || c.MaxRequestsPerConnection > 0) {
		out.Http = &networking.ConnectionPoolSettings_HTTPSettings{
			Http1MaxPendingRequests:  int32(c.HTTP1MaxPendingRequests),
			Http2MaxRequests:         int32(c.HTTP2MaxRequests),
			MaxRequestsPerConnection: int32(c.MaxRequestsPerConnection),
		}
	}
	if out.Tcp == nil && out.Http == nil {
		return nil // Istio refuses an empty one
	}
	return out
}

// outlierDetection ejects endpoints that keep failing. A pod is ejected for any
// 5xx. Any other endpoint, a gateway or a Service address, stands for all
// instances of a cluster. The application's own 500s say nothing about that
// cluster, so only gateway errors eject the endpoint: 502, 503, 504 and failed
// connections. An intent that sets consecutive5xxErrors gets exactly that.
func outlierDetection(c *routing.CircuitBreaking, endpointsArePods bool) *networking.OutlierDetection {
	out := &networking.OutlierDetection{
		Consecutive_5XxErrors: wrapperspb.UInt32(defaultConsecutiveErrors),
		Interval:              protoDuration(c.Interval),
		BaseEjectionTime:      protoDuration(c.BaseEjectionTime),
		MaxEjectionPercent:    int32(c.MaxEjectionPercent),
	}
	switch {
	case c.Consecutive5xxErrors != nil:
		out.Consecutive_5XxErrors = wrapperspb.UInt32(uint32(*c.Consecutive5xxErrors))
	case !endpointsArePods:
		out.ConsecutiveGatewayErrors = wrapperspb.UInt32(defaultConsecutiveErrors)
		out.Consecutive_5XxErrors = wrapperspb.UInt32(0) // left out, Envoy would count 5
	}
	return out
}

// protoDuration parses a duration that the intent's validation has accepted. It
// returns nil for "".
func protoDuration(s string) *durationpb.Duration {
	d, err := time.ParseDuration(s)
	if err != nil {
		return nil
	}
	return durationpb.New(d)
}
