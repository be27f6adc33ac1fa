package intentapi

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// fuzzCollection returns a collection to which objects of kind k can be written.
func fuzzCollection(k intent.Kind) intent.Path {
	template := k.Template()
	template = template[:strings.LastIndexByte(template, '/')]
	for name, value := range map[string]string{
		"{provider}": "acme", "{project}": "p", "{compositeApp}": "c", "{version}": "v", "{group}": "g",
		"{tg}": "t", "{inbound}": "i", "{client}": "w",
	} {
		template = strings.ReplaceAll(template, name, value)
	}
	return intent.Path(template)
}

// decoderWithExamples returns an API that can decode bodies, and the examples of
// the OpenAPI document.
func decoderWithExamples(f *testing.F) (*API, map[string]any) {
	f.Helper()
	document, err := openapi.Load()
	if err != nil {
		f.Fatal(err)
	}
	var tree struct {
		Components struct {
			Examples map[string]any `json:"examples"`
		} `json:"components"`
	}
	text, err := document.JSON()
	if err != nil {
		f.Fatal(err)
	}
	if err := json.Unmarshal(text, &tree); err != nil {
		f.Fatal(err)
	}
	return &API{decoder: codec.Decoder{Document: document}}, tree.Components.Examples
}

// FuzzDecodeObject checks that a body of any kind is either rejected with a reason, or decodes to an object
// that survives an encode and decode round trip.
func FuzzDecodeObject(f *testing.F) {
	a, examples := decoderWithExamples(f)
	for i, k := range intent.Kinds {
		text, err := json.Marshal(examples[string(k)].(map[string]any)["value"])
		if err != nil {
			f.Fatal(err)
		}
		f.Add(i, true, text)
		f.Add(i, false, text)
	}
	f.Add(3, true, []byte(`{"metadata":{"name":"/"},"spec":{"appName":"a","app":1,"port":"8080","ports":[{"port":"1"}]}}`))
	f.Add(5, true, []byte(`{"metadata":null,"spec":[{"a":1,"a":2}]}`))
	f.Fuzz(func(t *testing.T, i int, isCollection bool, data []byte) {
		k := intent.Kinds[uint(i)%uint(len(intent.Kinds))]
		path := fuzzCollection(k)
		if !isCollection {
			path += "/x"
		}
		body, err := manifest.DecodeJSON(data)
		var o *intent.Object
		if err == nil {
			o, err = a.decoder.DecodeObject(k, path, isCollection, body)
		}
		if err != nil {
			checkRejection(t, err)
			return
		}
		text, err := manifest.EncodeJSON(codec.RedactKeys(o))
		if err != nil {
			t.Fatal(err)
		}
		again, err := manifest.DecodeJSON(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		o2, err := a.decoder.DecodeObject(k, path, isCollection, again)
		if err != nil {
			t.Fatalf("refuses its own output: %s: %v", text, err)
		}
		text2, err := manifest.EncodeJSON(codec.RedactKeys(o2))
		if err != nil || string(text) != string(text2) {
			t.Fatalf("shows another object: %v\n%s", err, cmp.Diff(string(text), string(text2)))
		}
	})
}

// checkRejection checks that an error is a 400 or 422 with a reason.
func checkRejection(t *testing.T, err error) {
	t.Helper()
	p := problem.From(err)
	if p.Status != http.StatusBadRequest && p.Status != http.StatusUnprocessableEntity || p.Detail == "" {
		t.Fatalf("status %d, detail %q: %v", p.Status, p.Detail, err)
	}
	for _, v := range p.Errors {
		if v.Message == "" || v.Field != "" && v.Field[0] != '/' {
			t.Fatalf("violation %+v", v)
		}
	}
}

// FuzzTransaction checks that a transaction is either rejected with field pointers into its operations, or
// decodes to operations that a State can apply.
func FuzzTransaction(f *testing.F) {
	a, examples := decoderWithExamples(f)
	text, _ := json.Marshal(examples["Transaction"].(map[string]any)["value"])
	f.Add(text)
	f.Add([]byte(`{"operations":[{"method":"POST","path":"/v2/cluster-providers/a/clusters","body":{"metadata":{"name":"-"}}},{"method":"DELETE","path":"//","ifMatch":"\"1\",*","cascade":true}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		body, err := manifest.DecodeJSON(data)
		if err != nil {
			checkRejection(t, err)
			return
		}
		ops, _, err := decodeTransaction(a.decoder, body)
		if err != nil {
			checkRejection(t, err)
			return
		}
		_, _, err = rules.Apply(state.New(), rules.Command{Kind: rules.Transact, At: time.Unix(0, 0), Ops: ops})
		if err == nil {
			return
		}
		var rejection *intent.Error
		if !errors.As(locateOperation(err, ops), &rejection) {
			t.Fatalf("no refusal: %v", err)
		}
		for _, v := range rejection.Violations {
			if !strings.HasPrefix(v.Field, "/operations/") {
				t.Fatalf("field %q", v.Field)
			}
		}
	})
}

// FuzzToken checks that decodePageToken accepts only tokens produced by encodePageToken.
func FuzzToken(f *testing.F) {
	f.Add(encodePageToken("edge-1"))
	f.Add("MTpfXw")
	f.Add("MTp0Z0\n0")
	f.Fuzz(func(t *testing.T, token string) {
		if name, ok := decodePageToken(token); ok && encodePageToken(name) != token {
			t.Fatalf("%q is a token of %q, whose token is %q", token, name, encodePageToken(name))
		}
	})
}

// FuzzLabelSelector checks that no selector causes a panic.
func FuzzLabelSelector(f *testing.F) {
	for _, s := range []string{"a=b", "a in (b,c),!d", "a notin (b)", "a>1", ",", "a in ("} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if selector, err := labels.Parse(text); err == nil {
			selector.Matches(labels.Set{"a": "b"})
		}
	})
}

// FuzzCanonicalURLPath checks that only aliases are replaced, and that a single pass replaces all of them.
func FuzzCanonicalURLPath(f *testing.F) {
	f.Add("/v2/projects/a/composite-apps/b/c/deployment-intent-groups/d/traffic-group-intent/e/inbound-intents/f/clients/g/security/h")
	f.Fuzz(func(t *testing.T, path string) {
		canonical := canonicalURLPath(path)
		if canonical == "" {
			return
		}
		if strings.Count(canonical, "/") != strings.Count(path, "/") || canonicalURLPath(canonical) != "" {
			t.Fatalf("%q became %q", path, canonical)
		}
	})
}
