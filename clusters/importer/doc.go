// Package importer brings the configuration that a cluster already has under Meshwright's care,
// without a moment's change in traffic.
//
// A [Plan] says which objects become Istio resources, and which stay where they are (plan.go),
// because istiod or another controller needs them in the API server (apiserver.go).
// Once istiod gets the new copies over xDS, a [HandOver] deletes the old ones from the API server
// (handover.go), and [TakeBack] creates them again (backup.go).
//
// # Duplicate objects in istiod
//
// istiod merges its configuration sources by kind, namespace and name: of two copies it uses that
// of the first source, and when one goes it goes on with the other. So the copies can be
// exchanged in any order, with these exceptions, which tests with a real istiod have shown:
//
//   - An EnvoyFilter is applied twice while there are two copies.
//   - A WasmPlugin has no effect unless istiod reads it from the API server.
//   - Workloads register only with a WorkloadGroup of the API server.
//   - A copy from a config source has no status, so a ServiceEntry loses its allocated addresses.
//   - ztunnel is configured from the API server alone.
//
// Releases before 1.30 lose a service when one of two copies of its ServiceEntry is deleted.
package importer
