package kubernetes

import (
	"encoding/json"
	"fmt"
	"strings"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
	kubejson "sigs.k8s.io/json"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// newObjects holds, for each type that only bundles deliver, a function that returns an
// empty object to decode a manifest into.
var newObjects = map[resource.TypeID]func() any{
	resource.Namespace:         func() any { return &corev1.Namespace{} },
	resource.Secret:            func() any { return &corev1.Secret{} },
	resource.Service:           func() any { return &corev1.Service{} },
	resource.EndpointSlice:     func() any { return &discoveryv1.EndpointSlice{} },
	resource.NetworkPolicy:     func() any { return &networkingv1.NetworkPolicy{} },
	resource.KubernetesGateway: func() any { return &gatewayv1.Gateway{} },
	resource.HTTPRoute:         func() any { return &gatewayv1.HTTPRoute{} },
	resource.GRPCRoute:         func() any { return &gatewayv1.GRPCRoute{} },
	resource.TLSRoute:          func() any { return &gatewayv1.TLSRoute{} },
	resource.TCPRoute:          func() any { return &gatewayv1.TCPRoute{} },
	resource.ReferenceGrant:    func() any { return &gatewayv1.ReferenceGrant{} },
	resource.DNSEndpoint:       func() any { return &DNSEndpoint{} },
}

// DNSEndpoint contains the fields of external-dns's DNSEndpoint that Meshwright writes. See
// https://kubernetes-sigs.github.io/external-dns/latest/docs/sources/crd/
type DNSEndpoint struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec DNSEndpointSpec `json:"spec,omitempty"`
}

// DNSEndpointSpec lists the records.
type DNSEndpointSpec struct {
	Endpoints []DNSRecord `json:"endpoints,omitempty"`
}

// DNSRecord is a record set of one name and type.
type DNSRecord struct {
	DNSName          string            `json:"dnsName"`
	Targets          []string          `json:"targets"`
	RecordType       string            `json:"recordType,omitempty"` // A, AAAA, CNAME
	SetIdentifier    string            `json:"setIdentifier,omitempty"`
	RecordTTL        int64             `json:"recordTTL,omitempty"` // seconds
	Labels           map[string]string `json:"labels,omitempty"`
	ProviderSpecific []DNSProperty     `json:"providerSpecific,omitempty"`
}

// DNSProperty is a provider-specific DNS setting.
type DNSProperty struct {
	Name  string `json:"name,omitempty"`
	Value string `json:"value,omitempty"`
}

// NewSpec converts a Kubernetes object to the form used in [resource.Config.Spec]. It omits the status, and the
// type and metadata, which are separate fields of the Resource.
func NewSpec(object any) *structpb.Struct {
	text, err := json.Marshal(object)
	if err == nil {
		content := map[string]any{}
		if err = json.Unmarshal(text, &content); err == nil {
			for _, field := range []string{"apiVersion", "kind", "metadata", "status"} {
				delete(content, field)
			}
			var spec *structpb.Struct
			if spec, err = structpb.NewStruct(content); err == nil {
				return spec
			}
		}
	}
	panic(fmt.Sprintf("%T does not encode as a JSON object: %v", object, err)) // unreachable for our own types
}

// CheckFields returns an error if spec has fields that are unknown to its kind or values of the wrong type. It
// does not check anything else.
func CheckFields(t *resource.Type, spec *structpb.Struct) error {
	text, err := spec.MarshalJSON()
	if err != nil {
		return fmt.Errorf("can't be encoded as JSON: %w", err)
	}
	rejections, err := kubejson.UnmarshalStrict(text, newObjects[t.ID]())
	if err != nil {
		return fmt.Errorf("can't be decoded as kind %s: %s", t.Kind, resource.OneLine(err.Error()))
	}
	if len(rejections) > 0 {
		words := make([]string, len(rejections))
		for i, r := range rejections {
			words[i] = resource.OneLine(r.Error())
		}
		return fmt.Errorf("can't be decoded as kind %s: %s", t.Kind, strings.Join(words, "; "))
	}
	return nil
}
