// Package rules decides whether a write is admitted, and which further changes result from it.
//
// [Decide] evaluates a [Command] against a [state.State], and returns the outcome for the replicated log. It
// runs only on the node that proposes the write, so a release can change any rule without affecting writes that
// were already committed. See docs/design/write-path.md.
//
// A transaction applies its operations (transact.go), and then checks the rules that involve several objects
// (validate.go). The rules for each kind of object are in the file named after the kind. Generated Istio
// objects are checked in package intentapi/pipeline.
package rules
