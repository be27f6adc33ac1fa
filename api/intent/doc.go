// Package intent defines the objects that the store keeps: their kinds, paths and metadata. Package internal/state
// stores them.
//
// An [Object] is a document, such as a service or a cluster, an entry that is derived from a service's document, such as
// a client, or a record that the hub writes. It has [Metadata], which is the same for all kinds, and a [Spec], which
// depends on its [Kind]. Its [Path] identifies the object everywhere and determines its kind. Most specs that users write
// are defined in package api/v1. Each other kind is defined in a file named after it.
//
// # Validation
//
// A write is validated in three layers. The first two run once, on the node that receives the request:
//
//   - Package api/document checks a document for unknown fields and wrong types, and the OpenAPI document checks
//     the bodies on EMCO's paths. A failure returns 400.
//   - [Object.Normalize] fills in defaults, then [Object.Validate] checks the object in isolation. A failure
//     returns 422 with all violations.
//   - Package internal/state checks the object against the other objects: references, unique names, roles and
//     preconditions. A failure returns 404, 409, 412 or 403.
//
// Before a write is proposed, its Istio objects are also generated and checked against Istio's own validation
// rules.
package intent
