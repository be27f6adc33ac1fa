// Package generate renders plans as Istio and Kubernetes objects.
//
// A renderer is a pure function of one part of a [plan.Unit]. It does not see the store, and
// does not change the objects of another renderer. Each file has one kind of object, or the
// objects that serve one purpose together, such as ingress.
//
// To generate another kind, such as Telemetry:
//
//  1. Add the facts that it needs to the plan, in package plan. Report problems there, too.
//  2. Write addTelemetry in a file of its own, and call it from generate.go.
//  3. If the plan now depends on other intents than its own unit, such as the groups in the same namespace, have
//     package affected find the unit when these change. If it depends on more of a cluster's record, extend [plan.ClusterClass].
//     If the [plan.RoutingPart] now depends on access points, extend affectsRouting in package affected.
//  4. Run go test ./snapshot/generate -update, and read the changes below testdata.
//  5. Package resource has every kind that istiod reads. Add any other kind to Types in snapshot/resource/type.go and to
//     snapshot/kubernetes/object.go.
//  6. If calls fail while an object of the kind is missing, clients must get it early and lose it late: give the kind a
//     place in pushOrders (server/order.go) and in retainers (snapshot/retain.go).
//  7. Give each new field a rule in snapshot/grant/fields.go. Until then tenants can't have it.
//  8. Run go test ./cmd/meshwright -run TestDocs -update: the documentation shows generated objects.
package generate
