// Package openapi contains the REST API's OpenAPI document and the code that reads it. The API uses the
// document for each operation's query parameters and roles, and for the schemas of request bodies other than
// documents. `meshwright explain` and editors use its schemas of documents.
//
// The document has four sources. paths.yaml.tmpl generates the paths. `make generate` derives the schemas in
// documents.yaml from package api/v1, and the schemas in responses.yaml from package api/response. openapi.yaml
// contains the other components.
package openapi
