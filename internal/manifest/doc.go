// Package manifest parses the JSON and YAML in which users write objects. The REST API uses it for request
// bodies and the CLI uses it for files, so both accept the same input with the same limits, and both drop the
// fields that a Kubernetes API server adds to an object.
package manifest
