package proxy

import (
	"fmt"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
)

// VirtualHost says where HTTP requests to some domains go.
type VirtualHost struct {
	Domains []string
	Routes  []string // the cluster or other action of each route, and its hash policy
}

// VirtualHost returns the virtual host of a domain in a route configuration, or nil.
func (c *Config) VirtualHost(route, domain string) *VirtualHost {
	for _, host := range c.Routes[route].GetVirtualHosts() {
		if !slices.Contains(host.GetDomains(), domain) {
			continue
		}
		out := &VirtualHost{Domains: slices.Sorted(slices.Values(host.GetDomains()))}
		for _, r := range host.GetRoutes() {
			out.Routes = append(out.Routes, formatRoute(r))
		}
		return out
	}
	return nil
}

func formatRoute(r *routev3.Route) string {
	action := r.GetRoute()
	if action == nil {
		return fmt.Sprintf("%T", r.GetAction())
	}
	text := action.GetCluster()
	for _, c := range action.GetWeightedClusters().GetClusters() {
		text += fmt.Sprintf("%s x %d ", c.GetName(), c.GetWeight().GetValue())
	}
	for _, p := range action.GetHashPolicy() {
		text += " by " + formatHashPolicy(p)
	}
	return strings.TrimSpace(text)
}

func formatHashPolicy(p *routev3.RouteAction_HashPolicy) string {
	switch {
	case p.GetHeader() != nil:
		return "header " + p.GetHeader().GetHeaderName()
	case p.GetCookie() != nil:
		return fmt.Sprintf("cookie %s path=%s ttl=%s", p.GetCookie().GetName(), p.GetCookie().GetPath(), p.GetCookie().GetTtl().AsDuration())
	case p.GetQueryParameter() != nil:
		return "parameter " + p.GetQueryParameter().GetName()
	case p.GetConnectionProperties().GetSourceIp():
		return "source"
	}
	return "unknown"
}

// tcpClusters returns the clusters of a TCP proxy, with their weights if there are
// several.
func tcpClusters(tcp *tcpv3.TcpProxy) string {
	text := []string{}
	for _, c := range tcp.GetWeightedClusters().GetClusters() {
		text = append(text, fmt.Sprintf("%s x %d", c.GetName(), c.GetWeight()))
	}
	return tcp.GetCluster() + strings.Join(text, " ")
}
