// Package traffic tests intents with real calls, which pass through Envoy sidecars and gateways on stock Istio.
// Package mesh provides the clusters. Run the tests with make test-traffic.
package traffic
