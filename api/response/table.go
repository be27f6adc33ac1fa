package response

import "github.com/meshwright/meshwright/api/intent"

// Table is one page of the objects of a kind, with the columns that the command line and the console show.
type Table struct {
	Columns       []Column `json:"columns"`
	Rows          []Row    `json:"rows"` // in path order
	SilentMembers []string `json:"silentMembers,omitempty"`
}

// Column is a column of a [Table].
type Column struct {
	Name string `json:"name"`
	Wide bool   `json:"wide,omitempty"` // narrow tables leave it out
}

// Row is one object in a [Table].
type Row struct {
	Path  intent.Path `json:"path"`
	Cells [][]string  `json:"cells"`           // the items of each column, such as the ports of a service
	State State       `json:"state,omitempty"` // the worst one on any cluster; "" if it has none
}
