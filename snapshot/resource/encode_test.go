package resource

import (
	"bytes"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/timestamppb"
	mcp "istio.io/api/mcp/v1alpha1"
	networking "istio.io/api/networking/v1alpha3"
	"pgregory.net/rapid"
)

// TestEncodingEqualsProtobuf checks that our encoding of an object has the same bytes as
// protobuf's deterministic encoding.
func TestEncodingEqualsProtobuf(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		texts := rapid.MapOfN(rapid.String(), rapid.String(), 0, 4)
		r := &Config{
			Type: Types[ServiceEntry], Namespace: rapid.String().Draw(rt, "namespace"), Name: rapid.String().Draw(rt, "name"),
			Labels: texts.Draw(rt, "labels"), Annotations: texts.Draw(rt, "annotations"),
			CreatedAt: time.Unix(rapid.Int64Range(-9, 1<<33).Draw(rt, "seconds"), rapid.Int64Range(0, 1e9-1).Draw(rt, "nanos")),
			Spec:      &networking.ServiceEntry{Hosts: rapid.SliceOfN(rapid.String(), 0, 3).Draw(rt, "hosts")},
		}
		o, err := NewResource(r)
		if err != nil {
			rt.Fatal(err)
		}
		if want := encodeWithProtobuf(rt, r, o.Version); !bytes.Equal(o.Encoded, want) {
			rt.Fatalf("the object is encoded as\n%x, by protobuf as\n%x", o.Encoded, want)
		}
	})
}

// encodeWithProtobuf encodes an object with the protobuf library.
func encodeWithProtobuf(t *rapid.T, r *Config, version string) []byte {
	deterministic := proto.MarshalOptions{Deterministic: true}
	must := func(data []byte, err error) []byte {
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	return must(deterministic.Marshal(&anypb.Any{
		TypeUrl: "type.googleapis.com/istio.mcp.v1alpha1.Resource",
		Value: must(deterministic.Marshal(&mcp.Resource{
			Metadata: &mcp.Metadata{
				Name: r.Namespace + "/" + r.Name, CreateTime: timestamppb.New(r.CreatedAt), Version: version,
				Labels: r.Labels, Annotations: r.Annotations,
			},
			Body: &anypb.Any{
				TypeUrl: "type.googleapis.com/" + string(r.Spec.ProtoReflect().Descriptor().FullName()),
				Value:   must(deterministic.Marshal(r.Spec)),
			},
		})),
	}))
}

// FuzzDecode checks that an object is either rejected or decoded with its original hash.
func FuzzDecode(f *testing.F) {
	o, err := NewResource(&Config{
		Type: Types[ServiceEntry], Namespace: "shop", Name: "a", Labels: map[string]string{"a": "b"},
		CreatedAt: time.Unix(1, 2), Spec: &networking.ServiceEntry{Hosts: []string{"a.example"}},
	})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(o.Encoded)
	f.Add(o.Encoded[:len(o.Encoded)-3])
	f.Fuzz(func(t *testing.T, encoded []byte) {
		got, err := Decode(Types[ServiceEntry], encoded)
		if err == nil && bytes.Equal(encoded, o.Encoded) != (got.Hash == o.Hash) {
			t.Errorf("%q has the hash %x", encoded, got.Hash)
		}
		if err != nil && bytes.Equal(encoded, o.Encoded) {
			t.Error(err)
		}
	})
}
