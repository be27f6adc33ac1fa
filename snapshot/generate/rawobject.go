package generate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addRawObject passes on an object as a user or an external generator wrote it, with our label
// and annotation added.
func addRawObject(raw plan.RawObject, out output) {
	r, violation := Decode(raw)
	// A write of an invalid object is refused, so a release that took it has stored it.
	switch {
	case violation != nil && raw.Author.Kind() == intent.KindIstioResource:
		out.problem(raw.Author, "%s %s", violation.Field, violation.Message)
	case violation != nil:
		out.problem(raw.Author, "%s", violation.Message)
	case raw.Owner != "":
		out.problem(raw.Author, "its %s %s/%s is left out, because that belongs to %s", r.Type.Kind, r.Namespace, r.Name, raw.Owner)
	default:
		resource.CompleteHosts(r.Spec, r.Namespace, out.cluster.ClusterDomain)
		r.Labels = labelsFor(r.Labels)
		out.addConfig(*r)
	}
}

// Decode decodes an object as the kind that it states, or returns its fault.
func Decode(o plan.RawObject) (*resource.Config, *field.Violation) {
	raw := o.Object
	t, ok := resource.TypeByGroupKind(raw.Group(), raw.Kind)
	if !ok || slices.Contains(generatedOnly, t.ID) {
		return nil, &field.Violation{
			Field:   "/spec/resource/kind",
			Message: fmt.Sprintf("%s of %s can't be delivered by this release: it takes %s", raw.Kind, raw.APIVersion, knownKinds()),
		}
	}
	if strings.HasPrefix(raw.Metadata.Name, naming.Prefix) {
		return nil, &field.Violation{
			Field:   "/spec/resource/metadata/name",
			Message: fmt.Sprintf("%q begins with %q, which is kept for generated objects: choose another name", raw.Metadata.Name, naming.Prefix),
		}
	}
	spec, err := decodeSpec(t, raw.Spec)
	if err != nil {
		return nil, &field.Violation{Field: "/spec/resource/spec", Message: err.Error()}
	}
	if violation := keepVersion(t, raw.APIVersion, spec); violation != nil {
		return nil, violation
	}
	return &resource.Config{
		Type: t, Namespace: o.Namespace, Name: cmp.Or(o.GeneratedName, raw.Metadata.Name),
		Labels:      raw.Metadata.Labels,
		Annotations: annotationsFor(o.Author, raw.Metadata.Annotations),
		CreatedAt:   o.CreatedAt,
		Spec:        spec,
		Origins:     o.Origins,
	}, nil
}

// decodeSpec reads the JSON of a spec strictly, whatever API version it was
// written for: Istio's versions of a kind share one message.
func decodeSpec(t *resource.Type, text []byte) (proto.Message, error) {
	spec := t.NewSpec()
	if len(text) > 0 && !t.IsXDS() {
		text = append(append([]byte(`{"spec":`), text...), '}')
	}
	if len(text) == 0 {
		return spec, nil
	}
	if err := protojson.Unmarshal(text, spec); err != nil {
		message := strings.TrimPrefix(resource.OneLine(err.Error()), "proto: ")
		return nil, fmt.Errorf("can't be read as the spec of kind %s: %s", t.Kind, message)
	}
	return spec, nil
}

// otherVersions are those that clusters may serve a kind in besides the one in
// which it is generated.
var otherVersions = map[resource.TypeID][]string{
	resource.KubernetesGateway: {"v1beta1"},
	resource.HTTPRoute:         {"v1beta1"},
	resource.GRPCRoute:         {"v1alpha2"},
	resource.TLSRoute:          {"v1alpha3", "v1alpha2"},
	resource.TCPRoute:          {"v1alpha2"},
	resource.ReferenceGrant:    {"v1", "v1alpha2"},
}

// keepVersion keeps the API version that the author gave, for kinds that only bundles
// deliver: a cluster may serve no other version. Istio's kinds are always delivered in the
// version in which they are generated, because istiod reads all versions alike.
func keepVersion(t *resource.Type, given string, spec proto.Message) *field.Violation {
	manifest, ok := spec.(*structpb.Struct)
	if !ok || given == t.APIVersion() {
		return nil
	}
	served := []string{t.APIVersion()}
	for _, version := range otherVersions[t.ID] {
		served = append(served, t.Group+"/"+version)
	}
	if !slices.Contains(served, given) {
		return &field.Violation{
			Field:   "/spec/resource/apiVersion",
			Message: fmt.Sprintf("%s is not a known version of %s: use %s", given, t.Kind, strings.Join(served, " or ")),
		}
	}
	proto.Merge(manifest, &structpb.Struct{Fields: map[string]*structpb.Value{"apiVersion": structpb.NewStringValue(given)}})
	return nil
}

// generatedOnly are the types that an Istio resource can't have. API responses would show
// the values of a Secret, and namespaces and services belong to their owners.
var generatedOnly = []resource.TypeID{resource.Namespace, resource.Secret, resource.Service, resource.EndpointSlice}

func knownKinds() string {
	var kinds []string
	for _, t := range resource.Types {
		if !slices.Contains(generatedOnly, t.ID) {
			kinds = append(kinds, t.Kind+" ("+t.APIVersion()+")")
		}
	}
	return strings.Join(kinds, ", ")
}
