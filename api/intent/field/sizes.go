package field

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// The default limits of one intent. Everything in it goes to the proxies of each
// cluster that it concerns, some of it many times, so it must not grow without limit.
// Nobody writes this much by hand.
const (
	MaxEntries = 256  // of a list or map
	MaxText    = 1024 // bytes of a text
)

// CheckSizes refuses lists, maps and texts that are too long. It runs before
// all other checks, some of which compare each entry with all others. The spec
// of an Istio resource is limited only by the size of the request's body.
//
// A field that needs another limit than the default has it in its tag, as in max:"1000".
// That holds for the entries of a list or map, and for the bytes of each text.
func CheckSizes(v *Violations, spec any) {
	s := sizeChecker{v: v}
	s.check(reflect.ValueOf(spec), MaxEntries, MaxText)
}

// sizeChecker walks through a spec. It keeps the path to the current field and
// names the place only if something is wrong there, because it visits every
// field of every write.
type sizeChecker struct {
	v    *Violations
	path []string
}

func (s *sizeChecker) in(member string, value reflect.Value, entries, text int) {
	s.path = append(s.path, member)
	s.check(value, entries, text)
	s.path = s.path[:len(s.path)-1]
}

func (s *sizeChecker) add(format string, most, is int) {
	v := s.v
	for _, member := range s.path {
		v = v.In(member)
	}
	v.Add(format, most, is)
}

func (s *sizeChecker) check(value reflect.Value, entries, text int) {
	switch value.Kind() {
	case reflect.Pointer:
		if !value.IsNil() {
			s.check(value.Elem(), entries, text)
		}
	case reflect.Struct:
		for _, f := range fieldBounds(value.Type()) {
			s.in(f.name, value.Field(f.index), f.entries, f.text)
		}
	case reflect.Slice:
		if value.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		if value.Len() > entries {
			s.add("must have at most %d entries, has %d", entries, value.Len())
			return
		}
		for i := range value.Len() {
			s.in(strconv.Itoa(i), value.Index(i), MaxEntries, MaxText)
		}
	case reflect.Map:
		if value.Len() > entries {
			s.add("must have at most %d entries, has %d", entries, value.Len())
			return
		}
		for _, key := range slices.SortedFunc(slices.Values(value.MapKeys()), compareText) {
			s.check(key, 0, MaxText)
			s.in(Clip(key.String()), value.MapIndex(key), MaxEntries, text)
		}
	case reflect.String:
		if value.Len() > text {
			s.add("must be at most %d bytes, has %d", text, value.Len())
		}
	}
}

// fieldBound is a field of a struct with its limits.
type fieldBound struct {
	name                 string
	index, entries, text int
}

// knownBounds caches the fields of each type, as a []fieldBound.
var knownBounds sync.Map

func fieldBounds(t reflect.Type) []fieldBound {
	if known, ok := knownBounds.Load(t); ok {
		return known.([]fieldBound)
	}
	var fields []fieldBound
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" || name == "-" {
			continue
		}
		b := fieldBound{name, i, MaxEntries, MaxText}
		if most, err := strconv.Atoi(f.Tag.Get("max")); err == nil {
			b.entries, b.text = most, most
		}
		fields = append(fields, b)
	}
	knownBounds.Store(t, fields)
	return fields
}

func compareText(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) }
