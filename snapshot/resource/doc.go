// Package resource holds the configuration of clusters: the types of Istio and
// Kubernetes objects, and the objects themselves, each encoded and hashed once.
package resource
