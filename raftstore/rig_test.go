package raftstore

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// rig is a multi-node store on an in-memory network. Some of its nodes may be down.
type rig struct {
	dir     string
	network *memorynetwork.Network
	random  *rand.Rand
	log     *slog.Logger
	expect  int // the number of new nodes that bootstrap a store together

	mu    sync.Mutex // guards the fields below, which clients read
	up    map[string]*Store
	down  []string
	disks map[string]string   // data directories by host; a disk may move to another host
	joins map[string][]string // the last Config.Join of each host
}

func (f *rig) hosts() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := slices.AppendSeq(slices.Clone(f.down), maps.Keys(f.up))
	slices.Sort(all)
	return all
}

func (f *rig) nodes() []*Store {
	f.mu.Lock()
	defer f.mu.Unlock()
	var all []*Store
	for _, host := range slices.Sorted(maps.Keys(f.up)) {
		all = append(all, f.up[host])
	}
	return all
}

// start starts a node on host, reusing the host's previous disk.
func (f *rig) start(host string, join ...string) error {
	if f.disks[host] == "" {
		f.disks[host] = filepath.Join(f.dir, fmt.Sprint("disk", len(f.disks)))
	}
	if len(join) > 0 {
		f.joins[host] = join
	}
	c := DefaultConfig()
	c.Dir, c.Addr, c.Join, c.Logger = f.disks[host], host, f.joins[host], f.log.With("host", host)
	c.Network, c.BootstrapExpect, c.Replace = f.network.Of(host), f.expect, true
	if err := sparseReserve(c.Dir); err != nil {
		return err
	}
	s, err := Open(c)
	if err != nil {
		return fmt.Errorf("start %s: %w", host, err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.up[host] = s
	f.down = slices.DeleteFunc(f.down, func(h string) bool { return h == host })
	return nil
}

// sparseReserve creates the disk reserve as a sparse file, which takes no time to write.
func sparseReserve(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(dir, logstore.ReserveName), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if err := file.Truncate(logstore.ReserveSize); err != nil {
		return err
	}
	return file.Close()
}

// crash disconnects a host and then stops it, so that its final messages are lost.
func (f *rig) crash(host string) error {
	f.mu.Lock()
	s := f.up[host]
	delete(f.up, host)
	f.down = append(f.down, host)
	f.mu.Unlock()
	f.network.HangUp(host)
	defer f.network.HangUp(host) // close the connections that it has dialed in the meantime
	return s.Close()
}

// trouble injects one random fault.
func (f *rig) trouble() error {
	hosts, up := f.hosts(), f.nodes()
	switch n := f.random.IntN(12); {
	case n < 2 && f.complete():
		// An address change triggers a data race in Raft. See DESIGN.md.
		return f.change(up[f.random.IntN(len(up))].Address(), n == 0 || raceDetector)
	case n < 3: // partition the network into two sides
		side := map[string]bool{}
		for _, host := range hosts {
			side[host] = f.random.IntN(2) == 0
		}
		f.network.Cut(hosts, func(from, to string) bool { return side[from] != side[to] })
	case n < 4: // one node can send but not receive, or receive but not send
		who, hears := hosts[f.random.IntN(len(hosts))], f.random.IntN(2) == 0
		f.network.Cut(hosts, func(from, to string) bool { return hears && from == who || !hears && to == who })
	case n < 6:
		f.network.Cut(hosts, func(string, string) bool { return false })
	case n < 9 && len(up) > 0:
		return f.crash(up[f.random.IntN(len(up))].Address())
	case n < 10 && len(up) > 0: // deliberate leadership transfer
		for _, s := range up {
			if s.raft.State() == raft.Leader {
				_ = s.raft.LeadershipTransfer().Error() // may fail if no other node can take over
			}
		}
	case len(f.down) > 0:
		return f.start(f.down[f.random.IntN(len(f.down))])
	}
	return nil
}

// complete reports whether all nodes are up and every node sees all members as voters. Only then is it safe to
// wipe a node's disk. See "Only members can get votes" in DESIGN.md.
func (f *rig) complete() bool {
	nodes := f.nodes()
	for _, s := range nodes {
		members := s.raftMembers()
		waits := func(m raft.Server) bool { return m.Suffrage != raft.Voter }
		if len(members) != len(nodes) || s.Ready() != nil || !s.isRegistered() || slices.ContainsFunc(members, waits) {
			return false
		}
	}
	return len(f.down) == 0
}

// change wipes the disk of host if wipe is true, and otherwise moves the disk to a new host.
func (f *rig) change(host string, wipe bool) error {
	others := slices.DeleteFunc(f.hosts(), func(h string) bool { return h == host })
	if err := f.crash(host); err != nil {
		return err
	}
	disk := f.disks[host]
	if wipe {
		if err := os.RemoveAll(disk); err != nil {
			return err
		}
		return f.start(host, others...)
	}
	f.down = slices.DeleteFunc(f.down, func(h string) bool { return h == host })
	heir := fmt.Sprintf("n%d:1", len(f.disks))
	f.disks[heir] = disk
	return f.start(heir, others...)
}

// mend repairs the network and starts all hosts.
func (f *rig) mend() error {
	f.network.Cut(f.hosts(), func(string, string) bool { return false })
	for len(f.down) > 0 {
		if err := f.start(f.down[0]); err != nil {
			return err
		}
	}
	return nil
}

// withRig calls run in a testing/synctest bubble, with a rig whose messages take up to delay, and closes the
// nodes afterward. The must function that run receives fails the test on an error.
func withRig(t *testing.T, seed uint64, delay time.Duration, run func(t *testing.T, f *rig, must func(error))) {
	t.Helper()
	dir, err := os.MkdirTemp(memoryDir(), "meshwright-rig-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	synctest.Test(t, func(t *testing.T) {
		f := &rig{
			dir: dir, network: memorynetwork.New(seed, delay), random: rand.New(rand.NewPCG(seed, 0)), log: slog.New(slog.DiscardHandler),
			up: map[string]*Store{}, disks: map[string]string{}, joins: map[string][]string{},
		}
		if *historySeed != 0 {
			f.log = slog.New(slog.NewTextHandler(t.Output(), nil))
		}
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		defer func() {
			for _, s := range f.nodes() {
				must(f.crash(s.Address()))
			}
			f.network.Wait()
		}()
		run(t, f, must)
	})
}

// agree waits until every node has caught up, adds a final read from each node to the history, and compares the
// nodes' States.
func (f *rig) agree(t *testing.T, h *history) {
	t.Helper()
	time.Sleep(5 * time.Second) // on synctest's fake clock; lets all in-flight messages arrive
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var want []string
	for i, s := range f.nodes() {
		if err := s.WaitReady(ctx); err != nil {
			t.Fatalf("%s does not become ready: %v", s.Address(), err)
		}
		if err := s.Barrier(ctx); err != nil {
			t.Fatalf("%s does not catch up: %v", s.Address(), err)
		}
		for k := range keys {
			key := fmt.Sprint("k", k)
			called := h.clock.Add(1)
			h.add(100+i, call{key: key}, called, outcome{value: valueOf(s.State().Get(clusterPath(key)))})
		}
		got := records(t, s.State())
		if want == nil {
			want = got
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s differs from the first node (-first +it):\n%s", s.Address(), diff)
		}
	}
}

// memoryDir returns a memory-backed directory, or "" for the default temporary directory.
func memoryDir() string {
	const shm = "/dev/shm"
	if info, err := os.Stat(shm); err == nil && info.IsDir() {
		return shm
	}
	return ""
}
