package manifest

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestDropServerFields(t *testing.T) {
	const object = `{
		"apiVersion": "networking.istio.io/v1", "kind": "VirtualService",
		"metadata": {
			"name": "reviews", "labels": {"a": "b"}, "finalizers": ["x"],
			"annotations": {"kubectl.kubernetes.io/last-applied-configuration": "{}"},
			"creationTimestamp": "2026-01-02T03:04:05Z", "generation": 2, "managedFields": [{}], "ownerReferences": [{}],
			"resourceVersion": "17", "selfLink": "/x", "uid": "1-2"
		},
		"spec": {"status": "kept"}, "status": {"conditions": []}
	}`
	const want = `{"apiVersion":"networking.istio.io/v1","kind":"VirtualService","metadata":{"finalizers":["x"],"labels":{"a":"b"},"name":"reviews"},"spec":{"status":"kept"}}`
	for text, want := range map[string]string{
		object: want,
		`{"kind":"List","metadata":{"resourceVersion":""},"items":[` + object + `]}`: `{"items":[` + want + `],"kind":"List","metadata":{}}`,
		`[1]`: `[1]`,
	} {
		value, err := DecodeJSON([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		DropServerFields(value)
		got, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, string(got)); diff != "" {
			t.Error(diff)
		}
	}
}
