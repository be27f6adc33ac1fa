// Package client is the Go client of Meshwright's REST API. The meshwright command uses it,
// and other programs may too.
//
// The methods of [Client] take the types of package intent, and return those of package
// response. [Client.Apply] writes documents.
// [Client.Do] and [Client.Get] reach the paths that have no method.
//
// If the server refuses a request, the error is a *[Problem]. If no server answers, it is an
// *[UnreachableError].
package client
