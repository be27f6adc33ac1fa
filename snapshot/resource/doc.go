// Package resource defines the building blocks of a cluster's configuration: the Istio and Kubernetes object
// types, and the objects themselves, each of which is encoded and hashed once.
package resource
