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
// An object's path is derived from its metadata, without contacting the hub. Fields that a [Form]
// does not mention keep their REST names and values, so a new spec field needs no change here.
//
// A Service lists its clients and routes inline, and a client lists its access points. Each list
// entry combines the metadata and spec fields in one object. An entry can also be written as a
// separate Client, Route or AccessPoint document. A Service or Client document describes all of its
// children, so applying it deletes any child that it does not list.
//
// [Decode] is the inverse of [Encode]: every stored object survives the round trip unchanged.
package document
