package installer

import (
	"fmt"
	"slices"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestOneProjectDoesNotHideAnother checks that a report includes a project's failure even if it follows many
// failures in another project.
func TestOneProjectDoesNotHideAnother(t *testing.T) {
	var b Bundle
	var results []Result
	for i, project := range append(slices.Repeat([]string{"games"}, 2*intent.MaxFailures), "bank") {
		o := newObject(schema.GroupVersionKind{Version: "v1", Kind: "Secret"}, "istio-system", fmt.Sprint(project, i))
		o.SetAnnotations(map[string]string{resource.IntentsAnnotation: fmt.Sprint("/v2/projects/", project, "/groups/g", i)})
		b.Objects, results = append(b.Objects, o), append(results, Result{Kind: "Secret", Namespace: o.GetNamespace(), Name: o.GetName(), Effect: Failed})
	}
	var got []string
	for _, r := range orderForReport(&b, results)[:3] {
		got = append(got, r.Name)
	}
	if want := []string{"games0", "bank40", "games1"}; !slices.Equal(got, want) {
		t.Errorf("the report begins with %v, want %v", got, want)
	}
}

// TestWebhookRefusesOneObject checks that a webhook's rejection of one object does not abort the round for all
// objects because of its status code.
func TestWebhookRefusesOneObject(t *testing.T) {
	for message, want := range map[string]bool{`admission webhook "quota.example" denied the request: too many`: false, "the server is busy": true} {
		if got := isFatal(new(APIServer).classify(t.Context(), apierrors.NewTooManyRequests(message, 0))); got != want {
			t.Errorf("%s: the round ends: %v, want %v", message, got, want)
		}
	}
}
