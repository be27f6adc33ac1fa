package raftstore

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// restartOn restarts a node, with its disk, on another host.
func restartOn(t *testing.T, w *memoryNetwork, s *Store, host string, join ...string) *Store {
	t.Helper()
	mustClose(t, s)
	c := hostConfig(t, w, host, join...)
	c.Dir = s.config.Dir
	return mustBeReady(t, c)
}

// TestChangeAddresses restarts one member, and then all of them, at new addresses. They
// must find each other.
func TestChangeAddresses(t *testing.T) {
	if raceDetector {
		t.Skip("raft reads a peer's address for its log lines while it changes")
	}
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		mustPropose(t, all[0], cluster("a"))
		moved := restartOn(t, w, all[1], "d")
		wait.True(t, "the new address is known", func() bool { return voters(t, all[0]) == "a d c" })
		mustPropose(t, moved, cluster("b"))

		for _, s := range []*Store{all[0], moved, all[2]} {
			mustClose(t, s)
		}
		var again []*Store
		for i, s := range []*Store{all[0], moved, all[2]} {
			c := hostConfig(t, w, []string{"x", "y", "z"}[i], "x", "y", "z")
			c.Dir = s.config.Dir
			again = append(again, mustOpen(t, c))
		}
		for _, s := range again {
			waitReady(t, s)
			checkClusters(t, s, "a", "b")
		}
		wait.True(t, "the new addresses are known", func() bool { return voters(t, again[0]) == "x y z" })
	})
}

// TestDuplicateNode starts a node with a copy of a member's data directory. It would
// vote a second time for that member, so it must fail.
func TestDuplicateNode(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		mustClose(t, all[2])
		c, twin := hostConfig(t, w, "c"), hostConfig(t, w, "d", "a")
		if err := os.CopyFS(twin.Dir, os.DirFS(all[2].config.Dir)); err != nil {
			t.Fatal(err)
		}
		c.Dir = all[2].config.Dir
		mustBeReady(t, c)
		if err := waitFailed(t, mustOpen(t, twin)); !errors.Is(err, transport.ErrDuplicateNode) {
			t.Errorf("the node with the copy: %v", err)
		}
		if got := voters(t, all[0]); got != "a b c" {
			t.Errorf("members are %s", got)
		}
	})
}

// TestSwapAddresses restarts two members at each other's addresses. Both must stay
// members.
func TestSwapAddresses(t *testing.T) {
	if raceDetector {
		t.Skip("see TestChangeAddresses")
	}
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		mustClose(t, all[1])
		mustClose(t, all[2])
		for i, host := range map[int]string{1: "c", 2: "b"} {
			c := hostConfig(t, w, host)
			c.Dir = all[i].config.Dir
			all[i] = mustOpen(t, c)
		}
		for i, s := range all {
			waitReady(t, s)
			mustPropose(t, s, cluster(fmt.Sprint("c", i)))
		}
		wait.True(t, "the new addresses are known", func() bool { return voters(t, all[0]) == "a c b" })
	})
}

// TestReuseAddress starts a new node at the former address of a member that has moved.
// Any leader must still find that member.
func TestReuseAddress(t *testing.T) {
	if raceDetector {
		t.Skip("see TestChangeAddresses")
	}
	for _, leads := range []int{1, 2} {
		bubble(t, func(t *testing.T, w *memoryNetwork) {
			all := threeMembers(t, w)
			all[1] = restartOn(t, w, all[1], "d")
			wait.True(t, "the new address is known", func() bool { return voters(t, all[2]) == "a d c" })
			c := hostConfig(t, w, "b", "a")
			c.ReadReplica = true
			mustBeReady(t, c)
			mustHandOver(t, all[0], all[leads])
			for i, s := range all {
				mustPropose(t, s, cluster(fmt.Sprint("c", i)))
			}
		})
	}
}

// TestJoinAtMemberAddress starts a new node at the address of a member that is away. It
// must be refused, and the member must come back.
func TestJoinAtMemberAddress(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		away := all[2]
		mustClose(t, away)
		newcomer := mustOpen(t, hostConfig(t, w, "c", "a"))
		wait.True(t, "the new node says which member has its address", func() bool {
			err := newcomer.Ready()
			return err != nil && strings.Contains(err.Error(), "member "+string(away.transport.NodeID)+" has the address c"+port) && strings.Contains(err.Error(), "--replace")
		})
		_, err := all[0].InviteMember(t.Context(), "c"+port)
		var refusal *intent.Error
		if !errors.As(err, &refusal) || refusal.Kind != intent.Conflict || !strings.Contains(refusal.Detail, string(away.transport.NodeID)) {
			t.Errorf("inviting the new node: %v, want a conflict with member %s", err, away.transport.NodeID)
		}
		if m := memberOn(t, all[0], "c"); m.ID != string(away.transport.NodeID) {
			t.Errorf("the member at c is %s, want %s", m.ID, away.transport.NodeID)
		}
		mustClose(t, newcomer)
		config := hostConfig(t, w, "c")
		config.Dir = away.config.Dir
		mustPropose(t, mustBeReady(t, config), cluster("a"))
	})
}

// TestJoinAfterRemoval removes the member whose address a new node has. The new node
// must join by itself.
func TestJoinAfterRemoval(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		mustClose(t, all[2])
		newcomer := mustOpen(t, hostConfig(t, w, "c", "a"))
		time.Sleep(5 * time.Second) // the bubble's time
		if err := all[0].RemoveMember(t.Context(), string(all[2].transport.NodeID)); err != nil {
			t.Fatal(err)
		}
		waitReady(t, newcomer)
	})
}

// TestReplaceMember starts a node that lost its disk, with Replace. It must take the
// place of the old member.
func TestReplaceMember(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		was := all[2].transport.NodeID
		mustClose(t, all[2])
		mustPropose(t, all[0], cluster("a"))
		config := hostConfig(t, w, "c", "a")
		config.Replace = true
		back := mustBeReady(t, config)
		if back.Set().Get(clusterPath("a")) == nil {
			t.Error("the new node is ready and lacks what was written before")
		}
		wait.True(t, "it votes", func() bool { return voters(t, all[0]) == "a b c" })
		if back.transport.NodeID == was {
			t.Error("the new node has the old one's id")
		}
	})
}
