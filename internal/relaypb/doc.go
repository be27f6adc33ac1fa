// Package relaypb is the contract between a relay and its hub: the Go code of relay.proto.
// After a change of that file, run go generate ./internal/relaypb.
package relaypb

//go:generate sh -c "cd ../.. && go tool -modfile=proto.mod buf generate --path internal/relaypb"
