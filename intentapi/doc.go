// Package intentapi is the REST API. It decodes writes and submits them to package pipeline, and it
// serves the stored objects, the bundles of clusters, and their delivery status.
//
// Every request goes through package rest, which authenticates the caller, checks the
// roles and the query, and calls the route's handler. A handler is a function from a
// request to a response, and is in the file of its subject. Package codec turns bodies into
// objects, and package response declares the bodies of responses.
//
// commit.go turns a request's query and headers into the options of a write, and violations.go points
// errors into the request.
//
// Some resources of EMCO are parts of our objects, such as a label of a cluster. parts.go
// has their handlers, and package emco their forms.
//
// To add a route:
//
//  1. Describe it in openapi/paths.yaml.tmpl, with the roles that may call it
//     (x-roles). Query parameters are checked against the description. The
//     handler reads a body with r.ReadForm, which checks it.
//  2. Add it to routes in routes.go. Declare the body of its response in api/response.
//  3. If the handler writes, call r.commit or r.Submit: the
//     pipeline then checks the caller's roles, and the audit log gets the outcome. Any
//     other write, such as a change of the members, must call r.AuthorizeLatest before
//     and r.RecordOutcome after it.
//  4. Run go test ./intentapi: it names whatever is still missing. With -update,
//     TestRoles writes down who may call the route, for review.
package intentapi
