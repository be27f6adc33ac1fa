package response

// AuditedCalls summarizes who has called the audited services of a group without being allowed by a client, across
// the fleet. It may be incomplete, because each agent keeps only a limited number of recent records.
type AuditedCalls struct {
	Calls   []AuditedCall `json:"calls"`             // the calls that most clusters report come first
	Omitted int           `json:"omitted,omitempty"` // the number of calls beyond [MaxAuditedCalls]

	// These fields count the clusters that run an audited service of the group, by their [Reporting].
	Current int `json:"current"`
	Stale   int `json:"stale"`
	Off     int `json:"off"` // includes clusters whose audited pods may have no sidecars
}

// MaxAuditedCalls limits the length of [AuditedCalls.Calls].
const MaxAuditedCalls = 1000

// An AuditedCall stands for all calls from one service account to one port. It has no method or path, because the
// records' paths are abbreviated, and rules that were derived from them would refuse legitimate requests.
type AuditedCall struct {
	App     string `json:"app"` // the called app
	PodPort int    `json:"podPort"`

	// Namespace and ServiceAccount are empty for callers without an identity.
	Namespace      string `json:"namespace,omitempty"`
	ServiceAccount string `json:"serviceAccount,omitempty"`

	Clusters int `json:"clusters"` // the number of clusters that have reported such calls
}
