package intent

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// ClusterFields are the names of the fields of a cluster's record, with istio.version for a field of istio.
// They come from the type, so a new field needs approval without further ado.
var ClusterFields = slices.Sorted(maps.Keys(fieldsOf(&ClusterSpec{Istio: &IstioInstall{}})))

// fieldsOf returns the settable fields of a record by name. Its Istio must not be nil.
func fieldsOf(c *ClusterSpec) map[string]reflect.Value {
	out := map[string]reflect.Value{}
	for prefix, v := range map[string]reflect.Value{"": reflect.ValueOf(c).Elem(), "istio.": reflect.ValueOf(c.Istio).Elem()} {
		for i := range v.NumField() {
			name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
			out[prefix+name] = v.Field(i)
		}
	}
	delete(out, "istio")
	return out
}

// WithFields returns a copy of the record that has some [ClusterFields] of another one.
func (c *ClusterSpec) WithFields(other *ClusterSpec, names []string) *ClusterSpec {
	out := c.withOwnIstio()
	to, from := fieldsOf(out), fieldsOf(other.withOwnIstio())
	for _, name := range names {
		to[name].Set(from[name])
	}
	if *out.Istio == (IstioInstall{}) {
		out.Istio = nil
	}
	return out
}

// withOwnIstio returns a shallow copy whose Istio is neither nil nor shared.
func (c *ClusterSpec) withOwnIstio() *ClusterSpec {
	out := *c
	out.Istio = &IstioInstall{}
	if c.Istio != nil {
		*out.Istio = *c.Istio
	}
	return &out
}

// FieldChange is one value in which two records of a cluster differ. The values are JSON, or "" if there is none.
type FieldChange struct {
	Field string `json:"field"` // such as region, or gateways[0].addresses
	From  string `json:"from,omitempty"`
	To    string `json:"to,omitempty"`
}

// IsWithin reports whether the value belongs to one of the [ClusterFields].
func (c FieldChange) IsWithin(name string) bool {
	return c.Field == name || strings.HasPrefix(c.Field, name+".") || strings.HasPrefix(c.Field, name+"[")
}

// ChangesTo returns all differences to another record, ordered by field.
func (c *ClusterSpec) ChangesTo(next *ClusterSpec) (out []FieldChange) {
	from, to := c.values(), next.values()
	names := slices.AppendSeq(slices.Collect(maps.Keys(from)), maps.Keys(to))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if from[name] != to[name] {
			out = append(out, FieldChange{name, from[name], to[name]})
		}
	}
	return out
}

// values returns the values of the record as JSON, by their places.
func (c *ClusterSpec) values() map[string]string {
	var tree map[string]any
	text, _ := json.Marshal(c.WithFields(c, nil)) //nolint:errchkjson // A record has only texts and numbers.
	_ = json.Unmarshal(text, &tree)               // it was just encoded
	out := map[string]string{}
	for name, v := range tree {
		addValues(out, name, v)
	}
	return out
}

// addValues adds a decoded value. It splits objects, and lists of objects.
func addValues(out map[string]string, place string, v any) {
	if members, _ := v.(map[string]any); len(members) > 0 {
		for name, member := range members {
			addValues(out, place+"."+name, member)
		}
		return
	}
	if items, _ := v.([]any); len(items) > 0 && reflect.ValueOf(items[0]).Kind() == reflect.Map {
		for i, item := range items {
			addValues(out, fmt.Sprintf("%s[%d]", place, i), item)
		}
		return
	}
	text, _ := json.Marshal(v) //nolint:errchkjson // It was JSON.
	out[place] = string(text)
}
