//go:build manual

package ambient

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/test/mesh"
)

// A probe is a request that must always succeed, or must never reach a server.
type probe struct {
	from        *mesh.Host
	method, url string
	headers     []string
	isAllowed   bool
	server      string // if set, a prefix of the responding pod's name
}

// probes returns the probes for both names of each call.
func probes(calls ...call) (all []probe) {
	for _, c := range calls {
		for _, url := range c.urls() {
			all = append(all, probe{from: c.from.Host, method: c.parse().Method, url: url, isAllowed: c.want == http.StatusOK})
		}
	}
	return all
}

// servedBy makes probes require a response from a pod whose name starts with server.
func servedBy(server string, probes []probe) []probe {
	for i := range probes {
		probes[i].server = server
	}
	return probes
}

// withHeaders adds headers to probes.
func withHeaders(probes []probe, headers ...string) []probe {
	for i := range probes {
		probes[i].headers = headers
	}
	return probes
}

func (p probe) check() error {
	got := p.from.Call(p.method, p.url, p.headers...)
	if (got.Status == http.StatusOK) != p.isAllowed || !strings.HasPrefix(got.Echo.Server, p.server) {
		return fmt.Errorf("%s %s %.30s from %s got %v", p.method, p.url, p.headers, p.from.IP, got)
	}
	return nil
}

// awaitProbes waits until all probes pass.
func awaitProbes(t *testing.T, probes []probe) {
	t.Helper()
	mesh.Await(t, "the probes to pass", func() (err error) {
		for _, p := range probes {
			err = errors.Join(err, p.check())
		}
		return err
	})
}

// steadyCalls repeats probes, each on a new connection, and fails the test for each wrong result.
type steadyCalls struct {
	rounds atomic.Int64
	stop   func()

	mayLoseCalls atomic.Bool // a failure of an allowed call is only logged
}

// startSteadyCalls makes up to 20 rounds of calls per second, until the test stops them or ends.
func startSteadyCalls(t *testing.T, probes []probe) *steadyCalls {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	s := &steadyCalls{stop: func() {
		cancel()
		running.Wait()
	}}
	running.Go(func() {
		for ticks := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-ticks {
			for _, p := range probes {
				// When the test ends, its pods are deleted while the last calls are in flight.
				switch err := p.check(); {
				case err == nil || t.Context().Err() != nil:
				case p.isAllowed && s.mayLoseCalls.Load():
					t.Logf("a tolerated failure: %v", err)
				default:
					t.Errorf("at %s: %v", time.Now().UTC().Format("15:04:05.000"), err)
				}
			}
			s.rounds.Add(1)
		}
		t.Logf("%d steady calls were made", int(s.rounds.Load())*len(probes))
	})
	t.Cleanup(s.stop)
	return s
}

// awaitRounds waits until each probe has been repeated 20 more times.
func (s *steadyCalls) awaitRounds(t *testing.T) {
	t.Helper()
	want := s.rounds.Load() + 20
	mesh.Await(t, "more steady calls", func() error {
		if got := s.rounds.Load(); got < want {
			return fmt.Errorf("%d rounds are missing", want-got)
		}
		return nil
	})
}
