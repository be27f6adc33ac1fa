package response

import "time"

// DNSName is the status of an external name that the server publishes.
type DNSName struct {
	Name    string      `json:"name"`
	Records []DNSRecord `json:"records"` // that the name should have
	State   DNSState    `json:"state"`
	Message string      `json:"message,omitempty"` // the error and its fix
	Since   time.Time   `json:"since,omitzero"`
}

// DNSRecord is all records of one type that a name has.
type DNSRecord struct {
	Type   string   `json:"type"` // A, AAAA or CNAME
	Values []string `json:"values"`
}

// DNSState says whether the name server has the records of a name.
type DNSState string

// These are the states of a name.
const (
	DNSPublished DNSState = "Published" // the name server has the records
	DNSPending   DNSState = "Pending"   // they are on their way, or the name server can't be reached
	DNSFailed    DNSState = "Failed"    // the name server refuses them, or somebody else has the name
)
