// Package checkpoint creates and verifies agent checkpoints. A checkpoint contains a hash of the resources that
// a cluster should have at a store revision. It lets an agent verify that it has a complete update and nothing
// else, even after the update has been on disk for hours.
//
// The package also defines the constants of the protocol between an agent and its hub, which agent.proto
// describes.
package checkpoint

// TypeURL is the xDS type URL that an agent subscribes to.
const TypeURL = "checkpoint"

// ListTypeURL is the type URL of the response that the hub sends to ask an agent to list its resources of
// certain types.
const ListTypeURL = "list"

// ShortVersion returns the abbreviated form of a type's version that an agent sends in its subscription. A
// prefix is sufficient because the checkpoint's hash covers the full version. If prefixes collide, the agent
// requests all resources.
func ShortVersion(version string) string { return version[:min(len(version), 8)] }

// VersionKey is the gRPC metadata key that identifies an agent's stream. The agent sends a comma-separated list
// of the protocol versions that it supports, and the hub responds with the version to use.
const VersionKey = "meshwright-agent-version"

// Version is the agent protocol version that this release supports.
const Version = "1"
