package intent

// Format is the encoding version of a store's log and snapshots. The log itself records the store's current
// format, which is the newest one that all members support. Package internal/state upgrades it.
type Format byte

// Member is one node of the store, as another node sees it.
type Member struct {
	ID      string     `json:"id"`
	Address string     `json:"address"` // host:port that the other nodes connect to
	Role    MemberRole `json:"role"`
	Leader  bool       `json:"leader"`

	// The member itself reports the following fields. They are empty if it is unreachable.
	Reachable bool     `json:"reachable"`
	NotReady  string   `json:"missing,omitempty"` // why the member is not ready
	Revision  Revision `json:"revision"`          // the last revision that the member applied
	Lag       uint64   `json:"lag"`               // number of log entries that the member is behind the leader
	Format    Format   `json:"format"`            // the newest format that the member supports

	// EncryptionKey is the ID of the key that encrypts the member's data, or "" if the member has no key.
	EncryptionKey string `json:"encryptionKey,omitempty"`
}

// MemberRole specifies whether a member votes.
type MemberRole string

// Valid values of [MemberRole].
const (
	Voter       MemberRole = "voter"        // votes, and may become the leader
	ReadReplica MemberRole = "read-replica" // does not vote; a new member has this role until it has caught up
	RefusedNode MemberRole = "refused"      // is not a member: it asks to join an encrypted store without a key
)
