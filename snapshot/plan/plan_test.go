package plan

import (
	"reflect"
	"strings"
	"testing"
)

// TestUnitIsPlainData checks that a renderer can't reach the store through a plan, either through a field or
// through a function.
func TestUnitIsPlainData(t *testing.T) {
	seen := map[reflect.Type]bool{}
	var visit func(typ reflect.Type, path string)
	visit = func(typ reflect.Type, path string) {
		if seen[typ] {
			return
		}
		seen[typ] = true
		switch kind := typ.Kind(); {
		case kind == reflect.Func || strings.HasSuffix(typ.PkgPath(), "/internal/state"):
			t.Errorf("%s is a %s, which is not plain data", path, typ)
		case kind == reflect.Struct:
			for field := range typ.Fields() {
				visit(field.Type, path+"."+field.Name)
			}
		case kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Map:
			visit(typ.Elem(), path)
		}
	}
	visit(reflect.TypeFor[Unit](), "Unit")
}
