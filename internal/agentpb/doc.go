// Package agentpb defines the gRPC API between an agent and its hub. It is generated from agent.proto. Run
// `make generate` after changing that file.
package agentpb
