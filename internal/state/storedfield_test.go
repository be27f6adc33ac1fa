package state

import (
	"errors"
	"fmt"
	"os"
	"path"
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

// releasedFormat is the newest format that is final. A newer format may still gain optional fields.
const releasedFormat = Format5

// listFields adds a line for each field within t, with its type and whether the encoding can omit it.
func listFields(lines sets.Set[string], name string, t reflect.Type) {
	switch t {
	case reflect.TypeFor[StoredObject](), reflect.TypeFor[ObjectRecord](), reflect.TypeFor[intent.Object]():
		return // see currentFields
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		listFields(lines, name, t.Elem())
	case reflect.Struct:
		for _, f := range storedFields(t) {
			fieldType := t.FieldByIndex(f.index).Type
			line := name + "." + f.name + "\t" + describeType(fieldType)
			if f.isOmitted(reflect.Zero(fieldType)) {
				line += ", optional"
			}
			lines.Insert(line)
			listFields(lines, name+"."+f.name, fieldType)
		}
	}
}

// describeType omits the names of our own types, because they are not stored.
func describeType(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Pointer:
		return describeType(t.Elem())
	case reflect.Slice, reflect.Array:
		return "[]" + describeType(t.Elem())
	case reflect.Map:
		return "map[" + describeType(t.Key()) + "]" + describeType(t.Elem())
	case reflect.Struct:
		if t.PkgPath() != "" && !strings.Contains(t.PkgPath(), ".") {
			return t.String()
		}
	}
	return t.Kind().String()
}

// currentFields returns the list of all fields in the log and the snapshots.
func currentFields() sets.Set[string] {
	lines := sets.New[string]()
	listFields(lines, "outcome", reflect.TypeFor[Outcome]())
	listFields(lines, "record", reflect.TypeFor[Record]())
	listFields(lines, "metadata", reflect.TypeFor[intent.Metadata]())
	listFields(lines, "Service.spec", reflect.TypeFor[v1.ServiceDocumentSpec]())
	for _, kind := range intent.AllKinds {
		lines.Insert(string(kind) + ".spec\tstruct, optional")
		listFields(lines, string(kind)+".spec", reflect.TypeOf(intent.NewSpec(kind)))
	}
	for name, t := range map[string]reflect.Type{
		"object":     reflect.TypeFor[encodedObject[any]](),
		"heldObject": reflect.TypeFor[intent.Object](),
	} {
		for _, f := range storedFields(t) {
			lines.Insert(name + "." + f.name + "\t" + describeType(t.FieldByIndex(f.index).Type))
		}
	}
	return lines
}

// TestStoredFields checks that the data of every commit stays readable: each format can only gain optional fields, and a
// released format gains none.
func TestStoredFields(t *testing.T) {
	if NewestFormat != OldestFormat && NewestFormat <= Format4 {
		t.Fatal("The format after 1 is 5.")
	}
	fileOf := func(format intent.Format) string { return fmt.Sprintf("formats/%d.txt", format) }
	read := func(format intent.Format) sets.Set[string] {
		text, _ := os.ReadFile(fileOf(format)) // a new format has no list yet
		return sets.New(strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })...)
	}
	current := currentFields()

	for _, format := range readableFormats(NewestFormat) {
		listed := read(format)
		if format == Format4 || listed.Len() == 0 {
			continue
		}
		for line := range listed.Difference(current) {
			t.Errorf("Format %d stores %q, which must stay readable. Restore the field, and add another field instead.", format, line)
		}
		for line := range current.Difference(listed) {
			name, _, _ := strings.Cut(line, "\t")
			parent := strings.TrimSuffix(name, path.Ext(name))
			isInNewField := strings.Contains(parent, ".") && !fieldsByFormat()[format].Has(parent)
			if !isInNewField && !strings.HasSuffix(line, ", optional") {
				t.Errorf("Format %d lacks %s, so the field must be optional. Add omitzero to its json tag.", format, name)
			}
		}
	}
	if t.Failed() {
		return
	}

	advice := "Run `go test ./internal/state -run StoredFields -update`."
	if NewestFormat <= releasedFormat {
		advice = "The format is final, and older nodes would exit during an upgrade. Raise NewestFormat, as raftstore/DESIGN.md describes under Formats."
	} else if *golden.Update {
		golden.Check(t, fileOf(NewestFormat), strings.Join(sets.List(current), "\n")+"\n")
	}
	if added := current.Difference(read(NewestFormat)); added.Len() > 0 {
		t.Errorf("%s lacks %q. %s", fileOf(NewestFormat), sets.List(added), advice)
	}
}

// TestFieldsOfOlderFormat checks outcomes against formats that each lack one field.
func TestFieldsOfOlderFormat(t *testing.T) {
	policy := v1.ServiceSpec{TrafficPolicy: &v1.TrafficPolicy{IdleTimeout: "1m"}}
	written, err := intent.CBOREncoding.Marshal(v1.ServiceDocumentSpec{ServiceSpec: policy})
	if err != nil {
		t.Fatal(err)
	}
	service := &intent.Object{Path: "/v2/projects/p/groups/g/services/s", Spec: &v1.ServiceSpec{}, Document: written}
	group := &intent.Object{Path: service.Path.Group(), Metadata: intent.Metadata{Description: "a"}, Spec: &intent.GroupSpec{SidecarScope: true}}
	hold := &intent.Hold{Versions: []intent.HeldVersion{{Path: group.Path, Object: group}}}
	rollout := &intent.Object{Path: "/v2/rollouts/1", Spec: &intent.RolloutSpec{Hold: hold}}
	outcome := &Outcome{
		Objects: []StoredObject{{service.Path, service}, {rollout.Path, rollout}, {Path: group.Path}},
		Revoked: map[string][]Revocation{"shop": {{IsDeletedClient: true}}},
		VIPs:    []StoredVIP{},
	}

	for missing, isUsed := range map[string]bool{
		"Service.spec.trafficPolicy.idleTimeout": true,
		"Service.spec.trafficPolicy.locality":    false,
		"Group.spec.sidecarScope":                true,
		"metadata.description":                   true,
		"Rollout.spec":                           true,
		"Cluster.spec":                           false,
		"outcome.revoked.deletedClient":          true,
		"outcome.vips":                           false,
		"outcome.at":                             true, // it is not optional
	} {
		all := fieldsByFormat()[NewestFormat]
		if !all.Has(missing) {
			t.Fatalf("%s is not listed", missing)
		}
		want := "<nil>"
		if isUsed {
			want = missing + " can't be stored until all of the hub's nodes are upgraded: finish the upgrade, or omit the field; " +
				"`meshwright admin members` lists the nodes"
		}
		if got := fmt.Sprint(fieldSet{all.Clone().Delete(missing)}.check(outcome)); got != want {
			t.Errorf("without %s: got %q, want %q", missing, got, want)
		}
	}
}

func TestEncodeChecksFieldsOfOlderFormat(t *testing.T) {
	outcome := &Outcome{}
	if _, err := outcome.Encode(NewestFormat); err != nil {
		t.Fatal(err)
	}
	_, err := outcome.Encode(OldestFormat - 1) // this format has no list, so it lacks every field
	if rejection, ok := errors.AsType[*intent.Error](err); !ok || rejection.Kind != intent.Conflict {
		t.Errorf("got %v, want a conflict", err)
	}
}
