package resource

import (
	"encoding/json"
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Manifest returns the object as a Kubernetes manifest with apiVersion, kind, metadata and spec, in the form
// that encoding/json decodes to. A Secret's manifest includes its data.
func (o *Resource) Manifest() (map[string]any, error) {
	message, err := o.Spec()
	if err != nil {
		return nil, err
	}
	return o.manifestWith(message)
}

// AgentManifest is like [Resource.Manifest], for an object that may come from a newer release. If the object has parts
// that this release doesn't know, isFaithful is false, and the manifest is a stricter substitute, or nil.
func (o *Resource) AgentManifest() (manifest map[string]any, isFaithful bool, err error) {
	message, err := o.Spec()
	if err != nil {
		return nil, false, err
	}
	isFaithful = !hasUnknown(message)
	if isFaithful || restrict(message) {
		manifest, err = o.manifestWith(message)
	}
	return manifest, isFaithful, err
}

func (o *Resource) manifestWith(message proto.Message) (map[string]any, error) {
	text, err := protojson.Marshal(message)
	if err != nil {
		return nil, fmt.Errorf("write %s %s as JSON: %w", o.Type.Kind, o.FullName(), err)
	}
	var content map[string]any
	if err := json.Unmarshal(text, &content); err != nil {
		return nil, fmt.Errorf("read %s %s as JSON: %w", o.Type.Kind, o.FullName(), err)
	}

	metadata := map[string]any{"name": o.Name}
	if o.Namespace != "" {
		metadata["namespace"] = o.Namespace
	}
	if len(o.Labels) > 0 {
		metadata["labels"] = toJSONObject(o.Labels)
	}
	if len(o.Annotations) > 0 {
		metadata["annotations"] = toJSONObject(o.Annotations)
	}

	adaptJSON(message.ProtoReflect(), content)
	if o.Type.IsXDS() {
		spec := content
		content = map[string]any{}
		if len(spec) > 0 {
			content["spec"] = spec
		}
	}
	if content["apiVersion"] == nil {
		content["apiVersion"] = o.Type.APIVersion()
	}
	content["kind"] = o.Type.Kind
	content["metadata"] = metadata
	return content, nil
}

// ParseManifest parses an object in the form that [Resource.Manifest] returns. It ignores unknown fields, as an
// API server does by default. It returns nil if the kind is not in [Types].
func ParseManifest(manifest map[string]any) (*Config, error) {
	var head struct {
		APIVersion string `json:"apiVersion"`
		Kind       string `json:"kind"`
		Metadata   struct {
			Name        string            `json:"name"`
			Namespace   string            `json:"namespace"`
			Labels      map[string]string `json:"labels"`
			Annotations map[string]string `json:"annotations"`
		} `json:"metadata"`
		Spec json.RawMessage `json:"spec"`
	}
	text, err := json.Marshal(manifest)
	if err == nil {
		err = json.Unmarshal(text, &head)
	}
	if err != nil {
		return nil, fmt.Errorf("not a Kubernetes object: %w", err)
	}
	group, _, hasGroup := strings.Cut(head.APIVersion, "/")
	if !hasGroup {
		group = ""
	}
	t, isKnown := TypeByGroupKind(group, head.Kind)
	if !isKnown {
		return nil, nil
	}
	content := []byte(head.Spec)
	if !t.IsXDS() {
		content = text
	}
	spec, err := t.parseSpec(content, protojson.UnmarshalOptions{DiscardUnknown: true})
	if err != nil {
		return nil, fmt.Errorf("failed to decode %s %s: %w", head.Kind, head.Metadata.Name, err)
	}
	return &Config{
		Type: t, Namespace: head.Metadata.Namespace, Name: head.Metadata.Name,
		Labels: head.Metadata.Labels, Annotations: head.Metadata.Annotations, Spec: spec,
	}, nil
}

// toJSONObject converts m to the map type that encoding/json decodes objects to.
func toJSONObject(m map[string]string) map[string]any {
	out := make(map[string]any, len(m))
	for k, v := range m {
		out[k] = v
	}
	return out
}

// adaptJSON adjusts a message's JSON where Kubernetes needs a different form than protobuf produces:
//   - 64-bit integers are written as numbers instead of strings.
//   - An empty object gets one explicit default, such as `mode: DISABLE` in an empty `tls`. Otherwise a change
//     from another mode could not be applied, because a server-side apply that empties an object sets it to
//     null, which the API server rejects.
func adaptJSON(message protoreflect.Message, object map[string]any) {
	if len(object) == 0 {
		writeDefault(message.Descriptor().Fields(), object)
		return
	}
	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch member := object[field.JSONName()].(type) {
		case string:
			switch field.Kind() {
			case protoreflect.Int64Kind:
				object[field.JSONName()] = float64(value.Int())
			case protoreflect.Uint64Kind:
				object[field.JSONName()] = float64(value.Uint())
			}
		case map[string]any:
			if !field.IsMap() {
				adaptJSON(value.Message(), member)
			} else if field.MapValue().Message() != nil {
				value.Map().Range(func(key protoreflect.MapKey, value protoreflect.Value) bool {
					if item, isObject := member[key.String()].(map[string]any); isObject {
						adaptJSON(value.Message(), item)
					}
					return true
				})
			}
		case []any:
			for i := range member {
				if item, isObject := member[i].(map[string]any); isObject {
					adaptJSON(value.List().Get(i).Message(), item)
				}
			}
		}
		return true
	})
}

// writeDefault writes one field's default value into object. It chooses the first enum field, such as a mode,
// or else the first field that has a default.
func writeDefault(fields protoreflect.FieldDescriptors, object map[string]any) {
	var chosen protoreflect.FieldDescriptor
	for i := range fields.Len() {
		field := fields.Get(i)
		isPreferred := chosen == nil || (chosen.Enum() == nil && field.Enum() != nil)
		if defaultValue(field) != nil && isPreferred {
			chosen = field
		}
	}
	if chosen != nil {
		object[chosen.JSONName()] = defaultValue(chosen)
	}
}

// defaultValue returns the default of a field as encoding/json decodes it. It returns nil
// for a field that has none, or whose presence has a meaning.
func defaultValue(field protoreflect.FieldDescriptor) any {
	if field.HasPresence() || field.Cardinality() == protoreflect.Repeated {
		return nil
	}
	switch field.Kind() {
	case protoreflect.EnumKind:
		return string(field.Enum().Values().ByNumber(0).Name())
	case protoreflect.Int32Kind, protoreflect.Uint32Kind, protoreflect.FloatKind, protoreflect.DoubleKind:
		return float64(0)
	case protoreflect.BoolKind:
		return false
	}
	return nil
}
