// Package kubernetes starts a real Kubernetes API server with the custom resource
// definitions of all objects that bundles have, and runs kubectl and helm against it.
// Tests that need it are in this folder.
//
//	cluster := Start(t)
//	cluster.Kubectl(t, manifests, "apply", "--server-side", "-f", "-")
//	cluster.StopAPIServer() // an outage
//	cluster.StartAPIServer(t)
//
// There are no nodes and no controllers: a Deployment gets no pods, a deleted Namespace
// stays, and a service account gets its tokens from "kubectl create token". Everything
// listens on loopback.
//
// The programs come from the PATH. Package pods has a cluster with a node.
package kubernetes
