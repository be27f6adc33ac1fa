// Package gatewayapi tests how Istio translates the generated objects of the
// Kubernetes Gateway API. It is a package of its own because it links most of
// istiod.
package gatewayapi
