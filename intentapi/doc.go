// Package intentapi implements the REST API. It decodes writes and submits them to package pipeline, and it
// serves the stored objects, the clusters' bundles, and their delivery status.
//
// Every request passes through package rest, which authenticates the caller, checks the caller's roles,
// validates the query, and calls the route's handler. A handler is a function that takes a request and returns
// a response, and is in the file named after its subject. Package parse reads the documents in
// request bodies, and package response declares the response bodies.
//
// commit.go converts a request's query and headers into write options.
//
// Package emco adapts EMCO's URLs and files, and package emco/restapi has their handlers.
//
// To add a route:
//
//  1. Describe it in openapi/paths.yaml.tmpl, including the roles that may call it (x-roles). Query parameters
//     are validated against that description. The handler reads the body with r.ReadForm, which validates it
//     too. The roles that may read and write each kind are in api/intent/kindroles.go.
//  2. Add it to routes in routes.go. Declare its response body in api/response, whose documentation explains how
//     to generate the schema.
//  3. If the handler writes, call r.commit or r.Submit. The pipeline then checks the caller's roles, and the
//     outcome is recorded in the audit log. Any other write, such as a membership change, must call
//     r.AuthorizeLatest before the write and r.RecordOutcome after it.
//  4. Run go test ./intentapi, which reports anything that is still missing. With -update, TestRoles records
//     who may call the route, for review.
package intentapi
