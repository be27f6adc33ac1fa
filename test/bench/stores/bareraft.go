package stores

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// bareRaft is hashicorp/raft with raft-boltdb, configured as in package raftstore, with a no-op FSM.
type bareRaft struct {
	nodes []*raft.Raft
	logs  []*raftboltdb.BoltStore
	entry []byte
}

func startBareRaft(dir string, nodes int) (_ store, err error) {
	b := &bareRaft{}
	o := &intent.Object{Metadata: intent.Metadata{Name: "edge-1000000"}, Spec: &v1.ClusterSpec{Network: new("n1000000")}}
	o.Normalize()
	decided, err := rules.Decide(state.New(), rules.Command{Kind: rules.Transact, At: time.Now().UTC(), Ops: []intent.Op{
		{Method: intent.Create, Path: intent.ClusterPath("acme", "edge-1000000"), Object: o},
	}})
	if err != nil {
		return nil, err
	}
	b.entry, err = decided.Outcome.Encode(state.NewestFormat)
	if err != nil {
		return nil, err
	}
	var members raft.Configuration
	var transports []raft.Transport
	for i := range nodes {
		t, err := raft.NewTCPTransportWithLogger("127.0.0.1:0", nil, 3, 10*time.Second, hclog.NewNullLogger())
		if err != nil {
			return nil, err
		}
		transports = append(transports, t)
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(fmt.Sprint(i)), Address: t.LocalAddr()})
	}
	for i := range nodes {
		if err := b.startNode(filepath.Join(dir, fmt.Sprint(i)), members.Servers[i].ID, members, transports[i], i == 0); err != nil {
			return nil, err
		}
	}
	return b, b.waitForLeader()
}

func (b *bareRaft) startNode(dir string, id raft.ServerID, members raft.Configuration, t raft.Transport, first bool) error {
	snaps, err := raft.NewFileSnapshotStoreWithLogger(dir, 2, hclog.NewNullLogger()) // also creates the directory
	if err != nil {
		return err
	}
	logs, err := raftboltdb.New(raftboltdb.Options{
		Path: filepath.Join(dir, "raft.db"), BoltOptions: &bbolt.Options{NoFreelistSync: true, FreelistType: bbolt.FreelistMapType},
	})
	if err != nil {
		return err
	}
	c := raft.DefaultConfig()
	c.LocalID, c.MaxAppendEntries, c.BatchApplyCh, c.NoLegacyTelemetry = id, 64, true, true
	c.Logger = hclog.NewNullLogger()
	if first {
		if err := raft.BootstrapCluster(c, logs, logs, snaps, t, members); err != nil {
			return err
		}
	}
	r, err := raft.NewRaft(c, emptyFSM{}, logs, logs, snaps, t)
	b.nodes, b.logs = append(b.nodes, r), append(b.logs, logs)
	return err
}

// waitForLeader waits until the first node is the leader. The other nodes learn the membership from the leader.
func (b *bareRaft) waitForLeader() error {
	select {
	case <-b.nodes[0].LeaderCh():
		return nil
	case <-time.After(time.Minute):
		return errors.New("no leader after a minute")
	}
}

func (b *bareRaft) write(context.Context, int64) error { return b.nodes[0].Apply(b.entry, 0).Error() }

func (b *bareRaft) stop() error {
	var errs []error
	for i := range b.nodes {
		errs = append(errs, b.nodes[i].Shutdown().Error(), b.logs[i].Close())
	}
	return errors.Join(errs...)
}

// emptyFSM ignores all entries. It supports batching.
type emptyFSM struct{}

func (emptyFSM) Apply(*raft.Log) any                 { return nil }
func (emptyFSM) ApplyBatch(logs []*raft.Log) []any   { return make([]any, len(logs)) }
func (emptyFSM) Snapshot() (raft.FSMSnapshot, error) { return nil, raft.ErrNothingNewToSnapshot }
func (emptyFSM) Restore(r io.ReadCloser) error       { return r.Close() }

// bareRaftHTTP is bareRaft behind a minimal HTTP handler. It gives an upper bound for any REST API built on
// these libraries.
type bareRaftHTTP struct {
	store
	server *httptest.Server
	client *http.Client
}

func startBareRaftHTTP(dir string, nodes int) (store, error) {
	s, err := startBareRaft(dir, nodes)
	return bareRaftHTTP{s, httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := s.write(r.Context(), 0); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})), newClient()}, err
}

func (b bareRaftHTTP) write(ctx context.Context, number int64) error {
	_, body := object(number)
	return post(ctx, b.client, b.server.URL, body, http.StatusOK)
}

func (b bareRaftHTTP) stop() error {
	b.server.Close()
	return b.store.stop()
}
