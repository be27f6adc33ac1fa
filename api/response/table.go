package response

import "github.com/meshwright/meshwright/api/intent"

// Table is one page of objects of one kind, with the columns that the CLI and the console show.
type Table struct {
	Columns       []Column `json:"columns"`
	Rows          []Row    `json:"rows"` // in path order
	SilentMembers []string `json:"silentMembers,omitempty"`
}

// Column is a column of a [Table].
type Column struct {
	Name string `json:"name"`
	Wide bool   `json:"wide,omitempty"` // shown only in wide output
}

// Row is one object in a [Table].
type Row struct {
	Path  intent.Path `json:"path"`
	Cells [][]string  `json:"cells"` // the items in each column, such as a service's ports

	// Sync and Health count the clusters that an intent affects. They are empty for other objects.
	Sync   Tally `json:"sync,omitempty"`
	Health Tally `json:"health,omitempty"`

	// Annotations can be large, so they are set only if the request names this object.
	Annotations map[string]string `json:"annotations,omitempty"`
}
