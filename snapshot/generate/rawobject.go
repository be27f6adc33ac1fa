package generate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addRawObject adds an object written by a user or an external generator, with Meshwright's label and
// annotation added.
func addRawObject(raw plan.RawObject, out output) {
	r, violation := Decode(raw)
	// Writes of invalid objects are rejected, so a violation means that a different release accepted and stored
	// the object.
	switch {
	case violation != nil && raw.Author.Kind() == intent.KindIstioResource:
		out.problem(warning.GenerationFailed, raw.Author, "%s %s", violation.Field, violation.Message)
	case violation != nil:
		out.problem(warning.GenerationFailed, raw.Author, "%s", violation.Message)
	case raw.Owner != "":
		out.problem(warning.ObjectNameConflict, raw.Author, "%s %s/%s is omitted because an object with that name already belongs to %s",
			r.Type.Kind, r.Namespace, r.Name, raw.Owner)
	default:
		resource.CompleteHosts(r.Spec, r.Namespace, out.cluster.ClusterDomain)
		r.Labels = labelsFor(r.Labels)
		out.addConfig(*r)
	}
}

// Decode decodes an object as its declared kind. It returns a violation if the object is invalid.
func Decode(o plan.RawObject) (*resource.Config, *field.Violation) {
	raw := o.Object
	t, ok := resource.TypeByGroupKind(raw.Group(), raw.Kind)
	if !ok || slices.Contains(generatedOnly, t.ID) {
		return nil, &field.Violation{
			Field: "/spec/resource/kind",
			Message: fmt.Sprintf("%s (%s) is not supported by this release; the supported kinds are %s",
				raw.Kind, raw.APIVersion, knownKinds()),
		}
	}
	if strings.HasPrefix(raw.Metadata.Name, naming.Prefix) {
		return nil, &field.Violation{
			Field: "/spec/resource/metadata/name",
			Message: fmt.Sprintf("%q begins with %q, which is reserved for generated objects; choose another name",
				raw.Metadata.Name, naming.Prefix),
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

// decodeSpec strictly decodes a spec from JSON. The API version does not matter, because all versions of an
// Istio kind share one protobuf message.
func decodeSpec(t *resource.Type, text []byte) (proto.Message, error) {
	if len(text) > 0 && !t.IsXDS() {
		text = append(append([]byte(`{"spec":`), text...), '}')
	}
	spec, err := t.ParseSpec(text)
	if err != nil {
		return nil, fmt.Errorf("is not a valid spec for kind %s: %w", t.Kind, err)
	}
	return spec, nil
}

// otherVersions lists the API versions in which clusters may serve a kind, in addition to the version that is
// generated.
var otherVersions = map[resource.TypeID][]string{
	resource.KubernetesGateway: {"v1beta1"},
	resource.HTTPRoute:         {"v1beta1"},
	resource.GRPCRoute:         {"v1alpha2"},
	resource.TLSRoute:          {"v1alpha3", "v1alpha2"},
	resource.TCPRoute:          {"v1alpha2"},
	resource.ReferenceGrant:    {"v1", "v1alpha2"},
}

// keepVersion preserves the API version that the author specified, for kinds that are delivered only in
// bundles, because the cluster might not serve any other version. Istio's kinds are always delivered in the
// generated version, because istiod treats all versions the same.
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
			Message: fmt.Sprintf("%s is not a known API version of %s; use %s", given, t.Kind, strings.Join(served, " or ")),
		}
	}
	proto.Merge(manifest, &structpb.Struct{Fields: map[string]*structpb.Value{"apiVersion": structpb.NewStringValue(given)}})
	return nil
}

// generatedOnly lists the types that an IstioResource may not contain. API responses would reveal a Secret's
// values, and Namespaces and Services are managed by their owners.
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
