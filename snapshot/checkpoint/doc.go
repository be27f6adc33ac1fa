// Package checkpoint makes and checks the checkpoints of relays. A checkpoint says which
// resources a cluster should have at a revision of the store, by their hashes. With it, a
// relay knows that it has all of an update and nothing else, also after hours on its disk.
//
// It also holds the constants that both ends of the link between a relay and its hub share.
// relay.proto describes that link.
package checkpoint

// TypeURL is the type to which a relay subscribes last.
const TypeURL = "type.googleapis.com/meshwright.relay.v1.SignedCheckpoint"

// These are the keys of gRPC metadata of a relay's stream.
const (
	// VersionKey marks the stream of a relay. A relay sends the versions of the link that
	// it speaks, separated by commas. The hub answers with the one that they use.
	VersionKey = "meshwright-relay-version"
	// ClusterKey has the cluster whose configuration a relay asks for, provider/cluster.
	// Without it the relay gets that of the cluster in its certificate.
	ClusterKey = "meshwright-cluster"
)

// Version is the version of the link that this release speaks.
const Version = "1"
