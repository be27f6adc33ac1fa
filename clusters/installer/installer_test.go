package installer

import (
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/meshwright/meshwright/internal/state"
)

// TestSource checks which bundles may follow the last one, and which of them may delete
// objects. The tests with a real API server are in test/kubernetes.
func TestSource(t *testing.T) {
	const cluster = "edge/shop"
	last := record{cluster: cluster, store: "a", revision: 100}
	for name, test := range map[string]struct {
		last                record
		bundle              Bundle
		isUsable, mayDelete bool
	}{
		"first":                     {record{}, Bundle{Store: "a", Revision: 1}, true, true},
		"same revision":             {last, Bundle{Store: "a", Revision: 100}, true, true},
		"later":                     {last, Bundle{Store: "a", Revision: 101}, true, true},
		"from a node that is late":  {last, Bundle{Store: "a", Revision: 99}, false, true},
		"lost store":                {last, Bundle{Store: "b", Revision: 1}, true, false},
		"lost store, many writes":   {last, Bundle{Store: "b", Revision: 1_000_000}, true, false},
		"restored from a backup":    {last, Bundle{Store: "b", Revision: 80 + state.RevisionGap}, true, true},
		"another cluster":           {record{cluster: "edge/other", store: "a", revision: 1}, Bundle{Store: "a", Revision: 2}, false, true},
		"another cluster and store": {record{cluster: "edge/other", store: "b", revision: 1}, Bundle{Store: "a", Revision: 2}, false, false},
	} {
		i := &Installer{Config: Config{Cluster: cluster}}
		if err := i.checkSource(&test.last, &test.bundle); (err == nil) != test.isUsable {
			t.Errorf("%s: %v", name, err)
		}
		if got := test.last.isPredecessorOf(&test.bundle); got != test.mayDelete {
			t.Errorf("%s: may delete: %v, want %v", name, got, test.mayDelete)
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
