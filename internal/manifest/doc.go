// Package manifest reads the JSON and YAML in which users write objects. The
// REST API reads request bodies with it, and the client commands read files: both
// take the same input within the same bounds, and leave out the fields that a Kubernetes API
// server has added to an object.
package manifest
