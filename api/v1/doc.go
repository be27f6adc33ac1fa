// Package v1 defines the documents that users write. Start reading here.
//
//	apiVersion: meshwright.io/v1
//	kind: Service
//	metadata: {name: catalog, project: shop, group: prod}
//	spec:
//	  port: 8080
//	  protocol: HTTP
//	  clients:
//	  - till
//	  - name: frontend
//	    allow: [GET /items/*]
//	  routes:
//	  - {name: patient, timeout: 30s}
//
// Each kind is a struct in the file with its name. A [Cluster] describes a cluster, a [Group] places apps on
// clusters, and a [Service] says who may call an app, and how. Its clients, their allow and deny rules ([Rule]) and its
// routes are entries of the Service, not documents. Each setting has one spelling. Data that only EMCO's API needs is
// under the key emco (emco.go).
//
// Package api/document decodes documents, applies their defaults, and converts them to the stored form, which is
// package api/intent. The Validate methods check one spec in isolation. Package internal/rules checks everything that
// involves several objects.
//
// Only the JSON form of the documents is stable. The names and the layout of the Go types may change in any release.
//
// # Comments and tags
//
// A field's comment is its help text for users, so it refers to other fields by their JSON names. `make generate`
// copies it into the JSON Schema, the OpenAPI document, `meshwright explain` and docs/reference/fields.md.
//
//   - A field is required unless its json tag has omitempty or omitzero. Use omitzero if an empty list differs from
//     an omitted one.
//   - The jsonschema tag adds ranges, enumerations and defaults to the schema. Only minLength=1 is enforced by the
//     decoder. Check the others in Validate, which can explain what to do.
//   - The max tag overrides the size limit of [field.CheckSizes].
//
// # Adding a field to a Service
//
//  1. Add the field to [ServiceSpec], with a comment and a json tag that has omitempty. If all Services that describe one
//     Kubernetes Service must agree on it, tag it service:"shared".
//  2. Check it in [ServiceSpec.Validate], and add it to EMCO's form of a service in intentapi/emco/inbound.go.
//  3. The field is stored, so older nodes must not receive it. Run `go test ./internal/state -run StoredFields -update`. If the test says that
//     the format is final, add a format, as raftstore/DESIGN.md describes under Formats.
//  4. Use the field in package snapshot/plan, and render the result in package snapshot/generate. Apply its default there, so
//     that a document without the field stays unchanged.
//  5. Calls between clusters override parts of the traffic policy. Check entryTrafficPolicy and gatewayPolicy in
//     snapshot/generate/destinationrule.go.
//  6. If a change of the field closes open connections, add it to ConnectionSettings in package snapshot/plan, so that plans
//     say so.
//  7. Equivalent clusters share their results. If the field makes the output depend on another property of a cluster, add
//     that property to the keys in snapshot/plan/class.go and snapshot/review/internal/clusterclass/class.go.
//
// Then run `make generate` and `make test`, which reports the test cases that the field still lacks. A field that
// holds a private key must also be redacted from responses, in intentapi/secrets.
package v1
