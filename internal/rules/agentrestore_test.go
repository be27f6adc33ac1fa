package rules

import (
	"encoding/pem"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// withCA returns s with an agent CA. Each of letters stands for a certificate, and the private key belongs to
// the first certificate.
func withCA(t *testing.T, s *state.State, letters string) *state.State {
	t.Helper()
	spec := &v1.AgentCASpec{PrivateKey: string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: []byte(letters[:1])}))}
	for _, letter := range []byte(letters) {
		spec.Certificate += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte{letter}}))
	}
	o := &intent.Object{Path: intent.AgentCAPath, Metadata: intent.Metadata{Name: intent.AgentCAPath.Name()}, Spec: spec}
	return mustApply(t, s, Command{Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: o.Path, Object: o}}})
}

func lettersOf(text string) (letters string) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		letters += string(block.Bytes)
	}
	return letters
}

func mustRestore(t *testing.T, s, backup *state.State) *state.State {
	t.Helper()
	return mustApply(t, s, restoreOf(t, backup))
}

// TestRestoreCAs restores a backup when the store and the backup have each been through several versions of the
// agent CA.
func TestRestoreCAs(t *testing.T) {
	for name, test := range map[string]struct{ store, backup, want string }{
		"a token in a new store":        {"n", "a", "certificates an, keys an"},
		"the same":                      {"a", "a", "certificates a, keys a"},
		"the store is rotating":         {"a ba", "a", "certificates ba, keys b"},
		"the store has rotated":         {"a ba b", "a", "certificates b, keys b"},
		"the backup was rotating":       {"a ba b", "a ba", "certificates b, keys b"},
		"the backup has rotated":        {"a", "a ba b", "certificates b, keys ba"},
		"each has removed the other":    {"a b", "b a", "certificates b, keys b"},
		"the store has returned to one": {"a b ab", "a", "certificates ab, keys a"},
	} {
		build := func(id, versions string) *state.State {
			s := newStore(id)
			for letters := range strings.FieldsSeq(versions) {
				s = withCA(t, s, letters)
			}
			return restore(t, s) // round-trip through the State's records
		}
		spec := mustRestore(t, build("store", test.store), build("backup", test.backup)).Get(intent.AgentCAPath).AgentCASpec()
		if got := fmt.Sprintf("certificates %s, keys %s", lettersOf(spec.Certificate), lettersOf(spec.PrivateKey)); got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

// TestRestoreRevocations checks the earliest issue time, in hours, at which a cluster's agent certificates are
// valid after a restore.
func TestRestoreRevocations(t *testing.T) {
	cluster := intent.ClusterPath("acme", "a")
	hour := func(n int) time.Time { return time.Date(2026, 1, 1, n, 0, 0, 0, time.UTC) }
	register := func(s *state.State, n int) *state.State {
		if s.Get(cluster) != nil {
			s = mustApply(t, s, Command{Kind: Transact, Ops: []intent.Op{{Method: intent.Delete, Path: cluster}}})
		}
		return mustApply(t, s, Command{Kind: Transact, At: hour(n), Ops: []intent.Op{putOp(cluster, &v1.ClusterSpec{}, nil)}})
	}
	revoke := func(s *state.State, n int) *state.State {
		return mustApply(t, s, Command{Kind: Transact, Ops: []intent.Op{intent.PutOp(intent.AgentPath(cluster), &intent.AgentSpec{CertificatesValidFrom: hour(n)})}})
	}
	remove := func(s *state.State) *state.State {
		return restore(t, mustApply(t, s, Command{Kind: Transact, Ops: []intent.Op{{Method: intent.Delete, Path: cluster}}}))
	}
	old, other := newStore("old"), newStore("other")
	old = register(old, 1)
	changed := mustApply(t, register(old, 5), Command{Kind: Transact, Ops: []intent.Op{putOp(cluster, &v1.ClusterSpec{Network: new("n")}, nil)}})
	for name, test := range map[string]struct {
		store, backup *state.State
		want          int
	}{
		"registered in a new store":      {register(other, 5), old, 1},
		"registered again":               {register(old, 5), old, 5},
		"registered again, and changed":  {changed, old, 5},
		"revoked in the backup":          {revoke(register(other, 5), 0), revoke(old, 2), 2},
		"revoked in the new store":       {revoke(register(other, 5), 6), revoke(old, 2), 6},
		"deleted":                        {remove(old), old, 1},
		"revoked and deleted":            {remove(revoke(old, 2)), old, 2},
		"revoked, and deleted twice":     {remove(register(revoke(old, 2), 5)), old, 2},
		"revoked, and lost in a restore": {mustRestore(t, revoke(old, 2), other), old, 2},
		"deleted in an earlier backup":   {mustRestore(t, remove(register(other, 5)), remove(revoke(old, 2))), old, 2},
	} {
		if got := mustRestore(t, test.store, test.backup).AgentCertificatesValidFrom(cluster); !got.Equal(hour(test.want)) {
			t.Errorf("%s: valid from %s, want %s", name, got, hour(test.want))
		}
	}
}

// TestExportRevivesNoAgent applies a cluster's export after the cluster was deleted, and to a store that has
// never contained the cluster.
func TestExportRevivesNoAgent(t *testing.T) {
	cluster := intent.ClusterPath("acme", "a")
	hour := func(n int) time.Time { return time.Date(2026, 1, 1, n, 0, 0, 0, time.UTC) }
	op := putOp(cluster, &v1.ClusterSpec{}, nil)
	s := mustApply(t, state.New(), Command{Kind: Transact, At: hour(1), Ops: []intent.Op{op}})
	op.State = s.StateOf(s.Get(cluster))
	deleted := mustApply(t, s, Command{Kind: Transact, At: hour(2), Ops: []intent.Op{{Method: intent.Delete, Path: cluster}}})
	for want, s := range map[int]*state.State{3: deleted, 1: state.New()} {
		if got := mustApply(t, s, Command{Kind: Transact, At: hour(3), Ops: []intent.Op{op}}).AgentCertificatesValidFrom(cluster); !got.Equal(hour(want)) {
			t.Errorf("valid from %s, want %s", got, hour(want))
		}
	}
}

// TestLostAcknowledgments checks that the versions that a cluster has acknowledged are cleared when a backup is
// restored or a store is recovered.
func TestLostAcknowledgments(t *testing.T) {
	cluster := intent.ClusterPath("acme", "a")
	s := mustApply(t, state.New(), Command{Kind: Transact, Ops: []intent.Op{putOp(cluster, &v1.ClusterSpec{}, nil)}})
	s = mustApply(t, s, Command{Kind: Acknowledge, Acknowledgments: []intent.ClusterStatus{{Cluster: cluster, Types: map[string]intent.Acknowledgment{"t": {Version: "v", Revision: 1}}}}})
	for name, next := range map[string]*state.State{"restored": mustRestore(t, state.New(), s), "recovered": s.WithNewStoreID("next")} {
		if got, ok := next.ClusterStatus(cluster).Types["t"]; !ok || got.Version != "" || got.Revision != 0 {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
