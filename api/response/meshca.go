package response

import (
	"time"

	"github.com/meshwright/meshwright/api/warning"
)

// MeshCA describes the CA that the hub uses to issue the clusters' mesh CAs.
type MeshCA struct {
	ExpiresAt     time.Time         `json:"expiresAt"`          // when the issuing CA expires
	Roots         []Root            `json:"roots"`              // the root certificates that clusters trust, oldest first
	Blockers      []RotationBlocker `json:"blockers,omitempty"` // the clusters that are blocking the next step of a root rotation
	ClusterGroups []ClusterGroup    `json:"clusterGroups,omitempty"`
	Warnings      []warning.Warning `json:"warnings,omitempty"`
}

// Root is a root certificate that the fleet trusts.
type Root struct {
	// The root's role in a rotation. New CAs are issued under the Current root.
	Role        RootRole  `json:"role"`
	Fingerprint string    `json:"fingerprint"` // the SHA-256 hash of the certificate
	ExpiresAt   time.Time `json:"expiresAt"`
	Certificate string    `json:"certificate"` // the certificate, in PEM format
}

// RootRole is the role of a root in a rotation.
type RootRole string

// Valid values of [RootRole].
const (
	RootPrevious RootRole = "Previous" // trusted until the rotation finishes
	RootCurrent  RootRole = "Current"  // new cluster CAs chain to this root
	RootNext     RootRole = "Next"     // being distributed to the clusters
)

// RotationBlocker lists the clusters that delay the next step of a root rotation for the same reason.
type RotationBlocker struct {
	Clusters []string `json:"clusters"` // cluster names, or the names of entries in `clusterGroups`
	Reason   string   `json:"reason"`
}
