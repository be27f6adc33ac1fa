package response

// AuditedCalls summarizes who has called the audited services of a group without being allowed by a client, across
// the fleet. It may be incomplete, because each agent keeps only a limited number of recent records.
type AuditedCalls struct {
	// An entry for each caller and port, at most 1,000. The calls that most clusters report come first.
	Calls   []AuditedCall `json:"calls"`
	Omitted int           `json:"omitted,omitempty"` // the number of entries beyond the limit

	Current int `json:"current"` // the number of clusters that run an audited service of the group, and report calls
	Stale   int `json:"stale"`   // the number of such clusters whose agent is offline, so that recent calls are missing
	// The number of clusters that run an audited service of the group, but report no calls or may have ambient pods.
	Off int `json:"off"`
}

// MaxAuditedCalls limits the length of [AuditedCalls.Calls].
const MaxAuditedCalls = 1000

// An AuditedCall stands for all calls from one service account to one port. It has no method or path, because the
// records' paths are abbreviated, and rules that were derived from them would refuse legitimate requests.
type AuditedCall struct {
	App     string `json:"app"`     // the called app
	PodPort int    `json:"podPort"` // the called port of the app's pods

	// The caller's namespace. Omitted for callers without an identity.
	Namespace string `json:"namespace,omitempty"`
	// The caller's service account. Omitted for callers without an identity.
	ServiceAccount string `json:"serviceAccount,omitempty"`

	Clusters int `json:"clusters"` // the number of clusters that have reported such calls
}
