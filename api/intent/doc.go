// Package intent defines the objects of the REST API: their kinds, paths, fields, defaults and validation.
// Package internal/state stores them.
//
// An [Object] is one object in the REST tree, such as a service, one of its clients, or a cluster. It has
// [Metadata], which is the same for all kinds, and a [Spec], which depends on its [Kind]. Its [Path] is its
// REST path, which identifies the object everywhere and determines its kind. Each kind is defined in a file
// named after it.
//
// # Validation
//
// A write is validated in three layers. The first two run once, on the node that receives the request:
//
//   - The OpenAPI document (package intentapi/openapi) checks the body for unknown fields and wrong types. A
//     failure returns 400.
//   - [Object.Normalize] fills in defaults, then [Object.Validate] checks the object in isolation. A failure
//     returns 422 with all violations.
//   - Package internal/state checks the object against the other objects: references, unique names, roles and
//     preconditions. A failure returns 404, 409, 412 or 403.
//
// Before a write is proposed, its Istio objects are also generated and checked against Istio's own validation
// rules.
//
// # Adding a field to a service
//
//  1. In service.go, add the field to [ServiceSpec] with a json tag and omitempty.
//
//  2. Set its default in normalize and check it in validate.
//
//  3. If all intents for one service must agree on it, tag it service:"shared".
//
//  4. Describe it in InboundSpec in intentapi/openapi/openapi.yaml.
//
//  5. Copy it into the plan, in package snapshot/plan.
//
//  6. Render it in package snapshot/generate, in the file for the affected Istio kind.
//
// Then run the tests, which report the test cases that the field still lacks. A field that holds a private key
// must also be redacted from responses, in intentapi/codec/privatekey.go.
package intent
