package resource

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	mcp "istio.io/api/mcp/v1alpha1"
)

// Decode reads an object from its encoded form, see [Resource.Encoded].
// The result has the same hash as the object that was encoded, but no Origins.
func Decode(t *Type, encoded []byte) (*Resource, error) {
	var outer anypb.Any
	if err := proto.Unmarshal(encoded, &outer); err != nil {
		return nil, fmt.Errorf("decode an object of kind %s: %w", t.Kind, err)
	}
	if outer.TypeUrl != mcpTypeURL {
		return nil, fmt.Errorf("decode an object of kind %s: got type %.100q, want %s", t.Kind, outer.TypeUrl, mcpTypeURL)
	}
	var content mcp.Resource
	if err := proto.Unmarshal(outer.Value, &content); err != nil {
		return nil, fmt.Errorf("decode an object of kind %s: %w", t.Kind, err)
	}
	namespace, name, ok := strings.Cut(content.GetMetadata().GetName(), "/")
	if !ok || name == "" || content.Body == nil {
		return nil, fmt.Errorf("decode an object of kind %s: %w", t.Kind, errors.New("missing name or body"))
	}
	o := &Resource{
		Type: t, Namespace: namespace, Name: name,
		Labels: content.Metadata.Labels, Annotations: content.Metadata.Annotations,
		CreatedAt: content.Metadata.CreateTime.AsTime(), Version: content.Metadata.Version,
		Encoded: encoded,
	}
	spec := t.NewSpec()
	if err := proto.Unmarshal(content.Body.Value, spec); err != nil {
		return nil, fmt.Errorf("decode %s %s: %w", t.Kind, o.FullName(), err)
	}
	o.Workloads = workloadsOf(spec)
	o.setHash()
	return o, nil
}

// Fingerprint returns a short hash of the object's full content. Unlike Version, it also depends on the
// creation time.
func (o *Resource) Fingerprint() string { return base64.RawStdEncoding.EncodeToString(o.Hash[:12]) }
