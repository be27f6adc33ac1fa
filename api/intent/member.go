package intent

// Format is the version of the encoding of a store's log and snapshots. The log
// itself says which format the store is at: the newest one that all members
// know. Package internal/state upgrades it.
type Format byte

// Member is one node of the store, as another node sees it.
type Member struct {
	ID      string     `json:"id"`
	Address string     `json:"address"` // host:port for the other nodes
	Role    MemberRole `json:"role"`
	Leader  bool       `json:"leader"`

	// The member itself reports these. They are empty if it can't be reached.
	Reachable bool     `json:"reachable"`
	NotReady  string   `json:"missing,omitempty"` // why it is not ready
	Revision  Revision `json:"revision"`          // that it has applied
	Lag       uint64   `json:"lag"`               // log entries that it is behind the leader
	Format    Format   `json:"format"`            // newest format that it knows
}

// MemberRole says whether a member votes.
type MemberRole string

// The roles.
const (
	Voter       MemberRole = "voter"        // votes, and may become the leader
	ReadReplica MemberRole = "read-replica" // does not vote; a new member has this role until it has caught up
)
