package fleettest

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

// Tally counts how often each field is used in random fleets, so that a test can detect fields that are never
// set or never accepted.
type Tally struct {
	rows     map[rowKey]*row
	proposed map[string]bool // fields of specs that were ever set, as Type.Field
}

// rowKey identifies a field of a kind, or the kind itself if field is empty.
type rowKey struct{ kind, field string }

// row counts the intents of one kind, or the uses of one field.
type row struct {
	accepted, refused int
	lastRejection     error
}

// NewTally returns an empty Tally.
func NewTally() *Tally {
	neverStored := map[string]bool{"ClusterSpec.Retired": true} // no generated object can depend on these fields
	return &Tally{rows: map[rowKey]*row{}, proposed: neverStored}
}

func (t *Tally) row(kind, field string) *row {
	key := rowKey{kind, field}
	if t.rows[key] == nil {
		t.rows[key] = &row{}
	}
	return t.rows[key]
}

func (r *row) refuse(err error) {
	r.refused++
	r.lastRejection = err
}

// Check reports a test error for each kind or field that was never accepted, and for each field that was never
// set.
func (t *Tally) Check(tb testing.TB) {
	tb.Helper()
	var lines []string
	for key, r := range t.rows {
		lines = append(lines, fmt.Sprintf("%-22s %-28s %5d accepted %5d refused", key.kind, key.field, r.accepted, r.refused))
		if r.accepted == 0 {
			tb.Errorf("%s %s was never accepted, for example because %v", key.kind, key.field, r.lastRejection)
		}
	}
	slices.Sort(lines)
	tb.Logf("contents of the fleets:\n%s", strings.Join(lines, "\n"))

	kindsWithoutOutput := []intent.Kind{intent.KindProject, intent.KindRoleBinding, intent.KindGenerator, intent.KindLogicalCloud}
	for _, kind := range intent.Kinds {
		if !slices.Contains(kindsWithoutOutput, kind) {
			t.checkSet(tb, reflect.TypeOf(intent.NewSpec(kind)).Elem())
		}
	}
}

// checkSet reports a test error for each field of typ, or of its nested types, that was never set.
func (t *Tally) checkSet(tb testing.TB, typ reflect.Type) {
	tb.Helper()
	for i := range typ.NumField() {
		f := typ.Field(i)
		if f.Tag.Get("json") == "-" { // only the store sets it
			continue
		}
		if !t.proposed[typ.Name()+"."+f.Name] {
			tb.Errorf("no random fleet ever sets %s.%s: add it to a table in fields.go", typ.Name(), f.Name)
		} else if inner := structIn(f.Type); inner != nil {
			t.checkSet(tb, inner)
		}
	}
}

// structIn returns the struct type behind any pointers, slices and maps in typ, or nil if typ contains no
// struct.
func structIn(typ reflect.Type) reflect.Type {
	switch typ.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return structIn(typ.Elem())
	case reflect.Struct:
		return typ
	}
	return nil
}

// propose records the fields that a spec sets.
func (t *Tally) propose(spec intent.Spec) { t.note(reflect.ValueOf(spec)) }

func (t *Tally) note(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			t.note(v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			t.note(v.Index(i))
		}
	case reflect.Map:
		for _, k := range v.MapKeys() {
			t.note(v.MapIndex(k))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if !v.Field(i).IsZero() {
				t.proposed[v.Type().Name()+"."+v.Type().Field(i).Name] = true
				t.note(v.Field(i))
			}
		}
	}
}
