// Package admit says what the policies of some pods admit, as Istio and Kubernetes evaluate them. It reads no State.
//
//   - [Evaluation.Authorize] judges one request, and names the deciding policy.
//   - [Evaluation.Decide] returns all that one caller may do at one port.
package admit
