// Package relaypb is the contract between a relay and its hub: the Go code of relay.proto.
// After a change of that file, run `make generate`.
package relaypb
