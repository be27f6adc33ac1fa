// Package emco adapts the resources of EMCO, the Edge Multi-Cluster Orchestrator, to Meshwright's objects, so that
// Meshwright accepts EMCO's clients and files unchanged. Only this package and its subpackages know EMCO's tree of URLs.
//
// An EMCO resource is one of the following:
//
//   - A Meshwright object, or an entry of a service. [ParseURL] returns its path. The store applies the write of an
//     entry to the service's document.
//   - A [Part] of an object, such as a cluster's label or an app's placement in its group.
//   - A level of the tree that becomes part of a name: a composite app with its version, or a traffic group.
//   - An implied resource, which only provides a name and is not stored.
//   - An unsupported resource.
//
// [Decode] decodes a request, and [ParseResource] a document for emcoctl. Package restapi serves the URLs, and package
// contextupdate serves the orchestrator's gRPC calls.
package emco
