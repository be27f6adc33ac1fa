package state

import (
	"cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Namespace returns the namespace of the group that is or contains p. It returns "" if there is no such group.
func (s *State) Namespace(p intent.Path) string {
	if g := s.Group(p.Group()); g != nil {
		return g.GroupSpec().Namespace
	}
	return ""
}

// PodLabels returns the pod labels of a service or client, in the form of [intent.FormatLabels]: its own labels,
// or else its app's labels. Only a client can be stored without labels.
func (s *State) PodLabels(o *intent.Object) string {
	switch spec := o.Spec.(type) {
	case *v1.ServiceSpec:
		return cmp.Or(intent.FormatLabels(spec.Labels), s.AppLabels(o.Path.Group(), spec.App))
	case *intent.ClientSpec:
		return cmp.Or(intent.FormatLabels(spec.Labels), s.AppLabels(intent.ClientGroup(o), spec.App))
	}
	return ""
}

// AppLabels returns the labels that a group specifies for an app, in the form of [intent.FormatLabels], or "".
func (s *State) AppLabels(group intent.Path, app string) string {
	if g := s.Group(group); g != nil {
		return intent.FormatLabels(g.GroupSpec().AppLabels[app])
	}
	return ""
}
