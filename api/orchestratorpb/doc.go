// Package orchestratorpb is the contract with orchestrators that follow the nodes: the Go
// code of lifecycle.proto. After a change of that file, run
// go generate ./api/orchestratorpb.
package orchestratorpb

//go:generate sh -c "cd ../.. && go tool -modfile=proto.mod buf generate --path api/orchestratorpb"
