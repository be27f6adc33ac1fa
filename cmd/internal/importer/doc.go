// Package importer moves a cluster's existing Istio configuration under Meshwright's management without
// affecting traffic.
//
// A [Plan] decides which objects become IstioResources, and which stay in the cluster (plan.go) because istiod
// or another controller needs them in the API server (apiserver.go). Once istiod receives the new copies over
// xDS, the user deletes the originals with the tool that created them.
//
// # Duplicate objects in istiod
//
// istiod merges its configuration sources by kind, namespace and name. If an object has two copies, istiod uses
// the copy from the first source, and falls back to the other copy when that one is deleted. The copies can
// therefore be swapped in any order, with these exceptions, which were found by testing with a real istiod:
//
//   - An EnvoyFilter is applied twice while there are two copies.
//   - A WasmPlugin has no effect unless istiod reads it from the API server.
//   - Workloads can register only with a WorkloadGroup in the API server.
//   - A copy from a config source has no status, so a ServiceEntry loses its allocated addresses.
//   - ztunnel is configured only from the API server.
//
// [resource.XDSLimitation] lists the objects that don't work over xDS, for both imports and writes.
//
// Istio releases before 1.30 lose a service when one of two copies of its ServiceEntry is deleted.
package importer
