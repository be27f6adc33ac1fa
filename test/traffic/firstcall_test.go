package traffic

import (
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestFirstCall applies the intents from the README's example, with clusters a and b as its two shops.
func TestFirstCall(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Service(t, "catalog")
	catalog := a.Pod(t, mesh.PodConfig{App: "catalog"})
	frontend, stranger := b.Pod(t, mesh.PodConfig{App: "frontend"}), b.Pod(t, mesh.PodConfig{App: "stranger"})

	var intents []string
	for document := range strings.SplitSeq(testfile.Read(t, repository.Path(t, "deploy/example/fleet.yaml")), "\n---\n") {
		if strings.Contains(document, "project: shop") {
			intents = append(intents, document)
		}
	}
	m.Apply(t, strings.NewReplacer("shop-1", "a", "shop-2", "b", "project: shop", "project: ${NS}", "namespace: shop", "namespace: ${NS}").Replace(strings.Join(intents, "\n---\n")))

	url := mesh.Expand(t, "http://catalog.${NS}.mesh.internal:8080/items")
	if got := frontend.Expect(t, http.StatusOK, "GET", url); got.Echo.Server != catalog.Name {
		t.Errorf("the call got %v, want an answer from %s", got, catalog.Name)
	}
	frontend.Expect(t, http.StatusForbidden, "DELETE", url)
	stranger.Expect(t, http.StatusForbidden, "GET", url)
}
