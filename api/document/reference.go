package document

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// Reference is a user-supplied name for an object. It may match several objects unless it uses the full name.
type Reference struct {
	Kind    intent.Kind
	Name    string // one of the object's Spellings
	Project string // "" for any
	Group   string // one of the group's Spellings; "" for any
}

// String formats the reference for use in messages.
func (r Reference) String() string {
	text := strings.TrimSpace(NounOf(r.Kind).Singular + " " + r.Name)
	if r.Group != "" {
		text += " in group " + r.Group
	}
	if r.Project != "" {
		text += " in project " + r.Project
	}
	return text
}

// Path returns the object's path if the reference uses the full name, or "" if the object must be found by
// searching. It returns an error if the name is malformed or conflicts with r.Project or r.Group.
func (r Reference) Path() (intent.Path, error) {
	var names []string
	if r.Name != "" || strings.Contains(r.Kind.Template(), "{") { // a singleton needs no name
		names = strings.Split(r.Name, "/")
	}
	for _, name := range names {
		for part := range strings.SplitSeq(name, "~") {
			if fault := field.CheckName(part); fault != "" {
				return "", fmt.Errorf("invalid %s name: %s", NounOf(r.Kind).Singular, fault)
			}
		}
	}
	p := parseFullName(r.Kind, names)
	switch {
	case p == "" && len(names) > strings.Count(r.Kind.Template(), "{"):
		return "", fmt.Errorf("%q has too many parts to be a valid %s name", r.Name, NounOf(r.Kind).Singular)
	case p != "" && !r.IsInScope(p):
		return "", fmt.Errorf("invalid reference to %s: the name specifies a different project or group", r)
	case p != "":
		if _, _, err := intent.ParsePath(string(p)); err != nil { // a name has a qualifier that its kind does not allow
			return "", fmt.Errorf("invalid %s name: %w", NounOf(r.Kind).Singular, err)
		}
	}
	return p, nil
}

// IsInScope reports whether p is in the reference's project and group. The project or group is ignored if p's
// kind does not belong to one.
func (r Reference) IsInScope(p intent.Path) bool {
	if project := p.Project(); r.Project != "" && project != "" && project.Name() != r.Project {
		return false
	}
	group := p.Group()
	return r.Group == "" || group == "" || slices.Contains(Spellings(group), r.Group)
}

// Matches reports whether the reference could refer to p, which must be of the reference's kind.
func (r Reference) Matches(p intent.Path) bool {
	return strings.HasSuffix(r.Name, p.BaseName()) && slices.Contains(Spellings(p), r.Name) && r.IsInScope(p)
}
