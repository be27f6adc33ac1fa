// Package traffic judges intents by real calls: Envoy sidecars and gateways on a stock Istio carry
// them. Package mesh provides the clusters. Run the tests with make test-traffic.
package traffic
