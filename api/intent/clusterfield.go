package intent

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// ClusterFields are the field names of a cluster record. Fields nested under istio have dotted names, such as
// istio.version. The list is derived from the type, so by default installers can't change a newly added field.
var ClusterFields = slices.Sorted(maps.Keys(fieldsOf(&ClusterSpec{Istio: &IstioInstall{}})))

// fieldsOf returns the settable fields of c, keyed by name. c.Istio must not be nil.
func fieldsOf(c *ClusterSpec) map[string]reflect.Value {
	out := map[string]reflect.Value{}
	for prefix, v := range map[string]reflect.Value{"": reflect.ValueOf(c).Elem(), "istio.": reflect.ValueOf(c.Istio).Elem()} {
		for i := range v.NumField() {
			name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
			out[prefix+name] = v.Field(i)
		}
	}
	delete(out, "istio")
	delete(out, "retired") // it is not stored, and only an admin may retire a cluster
	return out
}

// WithFields returns a copy of c in which the named fields are taken from other. Each name must be one of
// [ClusterFields].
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

// FieldDigest returns the hex-encoded SHA-256 hash of the named field's value. name must be one of
// [ClusterFields].
func (c *ClusterSpec) FieldDigest(name string) string {
	text, _ := json.Marshal(new(ClusterSpec).WithFields(c, []string{name})) //nolint:errchkjson // A cluster record always encodes.
	return fmt.Sprintf("%x", sha256.Sum256(text))
}
