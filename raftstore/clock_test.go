package raftstore

import (
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/controllers/deadlines"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestProposerWithWrongClock proposes through a member whose clock is an hour ahead. The leader's time must be
// used, on every member and after a restart.
func TestProposerWithWrongClock(t *testing.T) {
	a := mustBeReady(t, peerConfig(t))
	config := peerConfig(t, a)
	b := mustBeReady(t, config)
	ahead := cluster("c")
	ahead.At = time.Now().Add(time.Hour)
	made := mustPropose(t, b, ahead).Objects[0].Metadata.CreatedAt
	held := mustPropose(t, b, rules.Command{Kind: rules.Acquire, At: ahead.At, Lease: &intent.Lease{Name: "l", Holder: "h", Duration: "1m"}}).Lease.GrantedAt
	if now := time.Now(); made.After(now) || held.After(now) || held.Before(made) {
		t.Errorf("made at %s, held at %s, it is %s", made, held, now)
	}
	wait.True(t, "the leader has applied both", func() bool { return a.State().Revision() == b.State().Revision() })
	if diff := cmp.Diff(records(t, a.State()), records(t, b.State())); diff != "" {
		t.Errorf("two members differ (-leader +follower):\n%s", diff)
	}
	checkRestart(t, b, config)
}

// TestLeaderWithWrongClock makes a node with a wrong clock the leader. The store's time must stay correct, so
// that leases expire on time under any later leader.
func TestLeaderWithWrongClock(t *testing.T) {
	for name, ahead := range map[string]time.Duration{"ahead": time.Hour, "behind": -time.Hour} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, w *memorynetwork.Network) {
				all := []*Store{mustBeReady(t, hostConfig(t, w, "a")), mustBeReady(t, hostConfig(t, w, "b", "a"))}
				config := hostConfig(t, w, "c", "a")
				config.clockOffset = ahead
				metrics := prometheus.NewRegistry()
				config.Registerer = metrics
				all = append(all, mustBeReady(t, config))
				wait.True(t, "all vote", func() bool { return voters(t, all[0]) == "a b c" })
				mustHandOver(t, all[0], all[2])
				acquire := func(by *Store, holder string) (rules.Result, error) {
					return rules.Commit(t.Context(), by, rules.Command{Kind: rules.Acquire, At: time.Now(), Lease: &intent.Lease{Name: "l", Holder: holder, Duration: "1m"}})
				}
				granted, err := acquire(all[0], "first")
				if err != nil {
					t.Fatal(err)
				}
				if off := time.Since(granted.Lease.GrantedAt); off.Abs() > 2*maxClockError {
					t.Errorf("the lease was granted %s ago, according to the store", off)
				}
				if got := metricstest.Values(t, metrics)["meshwright_raftstore_clock_offset_seconds"]; got < ahead.Seconds()-1 || got > ahead.Seconds()+1 {
					t.Errorf("clock_offset_seconds is %v, want %v", got, ahead.Seconds())
				}
				if off := time.Since(all[2].Now()); off.Abs() > 2*maxClockError {
					t.Errorf("the node decides writes with a time that is wrong by %s", off)
				}
				mustClose(t, all[2])
				var rejection *intent.Error
				if _, err := acquire(all[0], "second"); !errors.As(err, &rejection) {
					t.Errorf("a lease that is held: %v", err)
				}
				time.Sleep(time.Minute) // on synctest's fake clock
				if _, err := acquire(all[0], "second"); err != nil {
					t.Errorf("a lease that ran out: %v", err)
				}
			})
		})
	}
}

// TestAccessEndsOnTimeUnderWrongClock makes a node with a wrong clock the leader, which records the end of a client's access.
func TestAccessEndsOnTimeUnderWrongClock(t *testing.T) {
	for name, ahead := range map[string]time.Duration{"ahead": 1000 * time.Hour, "behind": -1000 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, w *memorynetwork.Network) {
				first := mustBeReady(t, hostConfig(t, w, "a"))
				mustBeReady(t, hostConfig(t, w, "b", "a"))
				config := hostConfig(t, w, "c", "a")
				config.clockOffset = ahead
				leader := mustBeReady(t, config)
				wait.True(t, "all vote", func() bool { return voters(t, first) == "a b c" })
				mustHandOver(t, first, leader)
				controller := &deadlines.Controller{Store: leader, Now: leader.Now, Logger: slog.New(slog.DiscardHandler)}
				defer background.Run(t, controller.Run)()

				end := time.Now().Add(20 * time.Second).UTC().Truncate(time.Second)
				until := intent.Until(end.Format(time.RFC3339))
				for _, fields := range fleettest.ParseDocuments(t, fmt.Sprintf(vendorDocuments, until)) {
					mustPropose(t, leader, rules.Command{Kind: rules.Transact, At: leader.Now(), Ops: fleettest.DocumentOps(t, fields)})
				}

				time.Sleep(time.Until(end) - 2*maxClockError) // on synctest's fake clock
				if leader.State().HasDeadline(until) {
					t.Error("the access has ended early")
				}
				time.Sleep(4 * maxClockError)
				if !leader.State().HasDeadline(until) {
					t.Error("the access has not ended")
				}
			})
		})
	}
}

const vendorDocuments = `{apiVersion: meshwright.io/v1, kind: Project, metadata: {name: emr}}
---
{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: prod, project: emr}, spec: {placements: [{apps: [records, vendor], selector: {tier: clinic}}]}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: records, project: emr, group: prod}
spec: {labels: {app: records}, port: 8080, protocol: HTTP, clients: [{name: vendor, until: '%s'}]}
`

// TestUpdateMedian compares this node's clock with the other nodes' clocks.
func TestUpdateMedian(t *testing.T) {
	now := time.Now()
	for name, tc := range map[string]struct {
		others []time.Duration // how far the other clocks are ahead of this node's clock
		want   time.Duration   // how far this node's clock is ahead of the median
	}{
		"alone":                     {nil, 0},
		"two":                       {[]time.Duration{-time.Hour}, 0},
		"right, one other is wrong": {[]time.Duration{0, time.Hour}, 0},
		"ahead of both":             {[]time.Duration{-time.Hour, -time.Hour - time.Second}, time.Hour},
		"behind both":               {[]time.Duration{time.Hour, time.Hour + time.Second}, -time.Hour},
		"ahead of three":            {[]time.Duration{-time.Hour, -time.Hour, -time.Hour}, time.Hour},
		"two against two":           {[]time.Duration{0, -time.Hour, -time.Hour}, 0},
	} {
		c := storeClock{readings: map[raft.ServerID]clockReading{}}
		for i, ahead := range tc.others {
			c.readings[raft.ServerID(rune('a'+i))] = clockReading{now.Add(ahead).Round(0), now}
		}
		if got := c.updateMedian(now); got != tc.want {
			t.Errorf("%s: this clock is ahead by %s, want %s", name, got, tc.want)
		}
	}
}
