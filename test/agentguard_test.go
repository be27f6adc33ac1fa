package test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestAgentKeepsConfiguration has an agent behind another one. It empties the cluster by
// mistake, and then loses the hub's disk. The istiod at the end keeps its configuration, unless an
// operator permits the deletion.
func TestAgentKeepsConfiguration(t *testing.T) {
	t.Parallel()
	hub, agent := hubFlags(t)
	h := meshwright.Start(t, hub...)
	h.Run(t, "", "apply", "-f", exampleFile)
	regionAddr := process.FreeAddr(t)
	region := meshwright.NewAgent(t, append(agent, "--hub", hubAddr(h), "--join-token", h.JoinToken(t, "edge/shop-1"),
		"--xds-tls-addr", regionAddr, "--xds-cert", hub[1], "--xds-key", hub[3])...)
	region.Launch(t)
	region.WaitReady(t)
	r := meshwright.NewAgent(t, append(agent, "--hub", strings.Replace(regionAddr, "127.0.0.1", "localhost", 1), "--join-token", h.JoinToken(t, "edge/shop-1"))...)
	r.Launch(t)
	r.WaitReady(t)
	i := istiod.Start(t, istiod.Config{ConfigSource: r.XDSAddr()})
	waitForBundle(t, h, i, "edge/shop-1")
	before := readConfig(t, i)

	const placement = "{metadata: {name: prod}, spec: {namespace: shop, placements: [{app: frontend, clusters: [" + edge2 + "]}]}}"
	h.Put(t, group, placement)
	wait.Until(t, "the hub to say that the update is held back", func() error {
		status := h.Run(t, "", "status", "edge/shop-1")
		if !strings.Contains(status, "permit-deletes") {
			return fmt.Errorf("the status is\n%s", status)
		}
		return nil
	})
	if diff := cmp.Diff(before, readConfig(t, i)); diff != "" {
		t.Fatalf("istiod has not kept its configuration (-before +after):\n%s", diff)
	}
	h.Run(t, "", "cluster", "permit-deletes", "edge/shop-1")
	waitForBundle(t, h, i, "edge/shop-1")

	h.Run(t, "", "apply", "-f", exampleFile)
	waitForBundle(t, h, i, "edge/shop-1")
	before = readConfig(t, i)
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
	wait.Until(t, "the agent to say why the new hub does not serve it", func() error {
		if status := region.Status(t); status.Connected || !strings.Contains(status.Reason, "certificate") {
			return fmt.Errorf("the agent says %+v", status)
		}
		return nil
	})
	if diff := cmp.Diff(before, readConfig(t, i)); diff != "" {
		t.Errorf("istiod has not kept its configuration (-before +after):\n%s", diff)
	}
}
