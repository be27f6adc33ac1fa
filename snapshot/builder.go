package snapshot

import (
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// builder generates and encodes the objects that follow from one Set. Clusters with
// equal objects share them.
type builder struct {
	set            *state.Set
	pool           *resourcePool
	shared         *sharedCache // Istio resources, which outlive a Set
	sharedInSet    *sharedCache // all other units
	log            *slog.Logger // of the panics of generators; without one they are not recovered
	generatedCount atomic.Int64 // how many units were generated, counted once per cluster
}

// newBuilder returns a builder that shares no output with others.
func newBuilder(set *state.Set, pool *resourcePool, log *slog.Logger) *builder {
	return &builder{set: set, pool: pool, shared: &sharedCache{}, sharedInSet: &sharedCache{}, log: log}
}

// sharedCache holds objects that are the same for several clusters.
type sharedCache struct {
	mu       sync.Mutex // guards the rest
	units    map[sharedKey]unitOutput
	variants map[sharedKey]plan.VariantFunc // by unit, parts and Set
}

// variantsOf is [plan.VariantsOf], which costs more than a lookup.
func (c *sharedCache) variantsOf(set *state.Set, unit *intent.Object, parts plan.Parts) plan.VariantFunc {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := sharedKey{unit: unit, parts: parts, set: set}
	variantOf := c.variants[key]
	if variantOf == nil {
		if c.variants == nil || len(c.variants) >= maxVariantFuncs {
			c.variants = map[sharedKey]plan.VariantFunc{}
		}
		variantOf = plan.VariantsOf(set, unit, parts)
		c.variants[key] = variantOf
	}
	return variantOf
}

// maxVariantFuncs limits the memory for fleets in which each cluster has units of its own.
const maxVariantFuncs = 10_000

// sharedKey holds everything that shared objects depend on.
type sharedKey struct {
	unit      *intent.Object
	variant   plan.Variant
	namespace string
	parts     plan.Parts
	isAmbient bool
	set       *state.Set // nil for an Istio resource, which depends on nothing else
}

func (c *sharedCache) get(of sharedKey) unitOutput {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.units[of]
}

func (c *sharedCache) put(of sharedKey, made unitOutput) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.units == nil {
		c.units = map[sharedKey]unitOutput{}
	}
	c.units[of] = made
}

// clear empties the cache. It is worth its memory only while many clusters are built.
func (c *sharedCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.units, c.variants = nil, nil
}

// unitBuild generates one unit for one cluster after another.
type unitBuild struct {
	*builder
	set       *state.Set       // that the clusters get
	unit      *intent.Object   // nil: there is no such intent
	parts     plan.Parts       // that may have changed
	clusters  []intent.Path    // for which it is built, in path order
	records   []*intent.Object // of these clusters
	next      int              // the index of the first cluster that forCluster has not passed
	variantOf plan.VariantFunc
	byVariant map[plan.Variant]unitOutput
}

func (b *builder) unitBuild(stage *diff.Diff, set *state.Set, path intent.Path) *unitBuild {
	out := &unitBuild{builder: b, set: set, unit: set.Get(path), parts: stage.Parts(path), byVariant: map[plan.Variant]unitOutput{}}
	if out.unit != nil {
		out.clusters = stage.Clusters(set, out.unit)
	}
	return out
}

// forCluster returns the unit's output for a cluster, which is empty if the unit does not
// concern the cluster. Callers must ask in path order. See [builder.generate].
func (u *unitBuild) forCluster(cluster intent.Path, last unitOutput, usePool bool) (made unitOutput, reliable bool) {
	for u.next < len(u.clusters) && u.clusters[u.next] < cluster {
		u.next++
	}
	if u.next == len(u.clusters) || u.clusters[u.next] != cluster {
		return unitOutput{}, true
	}
	if u.records == nil {
		u.records, u.variantOf = u.set.RecordsOf(u.clusters), u.sharedInSet.variantsOf(u.set, u.unit, u.parts)
	}
	record := u.records[u.next]
	variant := u.variantOf(record)
	if known, ok := u.byVariant[variant]; ok {
		return known, true
	}
	if made, reliable = u.generate(u.set, u.unit, record, u.parts, last, usePool); reliable && variant.IsShared() {
		u.byVariant[variant] = made
	}
	return made, reliable
}

// generate makes the objects of some parts of a unit for one cluster. If a generator panics, these
// parts keep their last good objects and report a problem, and reliable is false. Objects that are
// kept come from the pool.
func (b *builder) generate(set *state.Set, unit, cluster *intent.Object, parts plan.Parts, last unitOutput, usePool bool) (made unitOutput, reliable bool) {
	defer func() {
		if b.log == nil {
			return
		}
		if r := recover(); r != nil {
			b.log.Error("generator panicked", "intent", string(unit.Path), "cluster", cluster.Path.ClusterName(), "panic", fmt.Sprint(r))
			made, reliable = last.afterPanic(unit.Path, parts), false
		}
	}()
	variant := b.sharedInSet.variantsOf(set, unit, parts)(cluster)
	if !variant.IsShared() {
		return b.encode(set, unit, cluster, parts, usePool), true
	}
	cache, key := b.sharedInSet, sharedKey{unit: unit, parts: parts, variant: variant, set: set}
	if unit.Kind() == intent.KindIstioResource {
		cache, key.set, key.namespace, key.isAmbient = b.shared, nil, set.ResourceNamespace(unit), plan.UsesAmbient(set, unit, cluster)
	}
	if made = cache.get(key); made == (unitOutput{}) {
		made = b.encode(set, unit, cluster, parts, true)
		cache.put(key, made)
	}
	return made, true
}

// encode plans and renders some parts of a unit, and encodes their objects.
func (b *builder) encode(set *state.Set, unit, cluster *intent.Object, parts plan.Parts, usePool bool) (made unitOutput) {
	b.generatedCount.Add(1)
	parts &= plan.PartsOn(set, unit, cluster)
	for i, part := range outputParts {
		if parts.Has(part) {
			made[i] = b.encodePart(set, unit, cluster, part, usePool)
		}
	}
	return made
}

func (b *builder) encodePart(set *state.Set, unit, cluster *intent.Object, part plan.Parts, usePool bool) *generated {
	out := diff.GenerateParts(set, unit, cluster, part)
	made := &generated{problems: out.Problems, owner: plan.OwnerOf(set, unit, cluster), isAmbient: plan.UsesAmbient(set, unit, cluster)}
	for i := range out.Configs {
		o, err := resource.NewResource(&out.Configs[i])
		if err != nil {
			made.problems = append(made.problems, plan.Problem{Intent: unit.Path, Message: err.Error()})
			continue
		}
		if usePool {
			o = b.pool.intern(o)
		}
		made.objects = append(made.objects, o)
	}
	return made.seal(unit.Path, part)
}

// A unitLister lists units that have objects on a cluster.
type unitLister func(set *state.Set, cluster intent.Path) []intent.Path

// build builds a cluster's snapshot out of some units. It returns nil if there is no such
// cluster.
func (b *builder) build(cluster intent.Path, list unitLister, usePool bool, workers int) *Snapshot {
	set := b.set.ForCluster(cluster)
	record := set.Get(cluster)
	if record == nil {
		return nil
	}
	units := list(set, cluster)
	made, unknown := make([]unitOutput, len(units)), unitOutput{{isUnknown: true}}
	forEach(len(units), workers, func(i int) {
		made[i], _ = b.generate(set, set.Get(units[i]), record, plan.AllParts, unknown, usePool)
	})
	all := make(clusterDelta, 0, len(units)*len(outputParts))
	for i, unit := range units {
		all.add(unit, plan.AllParts, unitOutput{}, made[i])
	}
	return newSnapshot(record, set.Revision(), b.pool.nextView(b.pool.empty, all))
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
