// Package gatewayapi tests how Istio translates the generated Kubernetes Gateway API objects. It is a separate
// package because it links most of istiod.
package gatewayapi
