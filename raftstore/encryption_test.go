package raftstore

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

const privateKey = "q7Zk1vX0pR8sT3uW5yB2nD4fG6hJ9kL"

func newKeyFile(t *testing.T) string {
	t.Helper()
	return accesstest.KeyringFile(t, accesstest.NewEncryptionKey())
}

func withKey(c Config, file string) Config {
	c.EncryptionKeyFile = file
	return c
}

// writePrivateKey writes privateKey to the store, and returns once s has applied the write.
func writePrivateKey(t *testing.T, s *Store) {
	t.Helper()
	write := cluster(uniqueName())
	write.Ops[0].Object.Metadata.Description = privateKey
	mustPropose(t, s, write)
}

func checkNoPrivateKey(t *testing.T, dir string) {
	t.Helper()
	if found := testfile.Containing(t, dir, privateKey); len(found) > 0 {
		t.Errorf("the private key can be read in %v", found)
	}
}

// waitNotReady waits until s reports a reason for not being ready that contains reason.
func waitNotReady(t *testing.T, s *Store, reason string) {
	t.Helper()
	wait.True(t, s.Address()+" reports: "+reason, func() bool {
		err := s.Ready()
		return err != nil && strings.Contains(err.Error(), reason)
	})
}

// keysOf describes the nodes that s lists.
func keysOf(t *testing.T, s *Store) (nodes []string) {
	t.Helper()
	for _, m := range s.Members(t.Context()) {
		nodes = append(nodes, strings.Join(strings.Fields(m.Address+" "+string(m.Role)+" "+m.EncryptionKey+" "+m.NotReady), " "))
	}
	return nodes
}

func checkKeys(t *testing.T, s *Store, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, keysOf(t, s)); diff != "" {
		t.Errorf("members of %s (-want +got):\n%s", s.Address(), diff)
	}
}

// startThree starts three voters on the hosts a, b and c, with the same key file.
func startThree(t *testing.T, w *memorynetwork.Network, keyFile string) (configs []Config, nodes []*Store) {
	t.Helper()
	for i, c := range []Config{hostConfig(t, w, "a"), hostConfig(t, w, "b", "a"), hostConfig(t, w, "c", "a")} {
		configs = append(configs, withKey(c, keyFile))
		nodes = append(nodes, mustBeReady(t, configs[i]))
		wait.True(t, c.Addr+" votes", nodes[i].isRegistered)
	}
	for _, s := range nodes {
		wait.True(t, "all vote", func() bool { return voters(t, s) == "a b c" })
	}
	return configs, nodes
}

// TestNewNodeWithoutKey lets a node without a key join an encrypted store, at a new address and in the place of
// a member whose disk is lost.
func TestNewNodeWithoutKey(t *testing.T) {
	for _, host := range []string{"d", "c"} {
		t.Run(host, func(t *testing.T) {
			bubble(t, func(t *testing.T, w *memorynetwork.Network) {
				keyFile := newKeyFile(t)
				_, nodes := startThree(t, w, keyFile)
				a, b := nodes[0], nodes[1]
				writePrivateKey(t, a)
				mustClose(t, nodes[2])

				c := hostConfig(t, w, host, "a")
				c.Replace = true
				keyless := mustOpen(t, c)
				waitNotReady(t, keyless, "the store refuses this node: "+transport.NoKeyReason)
				if _, err := b.InviteMember(t.Context(), c.Addr); err == nil || err.Error() != transport.NoKeyReason {
					t.Errorf("an invitation: error %v, want %s", err, transport.NoKeyReason)
				}
				key := a.keys.CurrentKeyID()
				members := []string{"a:9019 voter " + key, "b:9019 voter " + key, "c:9019 voter"}
				checkKeys(t, b, append(members, c.Addr+" refused "+transport.NoKeyReason)...)
				mustClose(t, keyless)
				if last := keyless.raft.LastIndex(); last != 0 {
					t.Errorf("the node has received %d entries", last)
				}
				checkNoPrivateKey(t, c.Dir)
				wait.True(t, "the stopped node is no longer listed", func() bool { return cmp.Equal(members, keysOf(t, b)) })

				// The remedy works with the same data directory.
				checkClusters(t, mustBeReady(t, withKey(c, keyFile)), names(a.State())...)
				checkNoPrivateKey(t, c.Dir)
			})
		})
	}
}

// TestBootstrapWithMixedKeys starts three new nodes, of which each in turn has no key.
func TestBootstrapWithMixedKeys(t *testing.T) {
	hosts := []string{"a", "b", "c"}
	for keyless := range hosts {
		bubble(t, func(t *testing.T, w *memorynetwork.Network) {
			keyFile := newKeyFile(t)
			var configs []Config
			var nodes []*Store
			for i, host := range hosts {
				c := replicaConfig(t, w, host, hosts...)
				setNodeID(t, c.Dir, strings.Repeat(host, 32)) // a has the lowest ID
				configs = append(configs, withKey(c, keyFile))
				if i != keyless {
					c = configs[i]
				}
				nodes = append(nodes, mustOpen(t, c))
			}
			for _, s := range nodes {
				waitNotReady(t, s, errMixedKeys.Error())
			}

			mustClose(t, nodes[keyless])
			nodes[keyless] = mustOpen(t, configs[keyless])
			for _, s := range nodes {
				if waitReady(t, s); !s.IsEncrypted() {
					t.Errorf("%s reports that the store is not encrypted", s.Address())
				}
			}
		})
	}
}

// TestEncryptNodeByNode turns on encryption, and then rotates the key, by restarting one node at a time. Each
// node leads in each phase.
func TestEncryptNodeByNode(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		configs, nodes := startThree(t, w, "")
		one, two := accesstest.NewEncryptionKey(), accesstest.NewEncryptionKey()
		for round, keyFile := range []string{accesstest.KeyringFile(t, one), accesstest.KeyringFile(t, two, one)} {
			for i := range nodes {
				mustClose(t, nodes[i])
				nodes[i] = mustBeReady(t, withKey(configs[i], keyFile))
				for _, next := range nodes {
					mustCatchUp(t, next)
					for _, s := range nodes {
						if s != next && s.IsLeader() {
							mustHandOver(t, s, next)
						}
					}
					writePrivateKey(t, next)
				}
				want := round > 0 || i == len(nodes)-1
				for _, s := range nodes {
					wait.True(t, s.Address()+" knows whether the store is encrypted", func() bool { return s.IsEncrypted() == want })
				}
			}
			key := nodes[0].keys.CurrentKeyID()
			checkKeys(t, nodes[0], "a:9019 voter "+key, "b:9019 voter "+key, "c:9019 voter "+key)
		}
		for i, s := range nodes {
			mustClose(t, s)
			checkNoPrivateKey(t, configs[i].Dir)
		}

		// A node remembers that the store is encrypted, even after another rotation and without other members.
		if s := mustOpen(t, withKey(configs[0], accesstest.KeyringFile(t, one, two))); !s.IsEncrypted() {
			t.Error("the node has forgotten that the store is encrypted")
		}
	})
}

// TestUnreachableMemberMayLackKey turns on encryption while a member is down. The store is not encrypted until
// that member is removed, but its leader already refuses new nodes without a key.
func TestUnreachableMemberMayLackKey(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		configs, nodes := startThree(t, w, "")
		for _, s := range nodes {
			mustClose(t, s)
		}
		a, b := mustOpen(t, withKey(configs[0], newKeyFile(t))), mustBeReady(t, withKey(configs[1], newKeyFile(t)))
		waitReady(t, a)
		waitNotReady(t, mustOpen(t, hostConfig(t, w, "d", "a")), transport.NoKeyReason)
		if a.IsEncrypted() || b.IsEncrypted() {
			t.Error("the store is reported as encrypted")
		}
		if err := a.RemoveMember(t.Context(), string(nodes[2].transport.NodeID)); err != nil {
			t.Fatal(err)
		}
		wait.True(t, "the store is encrypted", func() bool { return a.IsEncrypted() && b.IsEncrypted() })
	})
}

// TestMemberLosesKey restarts a member of an encrypted store without its key: first with its current data
// directory, and then with a copy from before encryption was turned on, as after a rollback of its machine.
func TestMemberLosesKey(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		configs, nodes := startThree(t, w, "")
		for _, s := range nodes {
			mustClose(t, s)
		}
		rolledBack := configs[2]
		rolledBack.Dir = t.TempDir()
		if err := os.CopyFS(rolledBack.Dir, os.DirFS(configs[2].Dir)); err != nil {
			t.Fatal(err)
		}
		keyFile := newKeyFile(t)
		for i, c := range configs {
			nodes[i] = mustOpen(t, withKey(c, keyFile))
		}
		for _, s := range nodes {
			wait.True(t, "the store is encrypted", s.IsEncrypted)
		}
		a := nodes[0]
		mustClose(t, nodes[2])
		writePrivateKey(t, a)

		if _, err := Open(configs[2]); err == nil || !strings.Contains(err.Error(), "--encryption-key-file") {
			t.Errorf("with the encrypted directory: error %v, want the advice to specify the key", err)
		}

		log := captureLog(&rolledBack)
		keyless := mustOpen(t, rolledBack)
		before := keyless.raft.LastIndex()
		wait.True(t, "the leader's stream is refused", func() bool { return log.Contains("refused a request from another node") })
		waitNotReady(t, keyless, transport.NoKeyReason)
		if _, err := keyless.transport.Dial(a.transport.Address, statusTimeout); err == nil || !strings.Contains(err.Error(), transport.NoKeyReason) {
			t.Errorf("a stream to ask for votes: error %v, want %s", err, transport.NoKeyReason)
		}
		writePrivateKey(t, a)
		key := a.keys.CurrentKeyID()
		checkKeys(t, a, "a:9019 voter "+key, "b:9019 voter "+key, "c:9019 voter the store refuses this node: "+transport.NoKeyReason)
		mustClose(t, keyless)
		if after := keyless.raft.LastIndex(); after != before {
			t.Errorf("the log has grown from %d to %d entries", before, after)
		}
		checkNoPrivateKey(t, rolledBack.Dir)

		checkClusters(t, mustBeReady(t, withKey(rolledBack, keyFile)), names(a.State())...)
	})
}
