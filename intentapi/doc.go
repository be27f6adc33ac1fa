// Package intentapi is the REST API: it validates what users write, proposes it
// to the store, and shows what is stored, what each cluster gets, and how far the
// delivery has come.
//
// Every request goes through package rest, which authenticates the caller, checks the
// roles and the query, and calls the route's handler. A handler is a function from a
// request to a response. Package codec turns bodies into objects, and package bundle
// writes what clusters get in the formats of installers.
//
// Some resources of EMCO are parts of our objects, such as a label of a cluster. parts.go
// has their handlers, and package emco their forms.
//
// To add a route:
//
//  1. Describe it in openapi/paths.yaml.tmpl, with the roles that may call it
//     (x-roles). Query parameters are checked against the description. The
//     handler reads a body with r.ReadForm, which checks it.
//  2. Add it to routes in routes.go. Its handler goes into the file of its subject.
//  3. If the handler writes, send an [state.Command] with r.commit or r.Propose: the
//     store then checks the caller's roles, and the audit log gets the outcome. Any
//     other write, such as a change of the members, must call r.AuthorizeLatest before
//     and r.RecordOutcome after it.
//  4. Run go test ./intentapi: it names whatever is still missing. With -update,
//     TestRoles writes down who may call the route, for review.
package intentapi
