package proxy

import (
	"cmp"
	"slices"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
)

// FilterChain is one filter chain of a gateway: which connections it accepts, and where
// it sends them.
type FilterChain struct {
	Port           int
	ServerNames    string   // server names that the chain matches, comma-separated
	Secret         string   // secret with the gateway's certificate; "" if the gateway does not terminate TLS
	ClientCASecret string   // secret with the CA that verifies client certificates
	Clusters       []string // sorted destinations: "host cluster" for HTTP, otherwise the cluster
}

// FilterChains returns a gateway's filter chains, sorted by port and server name.
func (c *Config) FilterChains() []FilterChain {
	var out []FilterChain
	for _, l := range c.Listeners {
		chains := slices.Clone(l.GetFilterChains())
		if l.GetDefaultFilterChain() != nil {
			chains = append(chains, l.GetDefaultFilterChain())
		}
		for _, chain := range chains {
			e := FilterChain{
				Port:        int(l.GetAddress().GetSocketAddress().GetPortValue()),
				ServerNames: strings.Join(chain.GetFilterChainMatch().GetServerNames(), ","),
				Clusters:    c.clustersOf(chain),
			}
			e.Secret, e.ClientCASecret = secretsOf(chain)
			out = append(out, e)
		}
	}
	slices.SortFunc(out, func(a, b FilterChain) int {
		return cmp.Or(cmp.Compare(a.Port, b.Port), cmp.Compare(a.ServerNames, b.ServerNames))
	})
	return out
}

// secretsOf returns the names of the secrets that a filter chain uses to terminate
// TLS.
func secretsOf(chain *listenerv3.FilterChain) (own, authority string) {
	var tls tlsv3.DownstreamTlsContext
	if chain.GetTransportSocket().GetTypedConfig().UnmarshalTo(&tls) != nil {
		return "", ""
	}
	for _, s := range tls.GetCommonTlsContext().GetTlsCertificateSdsSecretConfigs() {
		own = s.GetName()
	}
	if tls.GetRequireClientCertificate().GetValue() {
		authority = tls.GetCommonTlsContext().GetCombinedValidationContext().GetValidationContextSdsSecretConfig().GetName()
	}
	return own, authority
}

// clustersOf returns the clusters to which a filter chain sends connections or
// requests.
func (c *Config) clustersOf(chain *listenerv3.FilterChain) []string {
	var out []string
	for _, filter := range chain.GetFilters() {
		var tcp tcpv3.TcpProxy
		if filter.GetTypedConfig().UnmarshalTo(&tcp) == nil {
			out = append(out, tcpClusters(&tcp))
		}
		var hcm hcmv3.HttpConnectionManager
		if filter.GetTypedConfig().UnmarshalTo(&hcm) != nil {
			continue
		}
		for _, host := range c.Routes[hcm.GetRds().GetRouteConfigName()].GetVirtualHosts() {
			for _, route := range host.GetRoutes() {
				out = append(out, host.GetDomains()[0]+" "+formatRoute(route))
			}
		}
	}
	slices.Sort(out)
	return out
}
