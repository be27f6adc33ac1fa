package state

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
)

// Staging applies the operations of a rollout to a copy of a Set, and validates them. Each write needs
// that for each active rollout, and so does each snapshot update. To keep the cost of a write independent
// of the size of rollouts, a staging remembers the keys that it has read. If none of these differs in
// another Set, the operations have the same effect there, so the keys that do differ are copied into the
// earlier result.
//
// This is only a cache. A node that has just started has none, and must come to the same results.

// A Patch is the effect of a rollout's operations on a Set. Staged Sets have the same Patch for as long as
// no write concerns the rollout, so it can be the key of a cache.
type Patch struct {
	rollout       intent.Path
	paths         []intent.Path // that it changes
	reads         *readSet
	allocatedVIPs map[string]intent.VIP
	isReserved    bool // the rollout has reserved exactly these addresses
	hasNewVIPs    bool // it has not reserved some of them
}

// PatchOf returns the effect that a rollout has had on a result of [Set.WithRollout], or nil.
func (s *Set) PatchOf(rollout intent.Path) *Patch {
	if i := slices.IndexFunc(s.patches, func(p *Patch) bool { return p.rollout == rollout }); i >= 0 {
		return s.patches[i]
	}
	return nil
}

// A staging is a Set before and after the change of a rollout. It is immutable.
type staging struct {
	spec          *intent.RolloutSpec
	input, output *Set // have no stagedSets, which would keep all earlier Sets in memory
	patch         *Patch
}

// stageRollout returns s with the change of an active rollout, at the same revision and for reading.
// The trees of s must not change any more.
func (s *Set) stageRollout(o *intent.Object) (*Set, error) {
	input := *s
	input.staged = nil
	next := &staging{spec: o.Spec.(*intent.RolloutSpec), input: &input}
	cache := s.journal.stagings
	if !next.reuse(cache.find(s.patches, o.Path)) {
		if err := next.run(o); err != nil {
			return nil, err
		}
	}
	if !next.patch.hasNewVIPs { // the search for free addresses depends on more than keys
		cache.put(next)
	}
	out := *next.output
	out.staged, out.conflicts = &stagedSets{}, &sync.Map{}
	return &out, nil
}

// run applies and validates the operations.
func (st *staging) run(o *intent.Object) error {
	reads := newReadSet()
	tx := begin(st.input, st.input.at)
	tx.base, tx.next = tx.base.withReadSet(reads), tx.next.withReadSet(reads)
	tx.next.journal = journal{}
	// The objects get the same metadata whenever they are staged.
	tx.next.revision, tx.next.at = intent.RolloutStart(o.Path), o.Metadata.CreatedAt
	if err := tx.applyRollout(st.spec); err != nil {
		return err
	}
	st.patch = &Patch{rollout: o.Path, paths: tx.changedPaths, reads: reads, allocatedVIPs: tx.allocatedVIPs}
	st.patch.isReserved = maps.Equal(tx.allocatedVIPs, st.spec.ReservedVIPs)
	for host, vip := range tx.allocatedVIPs {
		st.patch.hasNewVIPs = st.patch.hasNewVIPs || vip != st.spec.ReservedVIPs[host]
	}
	st.setOutput(tx.next.withReadSet(nil))
	st.output.nextVIP = tx.next.nextVIP
	return nil
}

// reuse derives the output from that of an earlier staging, which may be nil. It reports whether it could.
func (st *staging) reuse(earlier *staging) bool {
	// These comparisons end at once for the same slice and the same map.
	if earlier == nil || earlier.input.settings != st.input.settings ||
		!reflect.DeepEqual(earlier.spec.Ops, st.spec.Ops) || !reflect.DeepEqual(earlier.spec.ReservedVIPs, st.spec.ReservedVIPs) {
		return false
	}
	const cheapKeys = 100
	reads := earlier.patch.reads
	keys, ok := earlier.input.keysApart(st.input, len(reads.keys)+cheapKeys) // for more, a new staging costs less
	if !ok {
		return false
	}
	tx := begin(earlier.output, st.input.at)
	tx.next.journal = journal{}
	for _, k := range keys {
		was, is := earlier.input.valueAt(k), st.input.valueAt(k)
		if was == is {
			continue
		}
		if reads.dependsOn(k, was, is) {
			return false
		}
		tx.setValue(k, is)
	}
	if earlier.output.selections == earlier.input.selections { // the rollout changes no cluster
		tx.next.selections = st.input.selections
	}
	st.patch = earlier.patch
	st.setOutput(tx.next)
	return true
}

// setOutput makes the output of the input and of the parts of another Set that operations change.
func (st *staging) setOutput(changed *Set) {
	out := *st.input
	out.objects, out.index, out.vips, out.selections = changed.objects, changed.index, changed.vips, changed.selections
	out.patches = append(slices.Clip(out.patches), st.patch)
	st.output = &out
}

// keysApart returns all keys in which two Sets of one journal may differ, unless these exceed a limit.
func (s *Set) keysApart(other *Set, limit int) ([]treeKey, bool) {
	keys, ok := s.journal.keysApart(other.journal, limit)
	for _, p := range patchesApart(s.patches, other.patches) {
		if len(keys)+len(p.reads.written) > limit {
			return nil, false
		}
		keys = append(keys, p.reads.written...)
	}
	return keys, ok
}

// patchesApart returns the patches that only one of two lists has.
func patchesApart(a, b []*Patch) []*Patch {
	if slices.Equal(a, b) {
		return nil
	}
	return slices.DeleteFunc(slices.Concat(a, b), func(p *Patch) bool { return slices.Contains(a, p) && slices.Contains(b, p) })
}

// valueAt returns the value of a key, or nil.
//
//go:noinline
func (s *Set) valueAt(k treeKey) any {
	var value any
	var ok bool
	switch k.tree {
	case indexTree:
		value, ok = get(s.index, k.key)
	case vipTree:
		value, ok = get(s.vips, k.key)
	default:
		value, ok = get(s.objects[k.tree], intent.Path(k.key))
	}
	if !ok {
		return nil
	}
	return value
}

// setValue stores a result of [Set.valueAt].
func (tx *txn) setValue(k treeKey, value any) {
	switch k.tree {
	case indexTree:
		tx.index().setOrDelete(k.key, value)
	case vipTree:
		tx.vips().setOrDelete(k.key, value)
	default:
		tx.tree(intent.AllKinds[k.tree]).setOrDelete(intent.Path(k.key), value)
	}
}

// A stagingCache has the latest staging of each combination of rollouts. A nil one has none.
type stagingCache struct {
	mu            sync.Mutex // guards byCombination
	byCombination map[string]*staging
}

// combinationKey identifies a rollout on top of the patches of others.
func combinationKey(below []*Patch, rollout intent.Path) string {
	var key strings.Builder
	for _, p := range below {
		key.WriteString(p.rollout.Name() + ",")
	}
	return key.String() + rollout.Name()
}

// find returns the staging of a rollout on top of some patches. For a new combination, as after the end
// of another rollout, it returns the most similar one.
func (c *stagingCache) find(below []*Patch, rollout intent.Path) (nearest *staging) {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.byCombination[combinationKey(below, rollout)]; known != nil {
		return known
	}
	least := 0
	for _, st := range c.byCombination {
		if st.patch.rollout != rollout {
			continue
		}
		distance := 0
		for _, p := range patchesApart(st.input.patches, below) {
			distance += len(p.reads.written)
		}
		if nearest == nil || distance < least {
			nearest, least = st, distance
		}
	}
	return nearest
}

func (c *stagingCache) put(st *staging) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byCombination[combinationKey(st.input.patches, st.patch.rollout)] = st
}

// keepOnly forgets the stagings with other rollouts than the given ones.
func (c *stagingCache) keepOnly(rollouts []*intent.Object) {
	if c == nil {
		return
	}
	isKept := map[intent.Path]bool{}
	for _, o := range rollouts {
		isKept[o.Path] = true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.byCombination, func(_ string, st *staging) bool {
		return slices.ContainsFunc(st.output.patches, func(p *Patch) bool { return !isKept[p.rollout] })
	})
}
