package response

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
)

// Restore is the result of restoring a backup.
type Restore struct {
	Revision intent.Revision `json:"revision"` // the store's revision after the restore
	Backup   BackupOrigin    `json:"backup"`
	Created  int             `json:"created"`  // the number of objects that were created, because they existed only in the backup
	Replaced int             `json:"replaced"` // the number of objects that were replaced, because they differed from the backup
	Deleted  int             `json:"deleted"`  // the number of objects that were deleted, because they were not in the backup

	Warnings []warning.Warning `json:"warnings,omitempty"`
	// In a dry run, the effects that cause the restore to be rejected unless it is sent with confirm=true.
	NeedsConfirmation []string `json:"needsConfirmation,omitempty"`
}

// BackupOrigin is the store and the revision from which a backup was taken.
type BackupOrigin struct {
	Store    string          `json:"store"`    // the ID of the store that the backup was taken from
	Revision intent.Revision `json:"revision"` // the revision of the backup
}
