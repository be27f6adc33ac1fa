// Package proxy reads the configuration that an istiod serves to a sidecar or gateway. It requests clusters,
// endpoints, listeners and routes over plaintext ADS, as Envoy does, but does not require Envoy.
package proxy
