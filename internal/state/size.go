package state

import (
	"reflect"

	"github.com/meshwright/meshwright/api/intent"
)

// sizeOfObject estimates the size of o in bytes. o may be nil. Commands depend on the result, so it must be the
// same on every architecture, after decoding, and in releases that add fields.
func sizeOfObject(o *intent.Object) int {
	if o == nil {
		return 0
	}
	return sizeOf(reflect.ValueOf(&o.Metadata)) + sizeOf(reflect.ValueOf(o.Spec))
}

// sizeOfVersion is like sizeOfObject, but includes a service's document, which may contain text that none of its
// objects has.
func sizeOfVersion(o *intent.Object) int {
	if o == nil {
		return 0
	}
	return sizeOfObject(o) + len(o.Document)
}

// sizeOf returns the total length of the strings in v, plus a fixed size for each list or map element.
func sizeOf(v reflect.Value) int {
	const elementSize = 32
	n := 0
	switch v.Kind() {
	case reflect.String:
		n = v.Len()
	case reflect.Pointer, reflect.Interface:
		n = sizeOf(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); f.CanInterface() { // the unexported fields of a time.Time differ between nodes
				n += sizeOf(f)
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return v.Len()
		}
		for i := range v.Len() {
			n += elementSize + sizeOf(v.Index(i))
		}
	case reflect.Map:
		for entry := v.MapRange(); entry.Next(); {
			n += elementSize + sizeOf(entry.Key()) + sizeOf(entry.Value())
		}
	}
	return n
}

// Size estimates the bytes of the objects that a transaction has replaced or deleted. They stay in
// memory for as long as the transaction does.
func (t Transaction) Size() (n int) {
	for _, c := range t.Documents {
		n += sizeOfVersion(c.Old)
	}
	return n
}
