package state

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// LogicalCloudOf returns the path of the logical cloud that the group o refers to, or "" if the name is empty
// or invalid. The logical cloud need not exist.
func LogicalCloudOf(o *intent.Object) intent.Path {
	name := o.GroupSpec().LogicalCloud
	if field.CheckName(name) != "" {
		return ""
	}
	return o.Path.Project() + "/logical-clouds/" + intent.Path(name)
}
