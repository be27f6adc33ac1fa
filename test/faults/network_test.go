package faults

import (
	"testing"
	"time"
)

// TestPausesAndPartitions pauses the leader, or blocks links between the three nodes in one or both directions.
// Writes must continue, no read may be stale, and everything must work afterward.
func TestPausesAndPartitions(t *testing.T) {
	s := Start(t, 3)
	all := []int{0, 1, 2}
	load := s.Clients(t, 3, all...)
	everywhere := s.Clients(t, 3, all...) // these clients also use the faulty node
	xdsClients := []*XDSClient{s.XDSClient(t, 0), s.XDSClient(t, 1), s.XDSClient(t, 2)}
	faults := []struct {
		name     string
		follower bool // the fault is at a follower, not at the leader
		begin    func(leader, one, other int)
	}{
		{"the leader is paused", false, func(leader, one, other int) { s.Nodes[leader].Pause(t) }},
		{"the leader is isolated", false, func(leader, one, other int) { s.Isolate(leader) }},
		{"the others get nothing from the leader", false, func(leader, one, other int) { s.Cut(leader, one, other) }},
		{"the leader gets nothing from the others", false, func(leader, one, other int) { s.Cut(one, leader); s.Cut(other, leader) }},
		{"a follower gets nothing from the leader", true, func(leader, one, other int) { s.Cut(leader, one) }},
		{"a follower and the leader can't reach each other", true, func(leader, one, other int) { s.Cut(leader, one); s.Cut(one, leader) }},
	}
	during, afterwards := make([]gaps, len(faults)), make([]gaps, len(faults))
	for end := time.Now().Add(testDuration(t)); ; {
		for i, f := range faults {
			leader := s.Leader(t, all...)
			one, other := (leader+1)%3, (leader+2)%3
			load.UseNodes(one, other)
			if f.follower {
				load.UseNodes(leader, other)
			}
			s.runFor(t, 200*time.Millisecond)
			load.Fault()
			f.begin(leader, one, other)
			during[i] = append(during[i], load.Resumed(t))
			s.runFor(t, 2*time.Second)
			s.Unblock()
			s.Nodes[leader].Resume(t)
			load.Fault()
			load.UseNodes(all...)
			afterwards[i] = append(afterwards[i], load.Resumed(t))
		}
		if time.Now().After(end) {
			break
		}
	}
	load.Stop(t)
	everywhere.Stop(t)
	for _, e := range xdsClients {
		e.Stop(t, load)
		e.Stop(t, everywhere)
	}
	for i, f := range faults {
		t.Logf("%s (%d times): writes go on within %s, and after the end of the fault within %s", f.name, len(during[i]), during[i], afterwards[i])
	}
}
