package document

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Encode returns the document of o as a JSON value. state is set only for exports. Encode does not redact private
// keys. It returns an error for kinds that have no document form.
func Encode(o *intent.Object, state *v1.ObjectState) (map[string]any, error) {
	form := FormOf(o.Kind())
	if form == nil {
		return nil, NoFormError(o.Kind())
	}
	spec, err := SpecOf(o)
	if err != nil {
		return nil, err
	}

	document := map[string]any{"apiVersion": v1.APIVersion, "kind": form.Name}
	for name, value := range map[string]any{"metadata": userMetadata(o.Metadata), "spec": spec, "state": cmp.Or(state, &v1.ObjectState{})} {
		fields, err := toMap(value)
		if err != nil {
			return nil, fmt.Errorf("encode the document of %s: %w", Name(o.Path), err)
		}
		if name == "metadata" {
			form.addScopes(fields, o.Path)
		}
		if len(fields) > 0 {
			document[name] = fields
		}
	}
	return document, nil
}

// Marshal returns the document of o as YAML.
func Marshal(o *intent.Object) ([]byte, error) {
	document, err := Encode(o, nil)
	if err != nil {
		return nil, err
	}
	return WriteYAML(document)
}

// MarshalClient returns the lines of a service's spec that declare a client with the given client rules.
func MarshalClient(client *intent.Object, clientRules []*intent.Object) ([]byte, error) {
	lines, err := toMap(map[string]any{"clients": []v1.ClientEntry{clientEntry(append([]*intent.Object{client}, clientRules...))}})
	if err != nil {
		return nil, err
	}
	return WriteYAML(lines)
}

// SpecOf returns the spec of o's document, like [Encode]. For a kind without documents, it returns o.Spec.
func SpecOf(o *intent.Object) (any, error) {
	if o.Kind() != intent.KindService {
		return shortenSpec(o), nil
	}
	if o.Document == nil { // it has not been stored
		return shortenService(o.Path, o.ServiceSpec()), nil
	}
	return decodeService(o)
}

// shortenSpec returns the spec of o's document, without the fields that have their default values.
func shortenSpec(o *intent.Object) any {
	switch spec := o.Spec.(type) {
	case *v1.ClusterSpec:
		return shortenCluster(spec, !o.Metadata.RetiredAt.IsZero())
	case *intent.GroupSpec:
		return shortenGroup(spec)
	case *v1.ExternalServiceSpec:
		return shortenExternalService(o.Path, spec)
	case *intent.IstioResourceSpec:
		selector, emco := shortenSelector(spec.Clusters)
		return v1.IstioResourceSpec{ClusterSelector: selector, Resource: spec.Resource, EMCO: emco}
	case *v1.LogicalCloudSpec:
		var defaults v1.LogicalCloudSpec
		defaults.Normalize()
		return withoutDefaults(*spec, defaults)
	case *v1.GeneratorSpec:
		var defaults v1.GeneratorSpec
		defaults.Normalize()
		return withoutDefaults(*spec, defaults)
	}
	return o.Spec
}

// withoutDefaults returns a copy of the struct value, in which the fields that equal those of defaults are zero.
func withoutDefaults[T any](value, defaults T) T {
	ours, theirs := reflect.ValueOf(&value).Elem(), reflect.ValueOf(defaults)
	for i := range ours.NumField() {
		if reflect.DeepEqual(ours.Field(i).Interface(), theirs.Field(i).Interface()) {
			ours.Field(i).SetZero()
		}
	}
	return value
}

// userMetadata returns the metadata fields that users write, other than the name. Empty maps are nil.
func userMetadata(m intent.Metadata) v1.Metadata {
	metadata := v1.Metadata{Description: m.Description, Labels: m.Labels, Annotations: m.Annotations}
	return withoutDefaults(metadata, v1.Metadata{Labels: map[string]string{}, Annotations: map[string]string{}})
}

// splitMetadata is the inverse of joinMetadata.
func splitMetadata(stored intent.Metadata) (v1.EntryMetadata, v1.EMCOEntry) {
	m := userMetadata(stored)
	return v1.EntryMetadata{Description: m.Description, Annotations: m.Annotations}, v1.EMCOEntry{Labels: m.Labels}
}

// toMap converts value to a new JSON object. Numbers are kept as [json.Number] to preserve their precision.
func toMap(value any) (map[string]any, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	out := map[string]any{}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	return out, decoder.Decode(&out)
}
