package raftstore

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/seeds"
)

// call is an operation on one object: a read, a write, or a conditional write that requires the object to still
// have the value that the client last saw.
type call struct {
	key       string
	write     string // "" for a read
	condition *string
}

// outcome is the result of a call. Calls that definitely had no effect are omitted from the history.
type outcome struct {
	value   string // the value that was read
	missed  bool   // the condition did not hold
	unknown bool   // the write may have taken effect, or may do so later
}

// register models one object as a value that changes atomically at some point between a write's invocation and
// its response.
var register = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, op := range history {
			key := op.Input.(call).key
			byKey[key] = append(byKey[key], op)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		in, out := input.(call), output.(outcome)
		holds := in.condition == nil || *in.condition == state
		switch {
		case in.write == "":
			return out.value == state, state
		case out.unknown && !holds:
			return true, state
		case out.missed:
			return !holds, state
		}
		return holds, in.write
	},
	DescribeOperation: func(input, output any) string {
		in, out := input.(call), output.(outcome)
		if in.condition != nil {
			return fmt.Sprintf("%s: %q → %q: %+v", in.key, *in.condition, in.write, out)
		}
		return fmt.Sprintf("%s = %q: %+v", in.key, in.write, out)
	},
}

// history collects the calls of clients and their outcomes.
type history struct {
	clock atomic.Int64 // a logical clock, because many events share a timestamp under synctest

	mu  sync.Mutex // guards ops
	ops []porcupine.Operation
}

func (h *history) add(client int, in call, called int64, out outcome) {
	op := porcupine.Operation{ClientId: client, Input: in, Call: called, Output: out, Return: h.clock.Add(1)}
	if out.unknown {
		op.Return = math.MaxInt64
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ops = append(h.ops, op)
}

// fault is a deliberate defect in the store, used to verify that the history check detects it.
type fault string

const (
	sound          fault = ""
	staleReads     fault = "reads without a barrier"
	earlyAnswers   fault = "answers before the commit"
	noConditions   fault = "conditions that nobody looks at"
	doubledRepeats fault = "a write that is sent again is carried out again"
)

// client reads and writes through any node.
type client struct {
	*history
	id     int
	random *rand.Rand
	nodes  func() []*Store // returns the running nodes
	broken fault
	seen   map[string]*intent.Object
	writes int
}

const keys = 2

// run makes calls until ctx is done.
func (c *client) run(ctx context.Context) {
	for ctx.Err() == nil {
		key := fmt.Sprint("k", c.random.IntN(keys))
		switch c.random.IntN(5) {
		case 0, 1:
			c.read(ctx, key)
		case 2, 3:
			c.write(ctx, key, false)
		default:
			c.write(ctx, key, true)
		}
		time.Sleep(time.Duration(c.random.Int64N(int64(100 * time.Millisecond)))) // on synctest's fake clock
	}
}

func (c *client) node() *Store {
	up := c.nodes()
	if len(up) == 0 {
		return nil
	}
	return up[c.random.IntN(len(up))]
}

func (c *client) read(ctx context.Context, key string) {
	node := c.node()
	if node == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	called := c.clock.Add(1)
	if c.broken != staleReads {
		if node.Barrier(ctx) != nil {
			return
		}
	} else if node.Ready() != nil {
		return
	}
	o := node.State().Get(clusterPath(key))
	c.seen[key] = o
	c.add(c.id, call{key: key}, called, outcome{value: valueOf(o)})
}

func valueOf(o *intent.Object) string {
	if o == nil {
		return ""
	}
	return o.Metadata.Description
}

// write writes a unique value. If the outcome is unknown, it resends the same command to a random node. The
// command must be applied only once.
func (c *client) write(ctx context.Context, key string, conditional bool) {
	c.writes++
	in := call{key: key, write: fmt.Sprintf("%d.%d", c.id, c.writes)}
	o := &intent.Object{Metadata: intent.Metadata{Name: key, Description: in.write}, Spec: &v1.ClusterSpec{}}
	o.Normalize()
	op := intent.Op{Method: intent.Put, Path: clusterPath(key), Object: o}
	if conditional {
		was := c.seen[key]
		value := valueOf(was)
		if in.condition = &value; was == nil {
			op.IfNoneMatch = true
		} else {
			op.IfMatch = []string{was.Metadata.ResourceVersion}
		}
	}
	if c.broken == noConditions {
		op.IfMatch, op.IfNoneMatch = nil, false
	}
	command := rules.Command{Kind: rules.Transact, Ops: []intent.Op{op}, ID: in.write}
	called := c.clock.Add(1)
	unknown := false
	for range 3 {
		node := c.node()
		if node == nil || ctx.Err() != nil {
			break
		}
		if c.broken == doubledRepeats {
			command.ID = ""
		}
		out, done := c.propose(ctx, node, command)
		if done {
			if !out.missed && !out.unknown {
				c.seen[key] = node.State().Get(clusterPath(key))
			}
			c.add(c.id, in, called, out)
			return
		}
		unknown = unknown || out.unknown
	}
	if unknown {
		c.add(c.id, in, called, outcome{unknown: true})
	}
}

// propose sends a command once. done is false if the command may be retried.
func (c *client) propose(ctx context.Context, node *Store, command rules.Command) (out outcome, done bool) {
	command.At = time.Now()
	timeout := 2 * time.Second
	if c.random.IntN(20) == 0 { // give up while the command is in flight, so that the client sends it again
		timeout = time.Millisecond
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if c.broken == earlyAnswers {
		early, cancel := context.WithTimeout(ctx, 30*time.Millisecond)
		defer cancel()
		ctx = early
	}
	_, err := rules.Commit(ctx, node, command)
	var rejection *intent.Error
	switch {
	case err == nil:
		return out, true
	case errors.As(err, &rejection):
		return outcome{missed: true}, true
	case errors.Is(err, intent.ErrUnavailable):
		return out, false
	case c.broken == earlyAnswers:
		return out, true
	}
	return outcome{unknown: true}, false
}

// check reports whether the history is linearizable, and logs the operations that can't be linearized.
func (h *history) check(t testing.TB) bool {
	t.Helper()
	legal := true
	for _, part := range register.Partition(h.ops) {
		switch result, info := porcupine.CheckOperationsVerbose(register, part, time.Minute); result {
		case porcupine.Unknown:
			t.Errorf("a history of %d operations is too long to be judged", len(part))
		case porcupine.Illegal:
			legal = false
			t.Log(stuck(part, info))
		}
	}
	return legal
}

// stuck describes the operations around the first operation that can't be linearized.
func stuck(part []porcupine.Operation, info porcupine.LinearizationInfo) string {
	slices.SortFunc(part, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	furthest := 0
	for _, order := range info.PartialLinearizationsOperations()[0] {
		furthest = max(furthest, len(order))
	}
	var b strings.Builder
	fmt.Fprintf(&b, "an order was found for %d of %d operations\n", furthest, len(part))
	for _, op := range part[max(0, furthest-15):min(len(part), furthest+15)] {
		fmt.Fprintf(&b, "client %d, %d to %d: %s\n", op.ClientId, op.Call, op.Return, register.DescribeOperation(op.Input, op.Output))
	}
	return b.String()
}

var (
	histories   = flag.Int("histories", 20, "how many random histories TestHistories makes")
	historySeed = flag.Uint64("history-seed", 0, "make this history alone, with the nodes' logs")
)

// historyLasts is how long the clients run.
const historyLasts = 6 * time.Second

// runHistory runs clients against a store of three or five nodes while injecting faults, and returns the
// clients' operations.
func runHistory(t *testing.T, seed uint64, broken fault) *history {
	t.Helper()
	h := &history{}
	withRig(t, seed, 5*time.Millisecond, func(t *testing.T, f *rig, must func(error)) {
		must(f.start("n0:1"))
		for i := range []int{2, 2, 4}[f.random.IntN(3)] {
			must(f.start(fmt.Sprintf("n%d:1", i+1), "n0:1"))
		}
		for _, s := range f.nodes() {
			waitReady(t, s)
		}
		ctx, stop := context.WithTimeout(t.Context(), historyLasts)
		defer stop()
		var clients sync.WaitGroup
		for id := range 3 {
			c := &client{history: h, id: id, random: rand.New(rand.NewPCG(seed, uint64(id+2))), nodes: f.nodes, broken: broken, seen: map[string]*intent.Object{}}
			clients.Go(func() { c.run(ctx) })
		}
		for ctx.Err() == nil {
			time.Sleep(time.Duration(f.random.Int64N(int64(2 * time.Second)))) // on synctest's fake clock
			must(f.trouble())
		}
		clients.Wait()
		must(f.mend())
		f.agree(t, h)
	})
	return h
}

// TestHistories runs clients that read and write while random node and network faults are injected. The
// resulting history must be linearizable. A failure logs its seed, which you can pass to -history-seed to
// reproduce it.
func TestHistories(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	if *historySeed != 0 {
		checkHistory(t, *historySeed)
		return
	}
	cores, firstSeed := runtime.GOMAXPROCS(0), seeds.New(1)[0]
	var made, operations atomic.Int64
	t.Run("all", func(t *testing.T) { // returns when the parallel subtests have finished
		for core := range cores {
			t.Run(fmt.Sprint(core), func(t *testing.T) {
				t.Parallel()
				for range rounds(t, (*histories+cores-1)/cores) {
					operations.Add(int64(checkHistory(t, firstSeed+uint64(made.Add(1)))))
				}
			})
		}
	})
	t.Logf("%d legal histories, %d operations", made.Load(), operations.Load())
}

// checkHistory generates a history, fails the test if it is not linearizable, and returns its number of
// operations.
func checkHistory(t *testing.T, seed uint64) int {
	t.Helper()
	defer func() {
		if t.Failed() {
			t.Logf("the seed of this history is %d", seed)
		}
	}()
	h := runHistory(t, seed, sound)
	if !h.check(t) {
		t.Fatal("not linearizable")
	}
	return len(h.ops)
}

// TestHistoriesFindFaults deliberately breaks the store to verify that TestHistories would detect the defect.
func TestHistoriesFindFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	for _, broken := range []fault{staleReads, earlyAnswers, noConditions, doubledRepeats} {
		t.Run(string(broken), func(t *testing.T) {
			const most = 1000
			for n := range most {
				if !runHistory(t, uint64(n+1), broken).check(t) {
					t.Logf("found out by history %d", n+1)
					return
				}
			}
			t.Errorf("%d histories did not find it out", most)
		})
	}
}
