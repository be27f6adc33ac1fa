// Package kubernetes encodes and checks objects of Kubernetes kinds, and translates Istio routes to Gateway API
// routes.
package kubernetes
