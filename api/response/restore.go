package response

import "github.com/meshwright/meshwright/api/intent"

// Restore is the result of restoring a backup.
type Restore struct {
	Revision intent.Revision `json:"revision"` // after the restore
	Backup   BackupOrigin    `json:"backup"`
	Created  int             `json:"created"` // number of objects
	Replaced int             `json:"replaced"`
	Deleted  int             `json:"deleted"`

	// The clusters whose objects go back to those of the backup. A store that the backup is not from
	// does not know which objects they have, and lists none.
	Held          []string       `json:"held,omitempty"`     // their agents or installers keep the newer objects
	Reverted      []string       `json:"reverted,omitempty"` // they have neither, and lose them at once
	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`

	NeedsConfirmation []string `json:"needsConfirmation,omitempty"` // of a dry run, as in a Preview
}

// BackupOrigin is the store and the revision from which a backup was taken.
type BackupOrigin struct {
	Store    string          `json:"store"`
	Revision intent.Revision `json:"revision"`
}
