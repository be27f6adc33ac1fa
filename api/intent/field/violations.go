// Package field validates field values and collects the violations.
//
// Each Check function returns a message that describes the violation, or "" if the value is valid. The messages
// never contain secrets.
package field

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Violation describes one problem with one field.
type Violation struct {
	// Field is a JSON pointer into the body (RFC 6901). For a document it is a field path, such as spec.clients[0].allow.
	Field   string `json:"field"`
	Message string `json:"message"`
	Position

	Mentions  []Mention `json:"-"` // the objects that Message names
	Missing   string    `json:"-"` // the path of the object that the field refers to, if that object does not exist
	IsOmitted bool      `json:"-"` // the document omits the field, which its type requires
}

// Mention is a message argument that names an object. Violations and errors record their mentions, so that a
// message can be withheld from a caller who may not read those objects.
type Mention struct{ Path, Name string }

// String returns the name of the object.
func (m Mention) String() string { return m.Name }

// MentionsIn returns the mentions among the arguments of a message.
func MentionsIn(args []any) (mentions []Mention) {
	for _, arg := range args {
		if m, ok := arg.(Mention); ok {
			mentions = append(mentions, m)
		}
	}
	return mentions
}

// String returns the violation as one line, such as "shop.yaml:7 (document 2): spec.port: is missing".
func (v Violation) String() string {
	parts := []string{v.Position.String(), v.Field, v.Message}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}

// Position is a location in a stream of documents. It is zero for other input.
type Position struct {
	File     string `json:"file,omitempty"`
	Line     int    `json:"line,omitempty"`     // counted from 1
	Document int    `json:"document,omitempty"` // counted from 1 in each file
}

// String returns the parts of the position that are known.
func (p Position) String() string {
	switch {
	case p.Line == 0:
		return p.File
	case p.File == "":
		return fmt.Sprintf("line %d (document %d)", p.Line, p.Document)
	}
	return fmt.Sprintf("%s:%d (document %d)", p.File, p.Line, p.Document)
}

// Violations collects the violations in a request body. Each value represents one location in the body, and
// adds its violations to the root. The zero value is a root. Because most bodies are valid, a location's JSON
// pointer is computed only when a violation is added.
type Violations struct {
	above  *Violations // nil for the root
	member string
	found  []Violation // only in the root
}

var pointerEscape = strings.NewReplacer("~", "~0", "/", "~1")

// In returns the location of the named member of v.
func (v *Violations) In(member string) *Violations { return &Violations{above: v, member: member} }

// At returns the location of the i-th element of v.
func (v *Violations) At(i int) *Violations { return v.In(strconv.Itoa(i)) }

// Add adds a violation at v.
func (v *Violations) Add(format string, args ...any) { v.AddMissing("", format, args...) }

// AddMissing adds a violation for a reference to the object at path, which does not exist.
func (v *Violations) AddMissing(path, format string, args ...any) {
	pointer := ""
	root := v
	for ; root.above != nil; root = root.above {
		pointer = "/" + pointerEscape.Replace(root.member) + pointer
	}
	root.found = append(root.found, Violation{
		Field:    pointer,
		Message:  fmt.Sprintf(format, args...),
		Mentions: MentionsIn(args),
		Missing:  path,
	})
}

// Check adds a violation unless the message is empty.
func (v *Violations) Check(message string) {
	if message != "" {
		v.Add("%s", message)
	}
}

// OneOf adds a violation unless got is one of want. An empty string in want
// makes the field optional.
func (v *Violations) OneOf(got string, want ...string) {
	if !slices.Contains(want, got) {
		shown := slices.DeleteFunc(slices.Clone(want), func(s string) bool { return s == "" })
		v.Add("%q is not one of %s", Clip(got), strings.Join(shown, ", "))
	}
}

// All returns the violations in the order in which they were added. Call it on the root.
func (v *Violations) All() []Violation { return v.found }

// maxLabels bounds the labels of one object.
const maxLabels = 64

// EachNotEmpty adds a violation for each empty string in list.
func (v *Violations) EachNotEmpty(list []string) {
	for i, s := range list {
		v.At(i).Check(CheckNotEmpty(s))
	}
}

// CheckLabels checks the labels of a Kubernetes object.
func (v *Violations) CheckLabels(labels map[string]string) {
	if len(labels) > maxLabels {
		v.Add("must have at most %d labels, but has %d", maxLabels, len(labels))
	}
	for _, k := range slices.Sorted(maps.Keys(labels)) {
		v.In(k).Check(CheckLabelKey(k))
		v.In(k).Check(CheckLabelValue(labels[k]))
	}
}

// CheckPodLabels checks labels that select pods. They may be nil, but not empty, which would select every pod.
func (v *Violations) CheckPodLabels(labels map[string]string) {
	v.CheckLabels(labels)
	if labels != nil && len(labels) == 0 {
		v.Add("must contain at least one label")
	}
}

// maxAnnotationBytes bounds the value of an annotation.
const maxAnnotationBytes = 4096

// CheckAnnotations checks the annotations of a document.
func (v *Violations) CheckAnnotations(annotations map[string]string) {
	if len(annotations) > maxLabels {
		v.Add("must have at most %d annotations, but has %d", maxLabels, len(annotations))
		return
	}
	for _, k := range slices.Sorted(maps.Keys(annotations)) {
		v.In(Clip(k)).Check(CheckLabelKey(k))
		if size := len(annotations[k]); size > maxAnnotationBytes {
			v.In(Clip(k)).Add("must be at most %d bytes, but is %d", maxAnnotationBytes, size)
		}
	}
}
