// Package openapi contains the REST API's OpenAPI document and the code that reads it. The API uses the
// document for each operation's query parameters and roles, and for the schemas of request bodies. shortform.go
// derives the schemas of short documents from it, for `meshwright explain` and for editors.
//
// The document has two sources: openapi.yaml contains the components, such as schemas, and paths.yaml.tmpl
// generates the paths.
package openapi
