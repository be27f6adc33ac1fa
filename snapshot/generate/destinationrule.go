package generate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

const (
	// defaultConsecutiveErrors is how many error responses in a row eject an endpoint.
	defaultConsecutiveErrors = 5

	// failoverConnectFailures is how many failed connections in a row eject an endpoint where
	// another cluster can take its calls. Istio tries a call three times, so the call that finds
	// the endpoint dead still succeeds.
	failoverConnectFailures = 2

	// failoverConnectTimeout is long enough for a TLS handshake across the world after a lost SYN.
	failoverConnectTimeout = 2 * time.Second

	// DefaultIdleTimeout is the time after which Envoy closes an idle connection.
	DefaultIdleTimeout = time.Hour
)

// addDestinationRules adds the rules that say how callers connect: one for the service's
// Kubernetes name where the service runs, and one for the global name in every namespace
// that has an entry for the global name.
//
// An east-west gateway makes its filter chains from the rule in its namespace. That rule
// must have every subset that a client on any cluster may ask for, or there is no chain
// for the subset.
func addDestinationRules(s *plan.Service, out output) {
	if s.IsLocal {
		addRule(s, s.Namespace, roleService, podRule(s, s.KubernetesHost), newSubsets(s.Subsets), nil, out)
	}
	if s.Ambient.IsServed() && !s.HasKubernetesHost() { // see addPodEntry
		addRule(s, s.Namespace, roleMain, podRule(s, s.Host), newSubsets(s.Ambient.Subsets), nil, out)
	}
	addEntryRules(s, slices.Concat(s.Entries, s.IngressEntries, s.RetainedEntries), out)
}

// addEntryRules adds the rules for the hosts of some entries.
func addEntryRules(s *plan.Service, entries []plan.Entry, out output) {
	for _, e := range entries {
		spec := &networking.DestinationRule{Host: e.Host, TrafficPolicy: entryTrafficPolicy(s, &e, plan.Subset{}), ExportTo: []string{"."}}
		addRule(s, e.VisibleTo, entryRole(&e), spec, entrySubsets(s, &e), e.Clients, out)
		if s.Alias() != "" {
			addRule(s, e.VisibleTo, roleKubernetesAlias, aliasRule(s), nil, e.Clients, out)
		}
	}
}

// addRule adds a rule with some subsets, which come from the routing rules.
func addRule(s *plan.Service, namespace string, role naming.Role, spec *networking.DestinationRule, subsets []*networking.Subset, origins []intent.Path, out output) {
	if spec.Subsets = subsets; len(subsets) > 0 {
		origins = slices.Concat(origins, s.RoutingRules)
	}
	out.add(resource.DestinationRule, namespace, role, spec, origins...)
}

func newSubsets(subsets []plan.Subset) []*networking.Subset {
	var out []*networking.Subset
	for _, subset := range subsets {
		out = append(out, &networking.Subset{Name: subset.Name, Labels: subsetLabels(subset)})
	}
	return out
}

// entrySubsets returns the subsets of an entry's host, with the traffic policies that differ from the host's.
func entrySubsets(s *plan.Service, e *plan.Entry) []*networking.Subset {
	out := newSubsets(e.Subsets)
	for i, subset := range e.Subsets {
		if subset.IsRemote || e.IsForIngress {
			out[i].TrafficPolicy = entryTrafficPolicy(s, e, subset)
		}
		if subset.IsRemote && !e.IsOrderedByLabels() {
			out[i].Labels = map[string]string{remoteLabel: "true"} // pods can't come last, so they are left out
		}
	}
	return out
}

// subsetLabels returns the labels of the endpoints that a subset selects.
func subsetLabels(subset plan.Subset) map[string]string {
	if subset.Cluster != "" {
		return map[string]string{clusterLabel: naming.Cluster(subset.Cluster)}
	}
	return subset.Version
}

// podRule returns the rule for a host whose endpoints are the pods on this cluster.
func podRule(s *plan.Service, host string) *networking.DestinationRule {
	policy := trafficPolicy(s, clientTLSMode(s.TLSMode), s.Keepalive, true)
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
			Sni:  serverName(s, port, ""),
		}))
	}
	return spec
}

// serverName returns the SNI by which east-west gateways know a port and a subset of a service.
func serverName(s *plan.Service, port intent.ServicePort, subset string) string {
	return fmt.Sprintf("outbound_.%d_.%s_.%s", port.Port, subset, s.Host)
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

// entryTrafficPolicy returns the traffic policy for a subset of an entry's host. A subset without
// a name stands for the whole host.
func entryTrafficPolicy(s *plan.Service, e *plan.Entry, subset plan.Subset) *networking.TrafficPolicy {
	mode := clientTLSMode(e.TLSMode)
	if e.IsForGateway {
		// Callers have the limits and the outlier detection, not the gateway. It sees no calls, so
		// a short idle timeout would cut off slow answers.
		policy := &networking.TrafficPolicy{Tls: &networking.ClientTLSSettings{Mode: mode}}
		if idle := protoDuration(s.IdleTimeout); idle.AsDuration() > DefaultIdleTimeout {
			tcpSettings(policy).IdleTimeout = idle
		}
		return policy
	}
	policy := trafficPolicy(s, mode, e.Keepalive, e.SelectsPods && !e.CrossesClusters())
	if e.LoadBalancing != nil {
		policy.LoadBalancer = loadBalancerSettings(e.LoadBalancing)
	}
	if e.CanFailOver() {
		detectFailures(policy)
		if policy.LoadBalancer == nil {
			policy.LoadBalancer = &networking.LoadBalancerSettings{}
		}
		policy.LoadBalancer.LocalityLbSetting = localitySetting(s, e, subset)
	}
	if e.IsForIngress || e.Instance != "" && e.CrossesClusters() { // gateways don't know its host
		for _, port := range s.Ports {
			setPortTLS(policy, port, &networking.ClientTLSSettings{Mode: mode, Sni: serverName(s, port, subset.Name)})
		}
	}
	passThroughTLS(s, policy)
	return policy
}

// setPortTLS gives a port other TLS settings. Port settings replace the whole policy, so the
// rest of it is repeated there.
func setPortTLS(policy *networking.TrafficPolicy, port intent.ServicePort, tls *networking.ClientTLSSettings) {
	policy.PortLevelSettings = append(policy.PortLevelSettings, &networking.TrafficPolicy_PortTrafficPolicy{
		Port: &networking.PortSelector{Number: uint32(port.Port)}, Tls: tls,
		LoadBalancer: policy.LoadBalancer, ConnectionPool: policy.ConnectionPool, OutlierDetection: policy.OutlierDetection,
	})
}

// passThroughTLS turns off TLS of the proxies on ports where the apps themselves use TLS:
// it would wrap one TLS connection in another.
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
			setPortTLS(policy, port, none)
		}
	}
}

// detectFailures makes proxies leave a cluster that fails, also if its link only drops packets.
// Keepalive and [addUserTimeouts] end the connections that are open.
//
// Every gateway of a cluster may be ejected: Envoy's default limit of 10 % would keep the only one
// forever. If all endpoints are ejected, proxies use all, so that an ejection never causes an outage.
func detectFailures(policy *networking.TrafficPolicy) {
	if tcp := tcpSettings(policy); tcp.ConnectTimeout == nil {
		tcp.ConnectTimeout = durationpb.New(failoverConnectTimeout)
	}
	if policy.OutlierDetection == nil {
		policy.OutlierDetection = outlierDetection(&routing.CircuitBreaking{}, false)
	}
	d := policy.OutlierDetection
	d.MaxEjectionPercent, d.MinHealthPercent = cmp.Or(d.MaxEjectionPercent, 100), 1
	d.SplitExternalLocalOriginErrors, d.ConsecutiveLocalOriginFailures = true, wrapperspb.UInt32(failoverConnectFailures)
}

// localitySetting returns the order in which proxies use the endpoints of a subset.
func localitySetting(s *plan.Service, e *plan.Entry, subset plan.Subset) *networking.LocalityLoadBalancerSetting {
	setting := &networking.LocalityLoadBalancerSetting{Enabled: wrapperspb.Bool(true)}
	isOrdered := s.Locality.Mode == "local-first" || s.Locality.Mode == "weighted" && e.HasPodsAndGateways()
	switch {
	case !isOrdered, subset.IsRemote && !e.IsOrderedByLabels():
		setting.Enabled = wrapperspb.Bool(false)
	case subset.IsRemote:
		setting.FailoverPriority = []string{remoteLabel + "=true"}
	case e.IsOrderedByLabels():
		// The earlier an endpoint differs from the caller in these labels, the later it is used.
		// Callers and pods have none of them.
		farthest := slices.MaxFunc(e.Endpoints, func(a, b plan.Endpoint) int { return a.Distance - b.Distance })
		for distance := farthest.Distance; distance >= 0; distance-- {
			setting.FailoverPriority = append(setting.FailoverPriority, distanceLabel(distance))
		}
	default:
		for _, f := range s.Locality.Failover {
			setting.Failover = append(setting.Failover, &networking.LocalityLoadBalancerSetting_Failover{From: f.From, To: f.To})
		}
	}
	return setting
}

// trafficPolicy returns a policy with a TLS mode, a keepalive that may be nil, and the intent's
// circuit breaking and idle timeout.
func trafficPolicy(s *plan.Service, mode networking.ClientTLSSettings_TLSmode, k *plan.Keepalive, endpointsArePods bool) *networking.TrafficPolicy {
	policy := &networking.TrafficPolicy{Tls: &networking.ClientTLSSettings{Mode: mode}}
	if mode == networking.ClientTLSSettings_SIMPLE {
		// Without them Istio expects a SPIFFE identity for the global name, and accepts any name on a TCP port.
		policy.Tls.SubjectAltNames = sorted.Unique([]string{s.Host, s.KubernetesHost})
	}
	if s.CircuitBreaking != nil {
		policy.ConnectionPool = connectionPool(s.CircuitBreaking, s.IsHTTP)
		policy.OutlierDetection = outlierDetection(s.CircuitBreaking, endpointsArePods)
	}
	if k != nil {
		tcpSettings(policy).TcpKeepalive = &networking.ConnectionPoolSettings_TCPSettings_TcpKeepalive{
			Time: durationpb.New(k.Time), Interval: durationpb.New(k.Interval), Probes: uint32(k.Probes),
		}
	}
	if s.IdleTimeout != "" {
		tcpSettings(policy).IdleTimeout = protoDuration(s.IdleTimeout)
	}
	return policy
}

// tcpSettings returns the TCP settings of a policy, and adds them if it has none.
func tcpSettings(policy *networking.TrafficPolicy) *networking.ConnectionPoolSettings_TCPSettings {
	if policy.ConnectionPool == nil {
		policy.ConnectionPool = &networking.ConnectionPoolSettings{}
	}
	if policy.ConnectionPool.Tcp == nil {
		policy.ConnectionPool.Tcp = &networking.ConnectionPoolSettings_TCPSettings{}
	}
	return policy.ConnectionPool.Tcp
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
		//nolint:staticcheck // Older releases have only the deprecated field.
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
