package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
)

// threeNodes starts nodes that bootstrap a store together, over mutual TLS.
func threeNodes(t *testing.T) []*Node {
	t.Helper()
	return threeNodesOf(t, accesstest.NewAuthority(t))
}

// threeNodesOf is threeNodes with certificates of an authority.
func threeNodesOf(t *testing.T, authority *accesstest.Authority) []*Node {
	t.Helper()
	cert, key := authority.ServerFiles()
	var configs []Config
	var addrs []string
	for range 3 {
		c := testConfig(t)
		c.RaftAddr, c.RaftCert, c.RaftKey, c.RaftCA, c.BootstrapExpect = process.FreeAddr(t), cert, key, authority.CAFile, 3
		c.XDSCert, c.XDSKey = cert, key
		configs, addrs = append(configs, c), append(addrs, c.RaftAddr)
	}
	var nodes []*Node
	for _, c := range configs {
		c.Join = strings.Join(addrs, ",")
		nodes = append(nodes, launch(t, c))
	}
	for _, n := range nodes {
		if err := n.store.WaitReady(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	return nodes
}

// TestIstiodMovesBetweenNodes checks that an istiod gets everything that any node has
// acknowledged, whichever node it connects to, and that every node knows of its
// connection.
func TestIstiodMovesBetweenNodes(t *testing.T) {
	nodes := threeNodes(t)
	putCluster(t, nodes[0])
	mustCall(t, nodes[1], 201, "PUT", groupURL, `{"metadata":{"name":"g"},"spec":{"namespace":"shop"}}`)
	mustCall(t, nodes[2], 201, "PUT", tgURL, `{"metadata":{"name":"t"}}`)
	var want []string
	for i, name := range []string{"a", "b", "c"} {
		putEntry(t, nodes[i%3], name)
		want = append(want, name)
		if got := watchEntries(t, nodes[(i+1)%3]).next(); !slices.Equal(got, want) {
			t.Errorf("the first answer has %v, want %v", got, want)
		}
	}
	var status struct {
		Connectivity string
		Connections  []struct{ Member string }
	}
	for _, n := range nodes {
		mustGet(t, n, clusterURL+"/status", &status)
		seen := map[string]int{}
		for _, c := range status.Connections {
			seen[c.Member]++
		}
		if status.Connectivity != "Connected" || len(seen) != 3 {
			t.Errorf("node %s reports %s, with connections to %v", n.store.Address(), status.Connectivity, seen)
		}
	}
}

// TestRemovedNodeStops checks that a removed node stops without an error, also when it is
// started again, so that a supervisor does not go on trying.
func TestRemovedNodeStops(t *testing.T) {
	stays := start(t, testConfig(t))
	c := testConfig(t)
	c.Join = stays.store.Address()
	goes := start(t, c)
	for _, m := range stays.store.Members(t.Context()) {
		if m.Address == goes.store.Address() {
			if err := stays.store.RemoveMember(t.Context(), m.ID); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := goes.Wait(); err != nil {
		t.Errorf("the removed node: %v", err)
	}
	again, err := Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if err := again.Wait(); err != nil {
		t.Errorf("the removed node, started again: %v", err)
	}
}

// TestBootstrapSettings checks that a node refuses settings with which it could bootstrap a
// second store, such as those of a pod that kubectl scale has added to the Helm chart's.
func TestBootstrapSettings(t *testing.T) {
	for _, test := range []struct {
		join   string
		expect int
		want   string
	}{
		{"hub-0.hubs:9019,hub-1.hubs:9019,hub-2.hubs:9019", 3, "<nil>"},
		{"hubs:9019", 0, "<nil>"},
		{"hubs:9019", 3, "--bootstrap-expect: is 3, and --join has 1 addresses: list each node of the store, so that new nodes can't overlook one that has it"},
		{"hub-0.hubs:9019", 1, "--join: must have this node's address hub-1.hubs:9019, because --bootstrap-expect is set: " +
			"to add a node, raise both settings on all nodes (with the Helm chart, upgrade with more replicas)"},
	} {
		c := testConfig(t)
		c.AdvertiseAddr, c.Join, c.BootstrapExpect = "hub-1.hubs:9019", test.join, test.expect
		if got := fmt.Sprint(c.Validate()); got != test.want {
			t.Errorf("--join %s --bootstrap-expect %d:\n got %s\nwant %s", test.join, test.expect, got, test.want)
		}
	}
}
