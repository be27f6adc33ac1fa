package proxy

import (
	"fmt"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
)

func formatRoute(r *routev3.Route) string {
	action := r.GetRoute()
	if action == nil {
		return fmt.Sprintf("%T", r.GetAction())
	}
	text := action.GetCluster()
	for _, c := range action.GetWeightedClusters().GetClusters() {
		text += fmt.Sprintf("%s x %d ", c.GetName(), c.GetWeight().GetValue())
	}
	return strings.TrimSpace(text)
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
