// Package response declares the bodies of the REST API's responses. The hub encodes these types, and the Go
// client and the CLI decode them. Each file holds the responses for one subject, and the OpenAPI document
// describes them field by field.
//
// The package also declares the report that an installer sends about a bundle. The objects that users write are
// in package intent, and errors are in package problem.
package response
