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

// TestAgentKeepsConfiguration first empties a cluster with a regular write, which the agent applies. The hub
// then loses its disk, and the agent joins the new store. istiod must keep its configuration, even when an
// older backup is restored, until an admin accepts the update.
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

	const placement = "{metadata: {name: prod}, spec: {namespace: shop, " + exampleLabels + ", placements: [{apps: [frontend], clusters: [" + shop2 + "]}]}}"
	h.Put(t, group, placement)
	waitForBundle(t, h, i, "edge/shop-1")
	backup := filepath.Join(t.TempDir(), "backup")
	h.Run(t, "", "admin", "backup", "--out", backup)

	h.Run(t, "", "apply", "-f", exampleFile)
	waitForBundle(t, h, i, "edge/shop-1")
	before := readConfig(t, i)
	h.Stop(t)
	files := testfile.Glob(t, filepath.Join(h.Dir, "*"))
	for _, file := range files {
		if err := os.RemoveAll(file); err != nil {
			t.Fatal(err)
		}
	}
	h.Launch(t)
	h.WaitReady(t)
	waitUntilPaused := func(reason string) {
		t.Helper()
		wait.Until(t, "the hub to say that updates are paused", func() error {
			if status := h.Run(t, "", "status", "edge/shop-1"); !strings.Contains(status, reason) {
				return fmt.Errorf("the status is\n%s", status)
			}
			return nil
		})
		if diff := cmp.Diff(before, readConfig(t, i)); diff != "" {
			t.Fatalf("istiod has not kept its configuration (-before +after):\n%s", diff)
		}
	}
	h.Put(t, "/v2/clusters/shop-1", "{metadata: {name: shop-1}, spec: {}}")
	testfile.Write(t, token, h.JoinToken(t, "edge/shop-1"))
	waitUntilPaused("the update is from a different store")

	_, header, _, err := h.Do(t.Context(), "HEAD", "/v2/backup", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	h.Run(t, "", "admin", "restore", backup, "--confirm", "--store", header.Get("Meshwright-Store"))
	waitUntilPaused("the store has lost writes that the cluster has already applied")
	h.Run(t, "", "cluster", "resume", "edge/shop-1", "--confirm")
	waitForBundle(t, h, i, "edge/shop-1")
}
