// Package document converts between the documents of package [v1] and the objects that the store keeps, and names
// those objects for people.
//
// [Decode] reads a JSON value into the document's Go type, and rejects unknown fields and fields without a value. It
// then fills in the defaults, and splits the document into objects: a Service becomes one object for the service, and
// one for each client, access point and route. An object's path is derived from its document's metadata, without
// contacting the hub.
//
// Most kinds are stored with the spec that the user wrote, so a new field needs no change here. The exceptions are
// groups (group.go), clients (client.go) and lists of clusters (cluster.go).
//
// [Encode] is the inverse of [Decode]: every stored object survives the round trip unchanged.
package document
