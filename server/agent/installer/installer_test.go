package installer

import (
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/timeline"
)

// TestSource checks which bundles are accepted after the last applied bundle. The tests with a real API server
// are in test/kubernetes.
func TestSource(t *testing.T) {
	const cluster = "edge/shop"
	a, b := timeline.Timeline{ID: "a"}, timeline.Timeline{ID: "b"}
	bundle := func(line timeline.Timeline, revision intent.Revision, etag string, objects int) Bundle {
		out := Bundle{ETag: etag, Position: timeline.Position{Timeline: line, Revision: revision, Changed: revision}}
		for n := range objects {
			out.Objects = append(out.Objects, newObject(schema.GroupVersionKind{Version: "v1", Kind: "Service"}, "shop", fmt.Sprint("s", n)))
		}
		return out
	}
	digest := func(b Bundle) string {
		sum, err := digestObjects(b.Objects)
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	last := record{cluster: cluster, position: timeline.Position{Timeline: a, Revision: 100, Changed: 90}, etag: "last", digest: digest(bundle(a, 100, "last", 2))}
	changed := bundle(b, 1, "new", 2)
	changed.Objects[1].Object["spec"] = map[string]any{"type": "NodePort"}
	for name, test := range map[string]struct {
		last   record
		bundle Bundle
		want   string // a substring of the error, or "" for no error
	}{
		"first":                    {record{}, bundle(a, 1, "new", 1), ""},
		"emptied by a write":       {last, bundle(a, 101, "new", 0), ""},
		"emptied without one":      {last, bundle(a, 100, "new", 0), "without a corresponding write"},
		"from a node that is late": {last, bundle(a, 99, "new", 1), "the hub is behind"},
		"lost store":               {last, bundle(b, 1_000_000, "new", 1), "from a different store"},
		"lost store, filled again": {last, bundle(b, 1, "last", 2), ""},
		"a forged ETag":            {last, bundle(b, 1, "last", 1), "from a different store"},
		"other creation times":     {last, bundle(b, 1, "new", 2), ""},
		"other content":            {last, changed, "from a different store"},
		"recent backup":            {last, bundle(a.Fork(90, "c", 200, b), 200, "new", 1), ""},
		"older backup":             {last, bundle(a.Fork(89, "c", 200, b), 200, "new", 1), "has lost writes"},
		"another cluster":          {record{cluster: "edge/other"}, bundle(a, 2, "new", 1), "the installed bundle is for other,"},
	} {
		i := &Installer{Config: Config{Cluster: cluster}}
		if err := i.checkSource(&test.last, &test.bundle, digest(test.bundle)); (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v, want %q", name, err, test.want)
		}
	}
}

// TestSecretsAreHidden checks that neither a dry run nor an error shows the values of a Secret.
func TestSecretsAreHidden(t *testing.T) {
	secret := newObject(schema.GroupVersionKind{Version: "v1", Kind: "Secret"}, "shop", "tls")
	after := secret.DeepCopy()
	secret.Object["data"] = map[string]any{"tls.key": "b2xk", "old": "eA=="}
	after.Object["data"] = map[string]any{"tls.key": "bmV3"}
	patch, err := diff(secret, after)
	if want := `{"data":{"old":null,"tls.key":"(changed)"}}`; err != nil || string(patch) != want {
		t.Errorf("the patch is %s, %v, want %s", patch, err, want)
	}
	refused := apierrors.NewInvalid(schema.GroupKind{Kind: "Secret"}, "tls", field.ErrorList{field.Invalid(field.NewPath("data").Key("tls.key"), "bmV3", "is no key")})
	if got := describeFailure(secret, refused); strings.Contains(got, "bmV3") || !strings.Contains(got, "data[tls.key]") {
		t.Errorf("the error is %q", got)
	}
}
