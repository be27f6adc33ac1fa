// Package rules decides what a write may do to the stored objects, and what follows from it.
//
// [Decide] evaluates a [Command] against a [state.State], and returns the outcome for the replicated log.
// It runs only on the node that proposes the write, so a release can change any rule without affecting
// the writes that were acknowledged before. See docs/design/write-path.md.
//
// A transaction applies its operations (transact.go), and then checks the rules that concern several
// objects (validate.go). The rules about each kind of object are in the file of that name. The checks of
// generated Istio objects are in package intentapi/pipeline.
package rules
