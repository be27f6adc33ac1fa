// Package ambient describes the API and limitations of Istio's ambient mode: the policies that ztunnel
// enforces, and the labels and Gateways for waypoints. Its functions are pure. Package generate decides where
// the objects go.
//
// The following behavior was determined from the source of Istio 1.31 and its ztunnel. The tests in
// test/kubernetes verify the points that concern istiod.
//
//   - istiod configures ztunnel only from the Kubernetes API server, never from a config source.
//   - ztunnel drops an ALLOW rule that has a field that it can't evaluate, and ignores such fields in a DENY
//     rule. If this leaves an operation or a condition empty, the rule denies nothing.
//   - Sidecars never send calls through a waypoint. Ingress gateways do so only if the Service opts in with a
//     label.
//   - A waypoint sees the service's port, and the pods see the waypoint's identity.
//   - ztunnel ignores exportTo. If several services share an address, it picks the one in the caller's
//     namespace.
package ambient
