// Package openapi holds the OpenAPI document of the REST API, and its only reader. The API
// takes from it the query parameters and roles of each operation and the schemas of request
// bodies, and `meshwright explain` the descriptions of fields.
//
// The document has two sources: openapi.yaml has the components, such as schemas, and
// paths.yaml.tmpl generates the paths.
package openapi
