package agent

import (
	"context"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// servedClusters is the store of the agent's xDS server. It has the clusters that the agent
// serves, and the hub's terms for the certificates of their agents.
type servedClusters struct {
	clusters []intent.Path

	mu      sync.Mutex // guards the rest
	records map[intent.Path]intent.AgentSpec
	set     *state.Set
	changed chan struct{}
}

func newServedClusters(clusters []intent.Path) (*servedClusters, error) {
	s := &servedClusters{clusters: clusters, records: map[intent.Path]intent.AgentSpec{}, changed: make(chan struct{})}
	return s, s.build()
}

// build makes the set anew. It so always has the first revision, and the xDS server does not
// wait for a configuration of a later one.
func (s *servedClusters) build() error {
	empty := state.NewSet()
	var ops []intent.Op
	for _, p := range s.clusters {
		o := &intent.Object{Path: p, Metadata: intent.Metadata{Name: p.Name()}, Spec: &intent.ClusterSpec{}}
		o.Normalize()
		ops = append(ops, intent.Op{Method: intent.Put, Path: p, Object: o})
		if record, ok := s.records[p]; ok {
			ops = append(ops, empty.PutAgent(p, record))
		}
	}
	next, _, err := empty.Apply(state.Command{Kind: state.Transact, Ops: ops})
	if err != nil {
		return err
	}
	s.set = next
	close(s.changed)
	s.changed = make(chan struct{})
	return nil
}

// setTerms records a checkpoint's terms for the agents of a cluster.
func (s *servedClusters) setTerms(cluster intent.Path, terms checkpoint.Terms) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	record := intent.AgentSpec{CertificatesValidFrom: terms.CertificatesValidFrom}
	if old := s.records[cluster]; old.CertificatesValidFrom.Equal(record.CertificatesValidFrom) {
		return nil
	}
	s.records[cluster] = record
	return s.build()
}

// Set returns the current content.
func (s *servedClusters) Set() *state.Set {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.set
}

// Changed returns a channel that is closed at the next change.
func (s *servedClusters) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

// WaitCurrent returns at once: an agent has nothing newer to wait for.
func (s *servedClusters) WaitCurrent(context.Context) error { return nil }
