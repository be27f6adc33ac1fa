// Package openapi contains the REST API's OpenAPI document and the code that reads it. The API uses the
// document for each operation's query parameters and roles, and for the schemas of request bodies other than
// documents. `meshwright explain` and editors use its schemas of documents.
//
// The document has three sources: paths.yaml.tmpl generates the paths, documents.yaml contains the schemas that
// `make generate` derives from package api/v1, and openapi.yaml contains the other components.
package openapi
