package resource

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"istio.io/istio/pkg/util/protomarshal"
)

// durationSamples returns the JSON of a message once for each duration that the message can contain, with %q as the value.
func durationSamples(message protoreflect.MessageDescriptor, parents ...protoreflect.FullName) (samples []string) {
	if message == nil || slices.Contains(parents, message.FullName()) {
		return nil
	}
	if message.FullName() == "google.protobuf.Duration" {
		return []string{"%q"}
	}
	for i := range message.Fields().Len() {
		field := message.Fields().Get(i)
		for _, sample := range durationSamples(field.Message(), append(parents, message.FullName())...) {
			if field.IsList() {
				sample = "[" + sample + "]"
			}
			samples = append(samples, fmt.Sprintf("{%q:%s}", field.JSONName(), sample))
		}
	}
	return samples
}

func expectSameAsIstio(t *testing.T, kind *Type, text string) {
	t.Helper()
	want := kind.NewSpec()
	if err := protomarshal.UnmarshalString(text, want); err != nil {
		t.Fatalf("Istio rejects %s: %v", text, err)
	}
	if got, err := kind.ParseSpec([]byte(text)); err != nil || !proto.Equal(got, want) {
		t.Errorf("%s is parsed as %v (error: %v), want %v", text, got, err, want)
	}
}

func TestParseSpecAgreesWithIstio(t *testing.T) {
	for _, kind := range XDSTypes {
		for _, sample := range durationSamples(kind.NewSpec().ProtoReflect().Descriptor()) {
			for _, duration := range []string{"3m", "250ms", "1h30m", "1.5s", "0", "-1us"} {
				expectSameAsIstio(t, kind, fmt.Sprintf(sample, duration))
			}
		}
	}
	expectSameAsIstio(t, Types[VirtualService], `{"http":[{"name":"3m","retries":{"per_try_timeout":"3m"}}]}`)
	expectSameAsIstio(t, Types[EnvoyFilter], `{"configPatches":[{"patch":{"value":{"timeout":"3m"}}}]}`)
}

func TestParseSpecRejects(t *testing.T) {
	for route, want := range map[string]string{
		`{"timeOut":"3m"}`:                   `unknown field "timeOut"`,
		`{"timeout":"3d"}`:                   `invalid google.protobuf.Duration value "3d"`,
		`{"corsPolicy":{},"cors_policy":{}}`: `duplicate field "cors_policy"`,
		`{"match":[null]}`:                   "unexpected token null",

		`{"match":[{"uri":{"exact":"/a","prefix":"/"}}]}`: "is already set",
	} {
		_, err := Types[VirtualService].ParseSpec([]byte(`{"http":[{"timeout":"3m"},` + route + "]}"))
		if err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("the error for %s is %v, want %s", route, err, want)
		}
	}
}
