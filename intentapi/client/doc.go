// Package client is the Go client for Meshwright's REST API. The meshwright command uses it, and other programs
// may too.
//
// The methods of [Client] take types from package intent, and return types from package response.
// [Client.Apply] writes documents. Use [Client.Do] and [Client.Get] for paths that have no dedicated method.
//
// A resource installer uses [Client.Bundle] and [Client.ReportBundle].
//
// If the hub rejects a request, the error is a *[Problem]. If the hub does not respond, the error is an
// *[UnreachableError].
package client
