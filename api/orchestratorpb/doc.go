// Package orchestratorpb defines the gRPC API for orchestrators that follow the hub's nodes. It is generated
// from lifecycle.proto. Run `make generate` after changing that file.
package orchestratorpb
