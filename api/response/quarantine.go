package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Quarantine describes a quarantined cluster, and the work that remains for its admin.
type Quarantine struct {
	Cluster string       `json:"cluster"` // provider/cluster
	Since   time.Time    `json:"since"`
	Keys    []ExposedKey `json:"keys"`
	// HasAllKeys is false if Keys may be incomplete, because the history does not go back to the cluster's
	// registration.
	HasAllKeys bool     `json:"hasAllKeys"`
	Warnings   []string `json:"warnings"` // about the gaps in the quarantine

	Unacknowledged []string       `json:"unacknowledged,omitempty"` // clusters or ClusterGroups that must enforce the quarantine but have not acknowledged it
	ClusterGroups  []ClusterGroup `json:"clusterGroups,omitempty"`
}

// ExposedKey is a private key that the cluster was able to download.
type ExposedKey struct {
	Fingerprint string        `json:"fingerprint"` // as shown in intents
	Intent      intent.Path   `json:"intent"`      // the intent that delivered the key to the cluster; it may have been deleted
	UsedBy      []intent.Path `json:"usedBy"`      // the objects that currently contain the key
}

// LifecycleChange is the outcome of retiring or releasing a cluster.
type LifecycleChange struct {
	Cluster        string   `json:"cluster"` // provider/cluster
	NewTrustDomain string   `json:"newTrustDomain,omitempty"`
	Warnings       []string `json:"warnings"`
}
