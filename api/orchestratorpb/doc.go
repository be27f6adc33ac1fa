// Package orchestratorpb is the contract with orchestrators that follow the nodes: the Go
// code of lifecycle.proto. After a change of that file, run
// `make generate`.
package orchestratorpb
