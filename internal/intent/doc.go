// Package intent defines what users can ask of Meshwright, and the replicated
// state that holds it.
//
// # Objects and paths
//
// An [Object] is one object of the REST tree: a service (inbound intent), one of
// its clients, a cluster, and so on. It has [Metadata], which is the same for all
// kinds, and a [Spec], which depends on its [Kind]. Its [Path] is its REST path.
// The path identifies the object everywhere and determines its kind.
//
// # The set and its commands
//
// A [Set] is all objects at one [Revision]. It is immutable, so readers need no
// lock. A [Command] is one entry of the replicated log, and [Set.Apply] returns
// the Set after it. Apply uses nothing but its arguments: the package has no
// clock, random numbers, environment, logs or I/O. So every node that applies
// the same commands in the same order has the same Set.
//
// Besides the objects, a Set has a virtual address for each global host, what each
// cluster has acknowledged, and leases (store.go), the latest changes and idempotency
// keys (history.go), and the restrictions that deleted objects leave (restrictions.go).
// The history leads back to earlier Sets: [Set.AsOf] returns one. So whatever else the
// objects of clusters come to depend on must be in [SideEffects], or break the history.
//
// A rollout is a change that only some clusters get so far (rollout.go). The objects of a
// cluster are therefore generated from [Set.ForCluster].
//
// [Command.Encode] writes one byte for the [Format] and then the command, in CBOR
// with the names of the json tags. All members of a store must know the format
// that the store is at; features in command.go lists what each format added.
// Snapshots and backups consist of [Record] values in the same encoding.
//
// # Validation
//
// A write is validated in three layers. The first two run once, on the node
// that receives the request:
//
//   - The OpenAPI document (package intentapi/openapi) checks the shape of the
//     body: unknown fields and wrong types. The answer is 400.
//   - [Object.Normalize] fills in defaults, then [Object.Validate] checks the
//     object by itself. The answer is 422 with all violations.
//   - [Set.Apply] checks the object against all others: references, unique names,
//     roles and conditions. The answer is 404, 409, 412 or 403. This runs on every
//     node, so it must be deterministic and the same in all releases that may
//     run together.
//
// Before a write is proposed, package snapshot also generates its Istio objects
// and lets Istio's own rules validate them.
//
// # To add a field to an inbound intent
//
//  1. Add it to [InboundSpec] in inbound.go, with a json tag and omitempty.
//  2. Check it in InboundSpec.validate, with the checks of package field, and add a
//     legal and a refused case to testdata/validate/inbound.txt. If its value has a default or several
//     spellings, handle them in InboundSpec.normalize.
//  3. If it refers to other objects or must be unique, check that in
//     txn.checkInbound in uniqueness.go, with a scenario in testdata/apply.
//  4. Several inbounds may describe one service. If the field is about the service
//     itself, have [ServiceSpec] take it from any of them, and txn.checkService refuse
//     two that differ. Both are in service.go.
//  5. Add a row to features in command.go: older members refuse log entries with
//     fields that they don't know.
//  6. Describe it in InboundSpec of intentapi/openapi/openapi.yaml.
//  7. Use it in package snapshot/generate: p.spec, in the file of the Istio kind
//     that it changes. Add a golden case to the package's testdata.
//  8. Set it in inboundFields in internal/fleettest/inboundfields.go: TestRandomFleets
//     fails while no random fleet has the field.
//
// A field with a private key must also be hidden from answers: see privatekeys.go
// in package intentapi.
package intent
