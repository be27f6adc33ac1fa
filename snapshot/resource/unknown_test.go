package resource

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"
	"sigs.k8s.io/yaml"
)

// fromNewerHub returns an object as an agent decodes it that doesn't know the fields with the given name.
func fromNewerHub(t *testing.T, id TypeID, text, unknown string) *Resource {
	spec := Types[id].NewSpec()
	if data, err := yaml.YAMLToJSON([]byte(text)); err != nil || protojson.Unmarshal(data, spec) != nil {
		t.Fatalf("%s is invalid", text)
	}
	_ = protorange.Range(spec.ProtoReflect(), func(v protopath.Values) error {
		if m, ok := v.Index(-1).Value.Interface().(protoreflect.Message); ok {
			if f := m.Descriptor().Fields().ByJSONName(unknown); f != nil && m.Has(f) {
				m.Clear(f)
				m.SetUnknown(protowire.AppendString(protowire.AppendTag(nil, 9999, protowire.BytesType), "new"))
			}
		}
		return nil
	})
	sent, err := NewResource(&Config{Type: Types[id], Namespace: "shop", Name: "a", Spec: spec})
	if err != nil {
		t.Fatal(err)
	}
	received, err := Decode(sent.Type, sent.Encoded)
	if err != nil || received.Hash != sent.Hash {
		t.Fatalf("istiod would receive another object: %v", err)
	}
	return received
}

func TestAgentManifest(t *testing.T) {
	const (
		from, to, when = "from: [{source: {namespaces: [a]}}]", "to: [{operation: {methods: [GET], paths: [/a]}}]", "when: [{key: source.ip, notValues: [10.0.0.1]}]"
		rules          = "rules: [{" + from + ", " + to + "}, {" + from + "}]"
		nobody         = "rules: [{from: [{source: {principals: [nobody.invalid/ns/none/sa/none]}}]}]"
		plain, secure  = "{hosts: [a]}", "{hosts: [b], tls: {mode: MUTUAL, caCrl: list}}"
	)
	for _, test := range []struct {
		id                  TypeID
		spec, unknown, want string
	}{
		{AuthorizationPolicy, rules, "ports", rules},
		{AuthorizationPolicy, rules, "paths", "rules: [{" + from + "}]"},
		{AuthorizationPolicy, rules, "to", "rules: [{" + from + "}]"},
		{AuthorizationPolicy, rules + ", selector: {matchLabels: {a: b}}, targetRefs: [{name: a}]", "targetRefs", "selector: {matchLabels: {a: b}}, " + nobody},
		{AuthorizationPolicy, rules, "namespaces", nobody},
		{AuthorizationPolicy, "action: DENY, rules: [{" + to + "}]", "paths", "action: DENY, rules: [{to: [{operation: {methods: [GET]}}]}]"},
		{AuthorizationPolicy, "action: DENY, rules: [{from: [{source: {namespaces: [a]}}, {source: {principals: [b]}}], " + to + "}]", "principals", "action: DENY, rules: [{" + to + "}]"},
		{AuthorizationPolicy, "action: DENY, rules: [{" + from + ", " + when + "}]", "notValues", "action: DENY, rules: [{" + from + "}]"},
		{AuthorizationPolicy, "action: DENY, rules: [{" + to + "}]", "operation", "action: DENY, rules: [{}]"},
		{AuthorizationPolicy, "action: 9, " + rules, "", "action: DENY, " + rules},
		{PeerAuthentication, "mtls: {mode: PERMISSIVE}, portLevelMtls: {80: {mode: 9}}", "", "mtls: {mode: STRICT}"},
		{RequestAuthentication, "jwtRules: [{issuer: a}, {issuer: b, jwksUri: 'https://b', audiences: [c]}]", "audiences", "jwtRules: [{issuer: a}, {issuer: b, jwks: '" + keyOfNobody + "'}]"},
		{Gateway, "servers: [" + plain + ", " + secure + "]", "caCrl", "servers: [" + plain + "]"},
		{Gateway, "servers: [" + secure + "]", "caCrl", ""},
		{VirtualService, "hosts: [a], http: [{name: a, timeout: 1s}]", "timeout", "hosts: [a], http: [{name: a}]"},
	} {
		var want map[string]any
		if test.want != "" {
			want, _ = fromNewerHub(t, test.id, "{"+test.want+"}", "").Manifest()
		}
		got, isFaithful, err := fromNewerHub(t, test.id, "{"+test.spec+"}", test.unknown).AgentManifest()
		if diff := cmp.Diff([]any{want, test.spec == test.want, nil}, []any{got, isFaithful, err}); diff != "" {
			t.Errorf("%s without %s (-want +got):\n%s", test.spec, test.unknown, diff)
		}
	}
}
