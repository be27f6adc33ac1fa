package response

import "github.com/meshwright/meshwright/api/intent"

// Restore is the result of restoring a backup.
type Restore struct {
	Revision intent.Revision `json:"revision"` // the store's revision after the restore
	Backup   BackupOrigin    `json:"backup"`
	Created  int             `json:"created"` // number of objects
	Replaced int             `json:"replaced"`
	Deleted  int             `json:"deleted"`

	Warnings          []string `json:"warnings,omitempty"`
	NeedsConfirmation []string `json:"needsConfirmation,omitempty"` // set for a dry run, as in a Preview
}

// BackupOrigin is the store and the revision from which a backup was taken.
type BackupOrigin struct {
	Store    string          `json:"store"`
	Revision intent.Revision `json:"revision"`
}
