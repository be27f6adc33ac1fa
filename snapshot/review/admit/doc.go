// Package admit says what the policies of some pods admit, as Istio and Kubernetes evaluate them. It reads only generated and
// raw objects, and never the documents that they come from. The caller selects the objects that apply to the pods.
//
// # The meaning of a decision
//
// A call is admitted if it passes each of these steps. [Call.Verdict] takes them all.
//
//  1. The network ([Network.Admits]). If a NetworkPolicy restricts ingress, a rule of any such policy must match the peer and
//     the port. Pods without a proxy have only this step.
//  2. The connection ([Evaluation.Connect]). The PeerAuthentications give the port a mode. STRICT needs mutual TLS, DISABLE refuses
//     it, and PERMISSIVE, the default, accepts both. Only mutual TLS gives the caller an [Identity].
//  3. The path ([Evaluation.Authorize], like the next steps). The proxy normalizes it. The generated path filter also merges
//     slashes, and refuses encoded slashes.
//  4. CUSTOM policies. If a rule matches, an external authorizer may refuse the call.
//  5. DENY policies. If a rule matches, the call is refused.
//  6. ALLOW policies. If there is one, even without rules, a rule of any of them must match.
//
// A rule matches if one of its sources, one of its operations and all of its conditions do. A field matches if one of its values
// does, and none of its negated values. On a port that is not HTTP, an ALLOW rule that needs HTTP is dropped, and a DENY rule
// loses its HTTP fields, so it refuses more. A dry-run policy has no effect. A token counts as valid.
//
// A verdict is unknown if it depends on something that the question omits, such as the request or the caller's service account,
// on an external authorizer, on Istio's release, or on a policy with a [Object.Doubt], such as one that selects only some of the pods.
//
// In the example, a DENY rule names a method and a path, but no port. It refuses a request whose path leads there after
// normalization, and also every connection to a TCP port.
//
// # Three questions
//
//   - [Call.Verdict] judges one call. Package why takes the steps one by one, to name the deciding policy.
//   - [Evaluation.Decide] returns all that one caller may do at one port, for the graph and the plan.
//   - [Gain] returns a call that one set of policies admits and another refuses.
//
// All three use the matcher in attribute.go. TestAdmitAgreesWithEnvoy in test/traffic compares the first and the last with a real
// proxy. The model differs from Istio in two ways: a method in a request is always in upper case, and cluster.local is the only
// alias of the cluster's trust domain.
package admit
