package test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestAgentKeepsConfiguration empties a cluster with a write, which the agent
// applies. The hub then loses its disk, and the agent joins the new store. The istiod keeps its
// configuration, also when an older backup is restored, until an admin accepts.
func TestAgentKeepsConfiguration(t *testing.T) {
	t.Parallel()
	hub := hubFlags(t)
	h := meshwright.Start(t, hub...)
	h.Run(t, "", "apply", "-f", exampleFile)
	token := testfile.Temp(t, h.JoinToken(t, "edge/shop-1"))
	r := meshwright.NewAgent(t, "--hub", hubAddr(h), "--join-token-file", token)
	r.Launch(t)
	r.WaitReady(t)
	i := istiod.Start(t, istiod.Config{ConfigSource: r.XDSAddr()})
	waitForBundle(t, h, i, "edge/shop-1")

	const placement = "{metadata: {name: prod}, spec: {namespace: shop, " + exampleLabels + ", placements: [{app: frontend, clusters: [" + edge2 + "]}]}}"
	h.Put(t, group, placement)
	waitForBundle(t, h, i, "edge/shop-1")
	backup := filepath.Join(t.TempDir(), "backup")
	h.Run(t, "", "backup", "--output", backup)

	h.Run(t, "", "apply", "-f", exampleFile)
	waitForBundle(t, h, i, "edge/shop-1")
	before := readConfig(t, i)
	h.Stop(t)
	files, err := filepath.Glob(filepath.Join(h.Dir, "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if err := os.RemoveAll(file); err != nil {
			t.Fatal(err)
		}
	}
	h.Launch(t)
	h.WaitReady(t)
	waitHeld := func(reason string) {
		t.Helper()
		wait.Until(t, "the hub to say that the update is held back", func() error {
			if status := h.Run(t, "", "status", "edge/shop-1"); !strings.Contains(status, reason) {
				return fmt.Errorf("the status is\n%s", status)
			}
			return nil
		})
		if diff := cmp.Diff(before, readConfig(t, i)); diff != "" {
			t.Fatalf("istiod has not kept its configuration (-before +after):\n%s", diff)
		}
	}
	h.Put(t, "/v2/cluster-providers/edge/clusters/shop-1", "{metadata: {name: shop-1}, spec: {}}")
	testfile.Write(t, token, h.JoinToken(t, "edge/shop-1"))
	waitHeld("it is from another store")

	_, header, _, err := h.Do(t.Context(), "HEAD", "/v2/backup", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	h.Run(t, "", "restore", backup, "--confirm", "--store", header.Get("Meshwright-Store"))
	waitHeld("the store has lost writes that the cluster has")
	h.Run(t, "", "cluster", "accept", "edge/shop-1")
	waitForBundle(t, h, i, "edge/shop-1")
}
