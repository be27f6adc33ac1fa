package pods

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/doctest"
)

// TestTry follows the tutorial in a cluster with a stock Istio, and checks that it changes nothing else.
func TestTry(t *testing.T) {
	skipIfShort(t)
	s := startLoneCluster(t, "own", doctest.Blocks(t, "docs/tutorial/try.md"))
	s.installStockIstio(t)
	const listAll = "kubectl get istio-io,namespaces,crds,deployments,services -A -o custom-columns=:kind,:metadata.namespace,:metadata.name,:metadata.generation | tr -s ' '"
	before := s.shell.Exec(t, listAll+"; ls")

	for _, block := range s.blocks {
		if len(block.Commands) == 0 { // the reader's edit
			s.shell.Exec(t, "sed -i 's|authorization: audit|"+strings.TrimSpace(block.Content())+"|' trial/intents.yaml")
			continue
		}
		if block != s.block(t, "RBAC: access denied") {
			s.shell.Run(t, block.Commands...)
			continue
		}
		s.shell.Retry(t, block.Commands...)
		s.await(t, "kubectl get istio-io -A -o jsonpath='{..exportTo[*]}'", `^\. \. \.$`) // other namespaces see no new host
	}
	if diff := cmp.Diff(before, s.shell.Exec(t, listAll+"; ls")); diff != "" {
		t.Errorf("the cluster and the directory (-before +after):\n%s", diff)
	}
}
