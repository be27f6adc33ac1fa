// Package document converts between the objects of the REST API and their short form: documents
// with apiVersion, kind, metadata and spec, as Kubernetes users write them.
//
//	apiVersion: meshwright.io/v1
//	kind: Group
//	metadata: {name: prod, project: shop}
//	spec:
//	  apps:
//	    catalog:
//	      labels: {app.kubernetes.io/name: catalog}
//	  placements:
//	  - {apps: [catalog], clusters: [shop-1, acme/center]}
//	  - {apps: [frontend, till], selector: {tier: shop}}
//	---
//	apiVersion: meshwright.io/v1
//	kind: Service
//	metadata: {name: catalog, project: shop, group: prod}
//	spec:
//	  port: 8080
//	  clients:
//	  - till
//	  - name: frontend
//	    allow: [GET /items/*]
//	  routes:
//	  - {name: patient, timeout: 30s}
//
// The metadata determines the path of an object, without a server. A field that a [Form] does not
// mention has its REST name and value, so a new field of a spec needs no change here.
//
// A Service has its clients and routes in lists, and a client its access points. An entry of such
// a list has the fields of metadata and spec side by side. It may also be a document of its own: a
// Client, a Route or an AccessPoint. A Service or Client describes all that is within it, so
// applying it deletes the rest.
//
// [Decode] and [Encode] are inverse: every stored object has a document that gives it back exactly.
package document
