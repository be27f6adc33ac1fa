// Package agentpb is the contract between an agent and its hub: the Go code of agent.proto.
// After a change of that file, run `make generate`.
package agentpb
