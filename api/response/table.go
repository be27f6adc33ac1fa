package response

import "github.com/meshwright/meshwright/api/intent"

// Table is one page of objects of one kind, with the columns that the CLI and the console show.
type Table struct {
	// The columns. Empty if the page has no rows.
	Columns       []Column `json:"columns"`
	Rows          []Row    `json:"rows"`                    // the objects, ordered by path
	SilentMembers []string `json:"silentMembers,omitempty"` // members that did not respond, so their clusters' status may be incomplete
}

// Column is a column of a [Table].
type Column struct {
	Name string `json:"name"`           // the heading, such as Host
	Wide bool   `json:"wide,omitempty"` // whether the column is shown only in wide output
}

// Row is one object in a [Table].
type Row struct {
	Path  intent.Path `json:"path"`  // the path of the object
	Cells [][]string  `json:"cells"` // the items in each column, such as a service's ports

	// The number of an intent's clusters in each sync state. Omitted for other objects, and for an intent that affects
	// no cluster.
	Sync   Tally `json:"sync,omitempty"`
	Health Tally `json:"health,omitempty"` // like `sync`, for the health states

	// The object's annotations. Included only if the parameter `path` names this object.
	Annotations map[string]string `json:"annotations,omitempty"`
}
