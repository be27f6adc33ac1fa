package emco

import (
	"encoding/json"
	"net/http"
	"path"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/internal/manifest"
)

// FuzzDecode checks that a body of any kind is either rejected with a reason, or decodes to an object that survives an
// encode and decode round trip.
func FuzzDecode(f *testing.F) {
	for i, k := range intent.Kinds {
		if k == intent.KindRoleBinding || k == intent.KindGenerator { // they have no paths of EMCO's, and so no examples
			continue
		}
		f.Add(i, true, example(f, schemaOf(k)))
		f.Add(i, false, example(f, schemaOf(k)))
	}
	f.Add(3, true, []byte(`{"metadata":{"name":"/"},"spec":{"appName":"a","app":1,"port":"8080","ports":[{"port":"1"}]}}`))
	f.Add(5, true, []byte(`{"metadata":null,"spec":[{"a":1,"a":2}]}`))
	variable := regexp.MustCompile(`\{\w+\}`)
	f.Fuzz(func(t *testing.T, i int, isCollection bool, data []byte) {
		method, url := intent.Put, variable.ReplaceAllString(Template(intent.Kinds[uint(i)%uint(len(intent.Kinds))]), "x")
		if isCollection {
			method, url = intent.Create, path.Dir(url)
		}
		roundTrip := func(text []byte) ([]byte, error) {
			body, err := manifest.DecodeJSON(text)
			if err != nil {
				return nil, err
			}
			w, err := Decode(method, url, body)
			if err == nil {
				err = w.Validate(nil)
			}
			if err != nil {
				return nil, err
			}
			shown := ObjectOf(w.Object)
			shown.Spec = SpecOf(w.Object.Spec) // a fingerprint is valid only if its key is stored
			return manifest.EncodeJSON(shown)
		}

		text, err := roundTrip(data)
		if err != nil {
			checkRejection(t, err)
			return
		}
		if again, err := roundTrip(text); err != nil {
			t.Fatalf("refuses its own output: %s: %v", text, err)
		} else if diff := cmp.Diff(string(text), string(again)); diff != "" {
			t.Fatalf("shows another object:\n%s", diff)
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

// example returns the JSON text of an example in the OpenAPI document.
func example(t testing.TB, name string) []byte {
	t.Helper()
	document, err := openapi.Load()
	if err != nil {
		t.Fatal(err)
	}
	text, err := document.JSON()
	if err != nil {
		t.Fatal(err)
	}
	var tree struct {
		Components struct {
			Examples map[string]struct{ Value json.RawMessage }
		}
	}
	if err := json.Unmarshal(text, &tree); err != nil || tree.Components.Examples[name].Value == nil {
		t.Fatalf("the OpenAPI document has no example %s: %v", name, err)
	}
	return tree.Components.Examples[name].Value
}
