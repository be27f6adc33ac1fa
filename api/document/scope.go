package document

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// split returns the path segments that value stands for. If value is invalid, fault describes the problem.
func (s Scope) split(value any) (segments []string, fault string) {
	text, isText := value.(string)
	switch {
	case value == nil:
		return nil, "must not be empty"
	case !isText:
		return nil, "must be a string: put it in quotes"
	case s.prefix == nil || !strings.Contains(text, "/"):
		segments = append(slices.Clone(s.prefix), text)
	default:
		if segments = strings.Split(text, "/"); len(segments) != len(s.prefix)+1 {
			return nil, "must have the form " + s.syntax
		}
	}
	for _, segment := range segments {
		if fault := field.CheckName(segment); fault != "" {
			return nil, fault
		}
	}
	return segments, ""
}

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

// join is the inverse of split.
func (s Scope) join(segments ...string) string {
	if slices.Equal(segments[:len(s.prefix)], s.prefix) {
		return segments[len(s.prefix)]
	}
	return strings.Join(segments, "/")
}

// fillTemplate substitutes names into the path template of kind. It is the inverse of namesOf.
func fillTemplate(kind intent.Kind, names []string) intent.Path {
	segments := slices.Clone(templates[kind])
	for i, segment := range segments {
		if strings.HasPrefix(segment, "{") {
			segments[i], names = names[0], names[1:]
		}
	}
	return intent.Path(strings.Join(segments, "/"))
}

// addScopes adds the scope fields that identify p to metadata, omitting those that have their default values.
func (f *Form) addScopes(metadata map[string]any, p intent.Path) {
	names := namesOf(p)
	for _, s := range f.Scopes {
		n := len(s.prefix) + 1
		if value := s.join(names[:n]...); value != s.Default {
			metadata[s.Field] = value
		}
		names = names[n:]
	}
}
