package faults

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/wait"
)

// probes holds the results of a node's health and readiness checks.
type probes struct {
	Alive, Ready     bool
	KeepsConnections bool
}

var (
	readyNode  = probes{Alive: true, Ready: true, KeepsConnections: true}
	cutOffNode = probes{Alive: true}
)

// waitForProbes waits until each node's probe results match want.
func (s *Store) waitForProbes(t *testing.T, want ...probes) {
	t.Helper()
	wait.Until(t, "the probes to change", func() error {
		var got []probes
		for _, node := range s.Nodes {
			health, err := http.Get(node.URL() + "/healthz")
			if err != nil {
				return err
			}
			health.Body.Close()
			readiness, err := http.Get(node.URL() + "/readyz")
			if err != nil {
				return err
			}
			readiness.Body.Close()
			got = append(got, probes{Alive: health.StatusCode == http.StatusOK, Ready: readiness.StatusCode == http.StatusOK, KeepsConnections: !health.Close})
		}
		if diff := cmp.Diff(want, got); diff != "" {
			return fmt.Errorf("probes (-want +got):\n%s", diff)
		}
		return nil
	})
}

// firstResponse connects a new XDSClient to only the given node, and returns the objects in its first response.
func (s *Store) firstResponse(t *testing.T, node int) (objects map[string]int) {
	t.Helper()
	e := (&Store{Nodes: s.Nodes[node : node+1]}).XDSClient(t, 0)
	wait.Within(t, 2*time.Minute, "the xDS client to get a response", func() error {
		e.mu.Lock()
		defer e.mu.Unlock()
		if e.responses == 0 {
			return errors.New("it has none")
		}
		objects = e.numbers
		return nil
	})
	return objects
}

// TestReadinessInPartitions isolates one node, and then all nodes. An isolated node must be alive but not
// ready, and must still serve clusters and an operator's requests.
func TestReadinessInPartitions(t *testing.T) {
	s := Start(t, 3)
	wait.Until(t, "all nodes to vote", func() error {
		var errs []error
		for node := range s.Nodes {
			members, err := s.Members(node)
			for _, m := range members {
				if m.Role != "voter" {
					err = fmt.Errorf("%s is a %s", m.Address, m.Role)
				}
			}
			errs = append(errs, err)
		}
		return errors.Join(errs...)
	})
	s.Nodes[2].Put(t, objectPath(0), object(0, 1))
	var want []any
	s.Nodes[2].Get(t, "/v2/cluster-providers/edge/clusters?consistency=linearizable", &want)

	var objects map[string]int
	wait.True(t, "the xDS client gets the object", func() bool {
		objects = s.firstResponse(t, 2)
		return len(objects) > 0
	})

	s.Isolate(2)
	s.waitForProbes(t, readyNode, readyNode, cutOffNode)
	if diff := cmp.Diff(objects, s.firstResponse(t, 2)); diff != "" {
		t.Errorf("objects from the node that is cut off (-want +got):\n%s", diff)
	}

	s.Isolate(1)
	s.waitForProbes(t, cutOffNode, cutOffNode, cutOffNode)
	var got []any
	s.Nodes[2].Get(t, "/v2/cluster-providers/edge/clusters", &got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("clusters without a majority (-want +got):\n%s", diff)
	}
	if out := s.Nodes[2].Run(t, "", "members"); strings.Count(out, "unreachable") != 2 || !strings.Contains(out, "no contact with a leader since") {
		t.Errorf("members without a majority:\n%s", out)
	}
	s.Nodes[2].Run(t, "", "backup", "-o", filepath.Join(t.TempDir(), "backup"))

	s.Unblock()
	s.waitForProbes(t, readyNode, readyNode, readyNode)
}
