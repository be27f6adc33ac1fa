// Package ambient has the limits and the API of Istio's ambient mode: the policies that ztunnel
// enforces, and the labels and Gateways of waypoints. It is pure. Package
// generate decides where these objects go.
//
// These facts are from the source of Istio 1.31 and of its ztunnel, and test/kubernetes checks those of
// istiod:
//
//   - istiod configures ztunnel from the Kubernetes API server alone, never from a config source.
//   - ztunnel drops an ALLOW rule that it can't evaluate, and ignores such fields of a DENY rule. If that
//     leaves an operation or a condition empty, the rule denies nothing.
//   - Sidecars never call a waypoint, and ingress gateways only if the Service has a label.
//   - A waypoint sees the port of the service, and the pods see the identity of the waypoint.
//   - ztunnel ignores exportTo. Of the services at one address it takes that of the caller's namespace.
package ambient
