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

// waitForResponse waits until x has received a response, and returns the objects in the latest response.
func (x *XDSClient) waitForResponse(t *testing.T) (objects map[string]int) {
	t.Helper()
	wait.Within(t, 2*time.Minute, "the xDS client to get a response", func() error {
		x.mu.Lock()
		defer x.mu.Unlock()
		if x.responses == 0 {
			return errors.New("it has none")
		}
		objects = x.numbers
		return nil
	})
	return objects
}

// TestReadinessInPartitions isolates one node, and then all nodes. An isolated node must be alive but not
// ready. It must still serve an operator's requests, but must send an istiod to another node.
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
	var want struct{ Items []any }
	s.Nodes[2].Get(t, "/v2/clusters?consistency=linearizable", &want)

	running := s.XDSClient(t, 2)
	running.waitForResponse(t)

	s.Isolate(2)
	s.waitForProbes(t, readyNode, readyNode, cutOffNode)
	wait.True(t, "the other nodes accept a write", func() bool {
		status, _, err := s.Nodes[0].Send(http.MethodPut, objectPath(0), object(0, 2))
		return err == nil && status == http.StatusOK
	})
	name := "default/" + entryName(0)
	if got := s.XDSClient(t, 2).waitForResponse(t)[name]; got != 2 {
		t.Errorf("a client that dials the isolated node first receives version %d of the object, want 2", got)
	}
	wait.True(t, "the connected client leaves the isolated node", func() bool { return running.waitForResponse(t)[name] == 2 })

	s.Isolate(1)
	s.waitForProbes(t, cutOffNode, cutOffNode, cutOffNode)
	var got struct{ Items []any }
	s.Nodes[2].Get(t, "/v2/clusters", &got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("clusters without a majority (-want +got):\n%s", diff)
	}
	if out := s.Nodes[2].Run(t, "", "admin", "members"); strings.Count(out, "unreachable") != 2 || !strings.Contains(out, "no contact with a leader since") {
		t.Errorf("members without a majority:\n%s", out)
	}
	s.Nodes[2].Run(t, "", "admin", "backup", "--out", filepath.Join(t.TempDir(), "backup"))

	s.Unblock()
	s.waitForProbes(t, readyNode, readyNode, readyNode)
}
