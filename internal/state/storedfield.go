package state

import (
	"cmp"
	"embed"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// fieldLists has a file for each format. Each line has the name of a stored field, a tab, and the field's type.
//
//go:embed formats
var fieldLists embed.FS

// A fieldSet holds the names of the fields that a format can store, such as "Cluster.spec.gateways.name".
type fieldSet struct{ sets.Set[string] }

// fieldsByFormat returns the fields of each format that this release can read.
var fieldsByFormat = sync.OnceValue(func() map[intent.Format]fieldSet {
	all := map[intent.Format]fieldSet{}
	for _, format := range readableFormats(NewestFormat) {
		list, _ := fieldLists.ReadFile(fmt.Sprintf("formats/%d.txt", format)) // without a list, every field is refused
		all[format] = fieldSet{sets.New[string]()}
		for line := range strings.Lines(string(list)) {
			name, _, _ := strings.Cut(line, "\t")
			all[format].Insert(name)
		}
	}
	return all
})

// CheckFields returns an [intent.Error] of kind Conflict if o uses a field that format f lacks. A member that doesn't know
// the field would stop at this log entry.
func (o *Outcome) CheckFields(f intent.Format) error {
	if f >= NewestFormat {
		return nil
	}
	return fieldsByFormat()[f].check(o)
}

func (s fieldSet) check(o *Outcome) error {
	unknown := s.firstUnknown("outcome", reflect.ValueOf(o))
	if unknown == "" {
		return nil
	}
	return intent.Errorf(intent.Conflict,
		"%s can't be stored until all of the hub's nodes are upgraded: finish the upgrade, or omit the field; `meshwright admin members` lists the nodes",
		strings.Replace(unknown, ".anyTargetPort", ".targetPort: any", 1)) // as a document writes it
}

// firstUnknown returns the name of the first encoded field within v that is not in the set, or "". name is v's own name.
func (s fieldSet) firstUnknown(name string, v reflect.Value) (unknown string) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return s.firstUnknown(name, v.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, element := range v.Seq2() {
			unknown = cmp.Or(unknown, s.firstUnknown(name, element))
		}
	case reflect.Struct:
		switch o := v.Interface().(type) {
		case StoredObject:
			return s.firstUnknown(name, reflect.ValueOf(o.Body))
		case intent.Object:
			return s.firstUnknownOfObject(&o)
		}
		for _, f := range storedFields(v.Type()) {
			if value := v.FieldByIndex(f.index); !f.isOmitted(value) {
				unknown = cmp.Or(unknown, s.firstUnknownOfField(name+"."+f.name, value))
			}
		}
	}
	return unknown
}

func (s fieldSet) firstUnknownOfField(name string, v reflect.Value) string {
	if !s.Has(name) {
		return name
	}
	return s.firstUnknown(name, v)
}

// firstUnknownOfObject names an object's fields by its kind, wherever the object is stored.
func (s fieldSet) firstUnknownOfObject(o *intent.Object) string {
	var written *v1.ServiceDocumentSpec
	if o.Document != nil {
		_ = intent.CBORDecoding.Unmarshal(o.Document, &written) // this node has encoded the document
	}
	return cmp.Or(
		s.firstUnknown("metadata", reflect.ValueOf(o.Metadata)),
		s.firstUnknown("Service.spec", reflect.ValueOf(written)),
		s.firstUnknownOfField(string(o.Kind())+".spec", reflect.ValueOf(o.Spec)),
	)
}

// A storedField is a field of a struct, as [intent.CBOREncoding] writes it.
type storedField struct {
	name    string
	options string // the rest of the tag, such as omitempty
	index   []int
}

// storedFields returns the encoded fields of a struct, including those of embedded structs.
func storedFields(t reflect.Type) (fields []storedField) {
	for f := range t.Fields() {
		name, options, _ := strings.Cut(cmp.Or(f.Tag.Get("cbor"), f.Tag.Get("json")), ",")
		switch {
		case f.Anonymous && name == "":
			for _, embedded := range storedFields(f.Type) {
				embedded.index = slices.Concat(f.Index, embedded.index)
				fields = append(fields, embedded)
			}
		case f.IsExported() && name != "-":
			fields = append(fields, storedField{name: cmp.Or(name, f.Name), options: options, index: f.Index})
		}
	}
	return fields
}

// isOmitted reports whether the encoding leaves out the field if it has the value v.
func (f storedField) isOmitted(v reflect.Value) bool {
	switch {
	case f.options == "omitzero":
		return v.IsZero()
	case f.options != "omitempty", v.Kind() == reflect.Struct:
		return false
	case v.Kind() == reflect.Slice, v.Kind() == reflect.Map:
		return v.Len() == 0
	}
	return v.IsZero()
}
