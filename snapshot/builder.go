package snapshot

import (
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/meshwright/meshwright/intent"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// builder generates and encodes the objects that follow from one Set. Clusters with
// equal objects share them.
type builder struct {
	set            *intent.Set
	pool           *resourcePool
	shared         *sharedCache
	log            *slog.Logger
	generatedCount atomic.Int64 // how many units were generated, counted once per cluster
}

// sharedCache holds objects that are the same for several clusters.
type sharedCache struct {
	mu    sync.Mutex // guards units
	units map[sharedKey]*generated
}

// sharedKey holds everything that shared objects depend on.
type sharedKey struct {
	unit            *intent.Object
	namespace, name string
}

func (c *sharedCache) get(of sharedKey) *generated {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.units[of]
}

func (c *sharedCache) put(of sharedKey, made *generated) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.units == nil {
		c.units = map[sharedKey]*generated{}
	}
	c.units[of] = made
}

// clear empties the cache. It is worth its memory only while many clusters are built.
func (c *sharedCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.units = nil
}

// unitBuild generates one unit for one cluster after another.
type unitBuild struct {
	*builder
	set      *intent.Set    // that the clusters get
	unit     *intent.Object // nil: there is no such intent
	clusters []intent.Path  // that the unit concerns, in path order
}

func (b *builder) unitBuild(set *intent.Set, path intent.Path) *unitBuild {
	out := &unitBuild{builder: b, set: set, unit: set.Get(path)}
	if out.unit != nil {
		out.clusters = generate.UnitClusters(set, out.unit)
	}
	return out
}

// forCluster returns what the unit makes for a cluster, or nil if the unit does not
// concern the cluster. See [builder.generate].
func (u *unitBuild) forCluster(cluster intent.Path, last *generated, usePool bool) (made *generated, reliable bool) {
	if _, concerned := slices.BinarySearch(u.clusters, cluster); !concerned {
		return nil, true
	}
	return u.generate(u.set, u.unit, u.set.Get(cluster), last, usePool)
}

// generate makes a unit's objects for one cluster. If a generator panics, the unit keeps
// its last good objects and reports a problem, and reliable is false. Objects that are
// kept come from the pool.
func (b *builder) generate(set *intent.Set, unit, cluster *intent.Object, last *generated, usePool bool) (made *generated, reliable bool) {
	defer func() {
		if r := recover(); r != nil {
			b.log.Error("generator panicked", "intent", string(unit.Path), "cluster", cluster.Path.ClusterName(), "panic", fmt.Sprint(r))
			made = &generated{problems: []resource.Problem{{Intent: unit.Path, Message: "an internal error kept this intent from being generated: see the server's log"}}}
			if last != nil {
				made.objects, made.isUnknown = last.objects, last.isUnknown
			}
			reliable = false
		}
	}()
	of := sharedKey{unit, set.Namespace(unit.Path), generate.SharedKey(unit, cluster)}
	if of.name != "" {
		if made := b.shared.get(of); made != nil {
			return made, true
		}
		defer func() {
			if reliable {
				b.shared.put(of, made)
			}
		}()
	}
	b.generatedCount.Add(1)
	resources, problems := generate.Configs(set, unit, cluster)
	made = &generated{problems: problems, owner: generate.OwnerOf(set, unit, cluster), isAmbient: generate.UsesAmbient(set, unit, cluster)}
	for i := range resources {
		o, err := resource.NewResource(&resources[i])
		if err != nil {
			made.problems = append(made.problems, resource.Problem{Intent: unit.Path, Message: err.Error()})
			continue
		}
		if usePool || of.name != "" {
			o = b.pool.objects.getOrAdd(o)
		}
		made.objects = append(made.objects, o)
	}
	return made, true
}

// A unitLister lists units that have objects on a cluster.
type unitLister func(set *intent.Set, cluster intent.Path) []intent.Path

// build builds a cluster's snapshot out of some units. It returns nil if there is no such
// cluster.
func (b *builder) build(cluster intent.Path, list unitLister, usePool bool, workers int) *Snapshot {
	set := b.set.ForCluster(cluster)
	record := set.Get(cluster)
	if record == nil {
		return nil
	}
	units := list(set, cluster)
	made := make([]*generated, len(units))
	forEach(len(units), workers, func(i int) {
		var reliable bool
		if made[i], reliable = b.generate(set, set.Get(units[i]), record, nil, usePool); !reliable {
			made[i].isUnknown = true
		}
	})
	all := newClusterDelta()
	for i, unit := range units {
		all.add(unit, nil, made[i])
	}
	snap := b.pool.emptySnapshot(record).apply(all, b.pool)
	snap.Revision = set.Revision()
	return snap
}

func maxWorkers() int { return runtime.GOMAXPROCS(0) }

// forEach calls do for 0 to n-1, several at a time.
func forEach(n, workers int, do func(i int)) {
	if workers = min(workers, n); workers <= 1 {
		for i := range n {
			do(i)
		}
		return
	}
	var next atomic.Int64
	var wg sync.WaitGroup
	for range workers {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				do(i)
			}
		})
	}
	wg.Wait()
}
