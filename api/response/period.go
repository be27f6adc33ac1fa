package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// CallerPeriods lists who could call a service between two moments, according to the intents.
type CallerPeriods struct {
	Service intent.Path `json:"service"`
	// The first and the last revision that the answer covers, and when they were written. `from` is later than requested if
	// `truncated` is true.
	From Moment `json:"from"`
	To   Moment `json:"to"`
	// Whether the answer omits the start of the period, because the history doesn't reach back, or has too many changes. A note says which.
	IsTruncated   bool           `json:"truncated,omitempty"`
	Periods       []CallerPeriod `json:"periods"` // ordered by client, port and time
	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`
	Notes         []string       `json:"notes"` // what the answer is based on
}

// CallerPeriod is a time during which an app had the same access from some clusters.
type CallerPeriod struct {
	// The app, as project/group/app, or * for apps in other namespaces. Omitted if `message` describes other callers, such as
	// those outside the mesh.
	Client   string   `json:"client,omitempty"`
	Identity string   `json:"identity,omitempty"` // the app's namespace and service account
	Clusters []string `json:"clusters,omitempty"` // the app's clusters, or the name of an entry in `clusterGroups`
	Port     int      `json:"port,omitempty"`     // the called port
	Outcome
	Gained *Moment `json:"gained,omitempty"` // when the access began; omitted if it existed at `from`
	Lost   *Moment `json:"lost,omitempty"`   // when the access ended or changed; omitted if it still existed at `to`
}

// Moment is a revision of the store, and its time.
type Moment struct {
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at,omitzero"` // omitted for the empty store before the first write
}
