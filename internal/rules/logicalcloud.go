package rules

import (
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// takeNamespace returns o with its namespace defaulted to its logical cloud's namespace, if o is a group
// without a namespace.
func (tx *txn) takeNamespace(o *intent.Object) (*intent.Object, error) {
	spec, ok := o.Spec.(*intent.GroupSpec)
	if !ok || spec.Namespace != "" {
		return o, nil
	}
	cloud := tx.next.Get(state.LogicalCloudOf(o))
	if cloud == nil {
		var v field.Violations
		v.In("spec").In("logicalCloud").Add("logical cloud %q not found in the project", field.Clip(spec.LogicalCloud))
		return nil, conflictError(&v, "the group has no namespace: create its logical cloud first, or specify spec.namespace")
	}
	next := *o
	taken := *spec
	taken.Namespace = cloud.LogicalCloudSpec().Namespace
	next.Spec = &taken
	return &next, nil
}

// checkLogicalCloud checks that a group's namespace matches its logical cloud's namespace.
func (tx *txn) checkLogicalCloud(group *intent.Object, v *field.Violations) {
	cloud := tx.next.Get(state.LogicalCloudOf(group))
	if cloud == nil {
		return
	}
	if namespace := cloud.LogicalCloudSpec().Namespace; namespace != group.GroupSpec().Namespace {
		v.In("spec").In("namespace").Add("the group's %s uses namespace %s: use the same namespace, or omit this field",
			document.Mention(cloud.Path), namespace)
	}
}

// checkGroupsOfCloud checks that all groups in a logical cloud use the cloud's namespace.
func (tx *txn) checkGroupsOfCloud(cloud *intent.Object, spec *v1.LogicalCloudSpec) error {
	var v field.Violations
	for group := range tx.next.Lookup(state.ByLogicalCloud, string(cloud.Path)) {
		if namespace := tx.next.Namespace(group); namespace != spec.Namespace {
			v.In("spec").In("namespace").Add("%s refers to this logical cloud and uses namespace %s", document.Mention(group), namespace)
		}
	}
	return conflictError(&v, "a group in this logical cloud uses a different namespace")
}
