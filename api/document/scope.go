package document

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// split returns the path segments that value stands for. If value is invalid, fault describes the problem.
func (s Scope) split(value any) (segments []string, fault string) {
	text, isText := value.(string)
	switch {
	case value == nil:
		return nil, "must not be empty"
	case !isText:
		return nil, "must be a string: put it in quotes"
	case s.kind != intent.KindCluster:
		segments = []string{text}
	default:
		segments = strings.Split(intent.FullClusterName(text), "/")
		if len(segments) != 2 {
			return nil, clusterSyntax
		}
	}
	for _, segment := range segments {
		if fault := s.kind.CheckName(segment); fault != "" {
			return nil, fault
		}
	}
	return segments, ""
}

const clusterSyntax = "must have the form NAME or PROVIDER/NAME"

// pathOf returns the path that a document's metadata specifies, or else the violations in its scopes.
func (f *Form) pathOf(metadata map[string]any) (_ intent.Path, violations []field.Violation) {
	var names []string
	for _, s := range f.Scopes {
		value, isPresent := metadata[s.Field]
		if !isPresent {
			value = s.Default
		}
		segments, fault := s.split(value)
		if fault != "" {
			violations = append(violations, field.Violation{Field: "/metadata/" + s.Field, Message: fault})
		}
		names = append(names, segments...)
	}
	if len(violations) > 0 {
		return "", violations
	}
	return fillTemplate(f.Kind, names), nil
}

// fillTemplate substitutes names into the path template of kind. It is the inverse of namesOf.
func fillTemplate(kind intent.Kind, names []string) intent.Path {
	segments := slices.Clone(templates[kind])
	for i, segment := range segments {
		if strings.HasPrefix(segment, "{") {
			segments[i] = names[0]
			names = names[1:]
		}
	}
	return intent.Path(strings.Join(segments, "/"))
}

// addScopes adds the scope fields that identify p to metadata, omitting those that have their default values.
func (f *Form) addScopes(metadata map[string]any, p intent.Path) {
	names := namesOf(p)
	for _, s := range f.Scopes {
		value := names[0]
		names = names[1:]
		if s.kind == intent.KindCluster {
			value = intent.ClusterPath(value, names[0]).ShortClusterName()
		}
		if value != s.Default {
			metadata[s.Field] = value
		}
	}
}

// FillIdentity adds the fields that identify the document at p to doc, unless doc already has them.
func FillIdentity(doc map[string]any, p intent.Path) {
	fill := func(into, defaults map[string]any) {
		for name, value := range defaults {
			if _, isPresent := into[name]; !isPresent {
				into[name] = value
			}
		}
	}
	form := FormOf(p.Kind())
	scopes := map[string]any{}
	form.addScopes(scopes, p)
	fill(doc, map[string]any{"apiVersion": v1.APIVersion, "kind": form.Name, "metadata": scopes})
	if metadata, isObject := doc["metadata"].(map[string]any); isObject {
		fill(metadata, scopes)
	}
}
