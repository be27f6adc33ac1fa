package intent

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestValidate runs the cases in testdata/validate/*.txt. Each file specifies a path and a valid base body.
// Every later line in braces is a merge patch (RFC 7386) for that body, followed by the expected violations, or
// by "legal" if there are none.
func TestValidate(t *testing.T) {
	files := testfile.Glob(t, "testdata/validate/*.txt")
	for _, file := range files {
		var path Path
		var base []byte
		var out strings.Builder
		for line := range strings.Lines(testfile.Read(t, file)) {
			switch {
			case strings.HasPrefix(line, "\t"):
				continue // the expected violations
			case strings.HasPrefix(line, "path "):
				path = Path(strings.TrimSpace(line[5:]))
			case strings.HasPrefix(line, "base "):
				var err error
				if base, err = yaml.YAMLToJSON([]byte(line[5:])); err != nil {
					t.Fatal(err)
				}
				out.WriteString(line + verdict(t, path, base, "{}"))
				continue
			case strings.HasPrefix(line, "{"):
				out.WriteString(line + verdict(t, path, base, line))
				continue
			}
			out.WriteString(line)
		}
		golden.Check(t, file, out.String())
	}
}

// verdict applies patch to base and returns the resulting violations, one per line.
func verdict(t *testing.T, path Path, base []byte, patch string) string {
	t.Helper()
	patchJSON, err := yaml.YAMLToJSON([]byte(expandWords(patch)))
	if err != nil {
		t.Fatalf("%s: %v", patch, err)
	}
	body, err := jsonpatch.MergePatch(base, patchJSON)
	if err != nil {
		t.Fatalf("%s: %v", patch, err)
	}
	o, err := DecodeObject(path, body, json.Unmarshal)
	if err != nil {
		t.Fatalf("%s: %v", patch, err)
	}
	o.Normalize()
	err = o.Validate()
	if err == nil {
		return "\tlegal\n"
	}
	var out strings.Builder
	for _, v := range err.(*Error).Violations {
		fmt.Fprintf(&out, "\t%s: %s\n", v.Field, v.Message)
	}
	return out.String()
}

// expandWords expands the placeholders for values that are too long for a test file.
func expandWords(s string) string {
	return strings.NewReplacer("$LONG64", strings.Repeat("x", 64), "$LONG2000", strings.Repeat("x", 2000),
		"$LONG5000", strings.Repeat("x", 5000), "$CERT", testCert, "$KEY", testKey, "$OTHERKEY", otherKey).Replace(s)
}

// nothingRefused lists the fields for which every value of the field's type is valid.
var nothingRefused = map[string]string{
	"Cluster /spec/allowUnauthenticated":                                   "a boolean",
	"Cluster /spec/planned":                                                "a boolean",
	"Cluster /spec/retired":                                                "a boolean",
	"Client /spec/ingressGateway":                                          "a boolean",
	"Group /spec/sidecarScope":                                             "a boolean",
	"Group /spec/appContexts/*/active":                                     "a boolean",
	"Group /spec/appContexts/*/replaced":                                   "a boolean",
	"Group /spec/gatewayApi":                                               "a boolean",
	"Service /spec/emco/unusedExpose/httpsRedirect":                        "a boolean",
	"Service /spec/exactPrincipals":                                        "a boolean",
	"Service /spec/headless":                                               "a boolean",
	"Service /spec/jwt/*/forwardOriginalToken":                             "a boolean",
	"Service /spec/trafficPolicy/loadBalancing/consistentHash/useSourceIp": "a boolean",
	"Cluster /spec/reportFailedCalls":                                      "a boolean",
	"Route /spec/cors/allowCredentials":                                    "a boolean",
}

// TestEveryFieldHasRefusedCase checks that TestValidate's files contain a rejected case for every field of
// every kind.
func TestEveryFieldHasRefusedCase(t *testing.T) {
	refused := map[Kind][]string{}
	files := testfile.Glob(t, "testdata/validate/*.txt")
	for _, file := range files {
		data := testfile.Read(t, file)
		var kind Kind
		for line := range strings.Lines(data) {
			if rest, ok := strings.CutPrefix(line, "path "); ok {
				kind = Path(strings.TrimSpace(rest)).Kind()
			}
			if pointer, _, ok := strings.Cut(line, ": "); ok && strings.HasPrefix(pointer, "\t/") {
				refused[kind] = append(refused[kind], pointer[1:])
			}
		}
	}
	for _, kind := range Kinds {
		fields := leaves("/spec", reflect.TypeOf(NewSpec(kind)).Elem())
		if kind == KindCluster { // metadata is the same for all kinds
			fields = append(fields, "/metadata/name", "/metadata/description", "/metadata/labels/*", "/metadata/annotations/*")
		}
		for _, field := range fields {
			_, exempt := nothingRefused[string(kind)+" "+field]
			if had := slices.ContainsFunc(refused[kind], func(p string) bool { return matches(field, p) }); had == exempt {
				t.Errorf("%s %s: has a refused case: %v, is listed as never refused: %v", kind, field, had, exempt)
			}
		}
	}
}

// leaves returns the JSON pointers of t's leaf fields, with * in place of an index or key.
func leaves(pointer string, t reflect.Type) []string {
	switch {
	case t == reflect.TypeFor[json.RawMessage]():
		return []string{pointer}
	case t.Kind() == reflect.Pointer:
		return leaves(pointer, t.Elem())
	case t.Kind() == reflect.Slice, t.Kind() == reflect.Map:
		return leaves(pointer+"/*", t.Elem())
	case t.Kind() != reflect.Struct:
		return []string{pointer}
	}
	var out []string
	for i := range t.NumField() {
		name, _, _ := strings.Cut(t.Field(i).Tag.Get("json"), ",")
		if name != "-" {
			out = append(out, leaves(pointer+"/"+name, t.Field(i).Type)...)
		}
	}
	return out
}

func matches(pattern, pointer string) bool {
	return slices.EqualFunc(strings.Split(pattern, "/"), strings.Split(pointer, "/"), func(want, got string) bool { return want == "*" || want == got })
}

// TestSizes checks the size limits of all lists, maps and strings. No other violations are reported for an
// object that is too large.
func TestSizes(t *testing.T) {
	many := func(n int, entry string) string {
		return strings.TrimSuffix(strings.Repeat(entry+",", n), ",")
	}
	long := strings.Repeat("x", field.MaxText+1)
	for _, test := range []struct {
		path Path
		spec string
		want []string
	}{
		{"/v2/projects/p/groups/g", `{"logicalCloud":"` + long + `"}`, []string{"/spec/logicalCloud must be at most 1024 bytes, but is 1025"}},
		{serviceAt + "/clients/x", `{"namespaces":[` + many(65, `"."`) + `],"cidrs":[` + many(256, `"."`) + `]}`, []string{"/spec/namespaces must have at most 64 entries, but has 65"}},
		{serviceAt + "/clients/x/rules/x", `{"users":[` + many(65, `{}`) + `]}`, []string{"/spec/users must have at most 64 entries, but has 65"}},
		{
			serviceAt + "/clients/x/rules/x", `{"users":[{"claims":{"a":["` + long + `"],"` + long + `":[]}}]}`,
			[]string{"/spec/users/0/claims/a/0 must be at most 1024 bytes, but is 1025", "/spec/users/0/claims must be at most 1024 bytes, but is 1025"},
		},
		{serviceAt, `{"jwt":[{"jwks":"` + strings.Repeat("x", 65537) + `"}]}`, []string{"/spec/jwt/0/jwks must be at most 65536 bytes, but is 65537"}},
		{serviceAt, `{"ports":[` + many(34, `{}`) + `]}`, []string{"/spec/ports must have at most 33 entries, but has 34"}},
		{serviceAt + "/routes/x", `{"match":[{"methods":[` + many(257, `""`) + `]}]}`, []string{"/spec/match/0/methods must have at most 256 entries, but has 257"}},
	} {
		o, err := DecodeObject(test.path, []byte(`{"metadata":{"name":"`+test.path.Name()+`"},"spec":`+test.spec+`}`), json.Unmarshal)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		if err := o.Validate(); err != nil {
			for _, v := range err.(*Error).Violations {
				got = append(got, v.Field+" "+v.Message)
			}
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.path, diff)
		}
	}
}

func FuzzDecodeObjectValidate(f *testing.F) {
	files := testfile.Glob(f, "testdata/validate/*.txt")
	for _, file := range files {
		kind := 0
		for line := range strings.Lines(testfile.Read(f, file)) {
			if p, ok := strings.CutPrefix(line, "path "); ok {
				kind = max(0, slices.Index(Kinds, Path(strings.TrimSpace(p)).Kind()))
			}
			if line = strings.TrimPrefix(line, "base "); !strings.HasPrefix(line, "{") {
				continue
			}
			body, err := yaml.YAMLToJSON([]byte(expandWords(line)))
			if err != nil {
				f.Fatal(err)
			}
			f.Add(kind, body)
		}
	}
	f.Fuzz(func(t *testing.T, kind int, body []byte) {
		k := Kinds[uint(kind)%uint(len(Kinds))]
		p := Path(strings.NewReplacer("{", "", "}", "").Replace(k.Template()))
		o, err := DecodeObject(p, body, json.Unmarshal)
		if err != nil {
			return
		}
		o.Normalize()
		once := verdictOf(t, o)
		o.Normalize()
		if diff := cmp.Diff(once, verdictOf(t, o)); diff != "" {
			t.Fatalf("normalized twice (-once +twice):\n%s", diff)
		}
		data, err := json.Marshal(o)
		if err != nil {
			t.Fatal(err)
		}
		again, err := DecodeObject(p, data, json.Unmarshal)
		if err != nil {
			t.Fatalf("the encoded object can't be decoded: %v\n%s", err, data)
		}
		again.Normalize()
		if o.Validate() != nil { // an empty list is invalid, but is omitted when encoding
			return
		}
		if diff := cmp.Diff(once, verdictOf(t, again)); diff != "" {
			t.Fatalf("the decoded object differs (-before +after):\n%s", diff)
		}
	})
}

// verdictOf returns o as JSON, followed by its validation error, if any.
func verdictOf(t *testing.T, o *Object) string {
	data, err := json.Marshal(o)
	if err != nil {
		t.Fatal(err)
	}
	if err := o.Validate(); err != nil {
		return string(data) + "\n" + err.Error()
	}
	return string(data)
}
