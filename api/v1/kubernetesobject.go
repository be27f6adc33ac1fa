package v1

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// GeneratedPrefix is the name prefix of all generated objects. Intents can't use it in the names of other
// objects.
const GeneratedPrefix = "mw-"

// KubernetesObject is a Kubernetes object. Its spec is validated by Istio's rules.
type KubernetesObject struct {
	// The object's API version, such as networking.istio.io/v1. For Istio's kinds, any version is accepted, because
	// Istio treats all versions the same; the object is delivered in the version that Meshwright uses for generated
	// objects. Kinds that are delivered only in bundles (Gateway API kinds, NetworkPolicy and DNSEndpoint) keep the
	// version that you specify, so the selected clusters must support it.
	APIVersion string `json:"apiVersion"`
	// The kind of the object, such as EnvoyFilter or Telemetry.
	Kind string `json:"kind"`
	// The Kubernetes metadata of the object.
	Metadata KubernetesMetadata `json:"metadata"`
	// The object's spec, with the fields that its kind defines. `meshwright validate` checks these fields, but schema
	// validation in a text editor does not.
	Spec json.RawMessage `json:"spec,omitempty"`
}

// KubernetesMetadata holds the metadata fields that the author of a Kubernetes object may set.
type KubernetesMetadata struct {
	// The name of the object in its namespace.
	Name string `json:"name"`
	// The object's namespace. Defaults to the group's namespace.
	Namespace string `json:"namespace,omitempty"`
	// The labels to set on the object in the clusters.
	Labels map[string]string `json:"labels,omitempty"`
	// The annotations to set on the object in the clusters.
	Annotations map[string]string `json:"annotations,omitempty" max:"262144"`
}

// Group returns the API group without the version.
func (o *KubernetesObject) Group() string {
	group, _, found := strings.Cut(o.APIVersion, "/")
	if !found {
		return ""
	}
	return group
}

// Normalize rewrites the spec as compact JSON with sorted keys, so that equal specs have identical bytes.
func (o *KubernetesObject) Normalize() {
	if string(o.Spec) == "null" {
		o.Spec = nil
	}
	d := json.NewDecoder(bytes.NewReader(o.Spec))
	d.UseNumber() // preserve the precision of numbers
	var spec any
	if d.Decode(&spec) != nil || d.More() {
		return
	}
	if data, err := json.Marshal(spec); err == nil {
		o.Spec = data
	}
}

// UntilAnnotation tells a cluster's agent when to remove which rules of a generated ALLOW policy.
const UntilAnnotation = "meshwright.io/until"

var (
	apiVersionRE = regexp.MustCompile(`^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?v[0-9]+((alpha|beta)[0-9]+)?$`)
	kindRE       = regexp.MustCompile(`^[A-Z][A-Za-z0-9]{0,62}$`)
)

func checkKind(kind string) string {
	if !kindRE.MatchString(kind) {
		return fmt.Sprintf("%q is not a kind such as VirtualService", field.Clip(kind))
	}
	return ""
}

// Validate adds the violations that can be detected without other documents to v.
func (o *KubernetesObject) Validate(v *field.Violations) {
	if !apiVersionRE.MatchString(o.APIVersion) {
		v.In("apiVersion").Add("%q is not an API version such as networking.istio.io/v1", field.Clip(o.APIVersion))
	}
	v.In("kind").Check(checkKind(o.Kind))
	var members map[string]json.RawMessage
	if len(o.Spec) > 0 && json.Unmarshal(o.Spec, &members) != nil {
		v.In("spec").Add("must be a JSON object")
	}
	at := v.In("metadata")
	at.In("name").Check(field.CheckDNSName(o.Metadata.Name))
	if o.Metadata.Namespace != "" {
		at.In("namespace").Check(field.CheckDNSLabel(o.Metadata.Namespace))
	}
	at.In("labels").CheckLabels(o.Metadata.Labels)
	for _, k := range slices.Sorted(maps.Keys(o.Metadata.Annotations)) {
		at.In("annotations").In(k).Check(field.CheckLabelKey(k))
	}
	if _, isSet := o.Metadata.Annotations[UntilAnnotation]; isSet {
		at.In("annotations").In(UntilAnnotation).Add("is reserved for generated policies: remove it, and set `until` in a Service's client")
	}
}

// Key returns a unique key for the object when placed in namespace, in the form GROUP/KIND/NAMESPACE/NAME.
func (o *KubernetesObject) Key(namespace string) string {
	return strings.Join([]string{o.Group(), o.Kind, namespace, o.Metadata.Name}, "/")
}
