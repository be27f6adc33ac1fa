package state

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// LogicalCloudOf returns the path of the logical cloud that a group names, or "". The name
// may be any text, and the cloud need not exist.
func LogicalCloudOf(o *intent.Object) intent.Path {
	name := o.GroupSpec().LogicalCloud
	if field.CheckName(name) != "" {
		return ""
	}
	return o.Path.Project() + "/logical-clouds/" + intent.Path(name)
}
