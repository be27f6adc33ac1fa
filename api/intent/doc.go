// Package intent defines the objects of the REST API: their kinds, paths, fields,
// defaults and validation. Package internal/state stores them.
//
// An [Object] is one object of the REST tree: a service (inbound intent), one of
// its clients, a cluster, and so on. It has [Metadata], which is the same for all
// kinds, and a [Spec], which depends on its [Kind]. Its [Path] is its REST path.
// The path identifies the object everywhere and determines its kind. Each kind has
// a file of its name.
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
//   - Package internal/state checks the object against all others: references, unique
//     names, roles and conditions. The answer is 404, 409, 412 or 403.
//
// Before a write is proposed, its Istio objects are also generated and validated by
// Istio's own rules.
//
// # To add a field to an inbound intent
//
//  1. In service.go, add it to [ServiceSpec] with a json tag and omitempty, give it its
//     default in normalize, and check it in validate. If the service intents of one service must
//     agree on it, add the tag service:"shared".
//  2. Describe it in InboundSpec of intentapi/openapi/openapi.yaml.
//  3. Carry it into the plan, in package snapshot/plan.
//  4. Render it in package snapshot/generate, in the file of the kind that it changes.
//
// Then run the tests. They name the test cases that the field still lacks. A field
// with a private key must also be hidden from answers, in intentapi/codec/privatekey.go.
package intent
