// Package proxy reads the configuration that an istiod gives a sidecar or a gateway.
// It requests clusters, endpoints, listeners and routes over ADS without TLS, as an
// Envoy does, and needs no Envoy.
//
// Its models of filter chains, policies, waypoints and ztunnel judge only those calls that package
// traffic can't make, above all those of ambient mode.
package proxy
