// Package contextupdatepb defines the gRPC API that EMCO's orchestrator uses to call action controllers. It is
// generated from contextupdate.proto. Run `make generate` after changing that file.
package contextupdatepb
