package field

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// The default size limits for the fields of an intent. An intent's contents are sent to the proxies of every
// affected cluster, sometimes many times over, so their size must be bounded. The limits are well above
// anything that is written by hand.
const (
	MaxEntries = 256  // entries in a list or map
	MaxText    = 1024 // bytes in a string
)

// CheckSizes adds a violation for each list, map or string in spec that is too long. It runs before all other
// checks, some of which take quadratic time. An Istio resource's spec is limited only by the size of the
// request body.
//
// A field can override the default limit with a tag, as in max:"1000". The tag limits the entries of a list or
// map, and the bytes of a string.
func CheckSizes(v *Violations, spec any) {
	s := sizeChecker{v: v}
	s.check(reflect.ValueOf(spec), MaxEntries, MaxText)
}

// sizeChecker walks a spec. Because it visits every field of every write, it only tracks the path to the
// current field, and builds a JSON pointer only when it finds a violation.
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
			s.add("must have at most %d entries, but has %d", entries, value.Len())
			return
		}
		for i := range value.Len() {
			s.in(strconv.Itoa(i), value.Index(i), MaxEntries, MaxText)
		}
	case reflect.Map:
		if value.Len() > entries {
			s.add("must have at most %d entries, but has %d", entries, value.Len())
			return
		}
		for _, key := range slices.SortedFunc(slices.Values(value.MapKeys()), compareText) {
			s.check(key, 0, MaxText)
			s.in(Clip(key.String()), value.MapIndex(key), MaxEntries, text)
		}
	case reflect.String:
		if value.Len() > text {
			s.add("must be at most %d bytes, but is %d", text, value.Len())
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
		b := fieldBound{name: name, index: i, entries: MaxEntries, text: MaxText}
		if most, err := strconv.Atoi(f.Tag.Get("max")); err == nil {
			b.entries = most
			b.text = most
		}
		fields = append(fields, b)
	}
	knownBounds.Store(t, fields)
	return fields
}

func compareText(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) }
