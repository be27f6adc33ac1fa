// Package response declares the bodies of the REST API's responses. The server encodes
// these types, and the Go client and the command line decode them. Each file holds the
// responses about one subject, and the OpenAPI document describes them field by field.
//
// The report that an installer sends about a bundle is here too. The objects that users write
// are in package intent, and errors in package problem.
package response
