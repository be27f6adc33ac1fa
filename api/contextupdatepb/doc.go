// Package contextupdatepb is the contract by which EMCO's orchestrator calls action
// controllers: the Go code of contextupdate.proto. After a change of that file, run
// `make generate`.
package contextupdatepb
