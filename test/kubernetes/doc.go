// Package kubernetes starts a real Kubernetes API server with the CRDs for every kind that a bundle can
// contain, and runs kubectl and helm against it. The tests that need the API server are in this directory.
//
//	cluster := Start(t)
//	cluster.Kubectl(t, manifests, "apply", "--server-side", "-f", "-")
//	cluster.StopAPIServer() // an outage
//	cluster.StartAPIServer(t)
//
// There are no nodes and no controllers: a Deployment creates no pods, a deleted Namespace is never finalized,
// and service account tokens come from "kubectl create token". Everything listens on loopback.
//
// The programs are looked up in PATH. Package pods provides a cluster with a node.
package kubernetes
