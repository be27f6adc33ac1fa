package rules

import (
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// takeNamespace gives a group that has no namespace that of its logical cloud.
func (tx *txn) takeNamespace(o *intent.Object) (*intent.Object, error) {
	spec, ok := o.Spec.(*intent.GroupSpec)
	if !ok || spec.Namespace != "" {
		return o, nil
	}
	cloud := tx.next.Get(state.LogicalCloudOf(o))
	if cloud == nil {
		var v field.Violations
		v.In("spec").In("logicalCloud").Add("the logical cloud %q does not exist in the project", field.Clip(spec.LogicalCloud))
		return nil, conflictError(&v, "the group has no namespace: create its logical cloud first, or give spec.namespace")
	}
	next, taken := *o, *spec
	taken.Namespace = cloud.LogicalCloudSpec().Namespace
	next.Spec = &taken
	return &next, nil
}

// checkLogicalCloud requires that a group has the namespace of its logical cloud.
func (tx *txn) checkLogicalCloud(group *intent.Object, v *field.Violations) {
	cloud := tx.next.Get(state.LogicalCloudOf(group))
	if cloud == nil {
		return
	}
	if namespace := cloud.LogicalCloudSpec().Namespace; namespace != group.GroupSpec().Namespace {
		v.In("spec").In("namespace").Add("the group's %s has the namespace %s: give the same, or leave it out", document.Mention(cloud.Path), namespace)
	}
}

// checkGroupsOfCloud requires that the groups of a logical cloud have its namespace.
func (tx *txn) checkGroupsOfCloud(cloud *intent.Object, spec *intent.LogicalCloudSpec) error {
	var v field.Violations
	for group := range tx.next.Lookup(state.ByLogicalCloud, string(cloud.Path)) {
		if namespace := tx.next.Namespace(group); namespace != spec.Namespace {
			v.In("spec").In("namespace").Add("the %s names this logical cloud, and has the namespace %s", document.Mention(group), namespace)
		}
	}
	return conflictError(&v, "a group of the logical cloud has another namespace")
}
