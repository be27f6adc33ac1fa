package state

import (
	"reflect"

	"github.com/meshwright/meshwright/api/intent"
)

// sizeOfObject estimates the bytes of the content of an object, which may be nil. Commands depend on
// the result, so it is the same on each processor, after decoding, and in a release with more fields.
func sizeOfObject(o *intent.Object) int {
	if o == nil {
		return 0
	}
	return sizeOf(reflect.ValueOf(&o.Metadata)) + sizeOf(reflect.ValueOf(o.Spec))
}

// sizeOf counts the texts in a value, and a fixed size for each element of a list or map.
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
			if f := v.Field(i); f.CanInterface() { // the private fields of a time differ between nodes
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
	for _, c := range t.Changes {
		n += sizeOfObject(c.Old)
	}
	return n
}
