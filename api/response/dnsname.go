package response

import "time"

// DNSName is the status of an external name that the hub publishes.
type DNSName struct {
	Name    string      `json:"name"`
	Records []DNSRecord `json:"records"` // the records that the name should have
	State   DNSState    `json:"state"`
	Message string      `json:"message,omitempty"` // the error and its fix
	Since   time.Time   `json:"since,omitzero"`
}

// DNSRecord holds all of a name's records of one type.
type DNSRecord struct {
	Type   string   `json:"type" jsonschema:"enum=A,enum=AAAA,enum=CNAME"`
	Values []string `json:"values"`
}

// DNSState says whether the name server has a name's records.
type DNSState string

// Valid values of [DNSState].
const (
	DNSPublished DNSState = "Published" // the name server has the records
	DNSPending   DNSState = "Pending"   // the update is in progress, or the name server is unreachable
	DNSFailed    DNSState = "Failed"    // the name server rejects the records, or the name has another owner
)
