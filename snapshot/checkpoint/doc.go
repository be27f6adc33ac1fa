// Package checkpoint makes and checks the checkpoints of agents. A checkpoint says which
// resources a cluster should have at a revision of the store, by their hashes. With it, an
// agent knows that it has all of an update and nothing else, also after hours on its disk.
//
// It also holds the constants that both ends of the link between an agent and its hub share.
// agent.proto describes that link.
package checkpoint

// TypeURL is the type to which an agent subscribes.
const TypeURL = "checkpoint"

// ListTypeURL is the type of the response by which a hub asks an agent to list its resources of
// some types.
const ListTypeURL = "list"

// ShortVersion returns the version of a type as an agent names it in its subscription. A prefix is
// enough, because the hash in the checkpoint covers the whole version:
// after a collision the agent asks for everything.
func ShortVersion(version string) string { return version[:min(len(version), 8)] }

// VersionKey is the gRPC metadata that marks the stream of an agent. An agent sends the versions of the
// link that it speaks, separated by commas. The hub answers with the one that they use.
const VersionKey = "meshwright-agent-version"

// Version is the version of the link that this release speaks.
const Version = "1"
