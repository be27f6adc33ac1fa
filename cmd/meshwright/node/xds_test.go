package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestLeaderChangeDuringPush stops the leader while clusters connected to every node are receiving new objects.
// No response may omit an object from an earlier response, and a cluster that moves to another node must
// receive every acknowledged write.
func TestLeaderChangeDuringPush(t *testing.T) {
	nodes, written := threeNodes(t), []string{"e00"}
	putFirstEntry(t, nodes[0], written[0])
	var xdsClients []*entryStream
	for _, n := range nodes {
		xdsClients = append(xdsClients, watchEntries(t, n))
	}
	for _, e := range xdsClients {
		e.next()
	}
	leader := max(0, slices.IndexFunc(nodes, func(n *Node) bool { return n.store.IsLeader() }))
	survivor, had := nodes[(leader+1)%3], []int{1, 1, 1}
	for i := 1; i < 20; i++ {
		written = append(written, fmt.Sprintf("e%02d", i))
		if putEntry(t, survivor, written[i]); i == 10 { // no cluster has read or acknowledged these entries yet
			mustStop(t, nodes[leader])
			xdsClients[leader], had[leader] = watchEntries(t, nodes[(leader+2)%3]), len(written)
		}
	}
	for i, e := range xdsClients {
		for had[i] < len(written) {
			got := e.next()
			if len(got) < had[i] || !slices.Equal(got, written[:len(got)]) {
				t.Fatalf("xDS client %d had %d objects, and gets %v", i, had[i], got)
			}
			had[i] = len(got)
		}
	}
}

// TestInvalidObjectReachesNoCluster replaces an object with one that istiod would drop.
func TestInvalidObjectReachesNoCluster(t *testing.T) {
	n, e := startWithEntry(t, testConfig(t), "a")
	invalid := strings.Replace(entryBody("a"), `"hosts":[`, `"hosts":["not a host",`, 1)
	if status, answer := call(t, n, "PUT", groupURL+"/istio-resources/a", invalid); !strings.Contains(answer, "rejected by Istio") {
		t.Fatalf("%d %s", status, answer)
	}
	putEntry(t, n, "b")
	if got := e.next(); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("the next response has %v", got)
	}
}

// TestIstiodMovesBetweenNodes checks that an istiod receives every write that any node has acknowledged,
// regardless of the node it connects to, and that every node reports its connection.
func TestIstiodMovesBetweenNodes(t *testing.T) {
	nodes := threeNodes(t)
	putCluster(t, nodes[0])
	mustCall(t, nodes[1], 201, "PUT", groupURL, `{"metadata":{"name":"g"},"spec":{"namespace":"shop"}}`)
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
		mustGet(t, n, statusURL(clusterURL), &status)
		seen := map[string]int{}
		for _, c := range status.Connections {
			seen[c.Member]++
		}
		if status.Connectivity != "Connected" || len(seen) != 3 {
			t.Errorf("node %s reports %s, with connections to %v", n.store.Address(), status.Connectivity, seen)
		}
	}
}
