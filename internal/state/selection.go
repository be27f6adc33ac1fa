package state

import (
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
)

// A selection holds the clusters that one selector matches, and the summaries that callers have computed from
// them.
type selection struct {
	members
	summaries sync.Map // by the key of [SummarizeClusters]
}

// members is a list of clusters in path order.
type members struct {
	paths   []intent.Path
	records []*intent.Object
}

// with returns a copy of m in which cluster has the given record. If record is nil, the cluster is removed.
func (m members) with(cluster intent.Path, record *intent.Object) members {
	i, isMember := slices.BinarySearch(m.paths, cluster)
	rest := i
	if isMember {
		rest++
	} else if record == nil {
		return m
	}
	var added members
	if record != nil {
		added = members{[]intent.Path{cluster}, []*intent.Object{record}}
	}
	return members{
		slices.Clip(slices.Concat(m.paths[:i], added.paths, m.paths[rest:])),
		slices.Clip(slices.Concat(m.records[:i], added.records, m.records[rest:])),
	}
}

// selections is a cache of selections. States share it as long as their clusters are the same, so every write
// to a cluster record must replace it.
type selections struct {
	mu    sync.Mutex
	byKey map[SelectionKey]*selection

	// If only one cluster has changed, the earlier results avoid a scan of the whole fleet.
	earlier map[SelectionKey]members
	changed intent.Path
}

// after returns the cache for a State in which one cluster has changed.
func (c *selections) after(cluster intent.Path) *selections {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := &selections{earlier: make(map[SelectionKey]members, len(c.byKey)), changed: cluster}
	for key, selected := range c.byKey {
		next.earlier[key] = selected.members
	}
	return next
}

// maxSelections limits the size of the cache, which would otherwise keep the selectors of all replaced groups.
const maxSelections = 4096

// A SelectionKey identifies a selector. A list of clusters may be long, so the key uses the list's address
// instead of its contents.
type SelectionKey struct {
	labels string
	first  *intent.ClusterRef
	length int
}

// NewSelectionKey returns the key of selector.
func NewSelectionKey(selector intent.ClusterSelector) SelectionKey {
	key := SelectionKey{length: len(selector.Clusters)}
	if key.length > 0 {
		key.first = &selector.Clusters[0]
	}
	if selector.Selector == nil {
		return key
	}
	names := make([]string, 0, 4)
	for name := range selector.Selector.MatchLabels {
		names = append(names, name)
	}
	slices.Sort(names)
	text := make([]byte, 0, 128) // on the stack, so that a key costs one allocation
	for _, name := range names {
		text = append(append(text, name...), 0)
		text = append(append(text, selector.Selector.MatchLabels[name]...), 0)
	}
	key.labels = string(text)
	return key
}

// SelectClusters returns the existing clusters that selector matches, in path order, excluding quarantined and
// retired clusters. The result is shared, so callers must not modify it or the selector. Appending to the
// result is safe.
func (s *State) SelectClusters(selector intent.ClusterSelector) []intent.Path {
	return s.selectionOf(selector).paths
}

// SummarizeClusters returns the result of summarize for the clusters that selector matches, and caches it under
// key until a cluster changes. The result is shared by all callers, and must depend only on key and the cluster
// records. Like a context key, key should have its own type.
func SummarizeClusters[T any](s *State, selector intent.ClusterSelector, key any, summarize func(clusters []*intent.Object) T) T {
	s.reads.add(kindKey(intent.KindCluster)) // a summary may cover more clusters than the selector matches
	selected := s.selectionOf(selector)
	summary, ok := selected.summaries.Load(key)
	if !ok {
		summary, _ = selected.summaries.LoadOrStore(key, summarize(selected.records))
	}
	return summary.(T)
}

// A RecordCache finds the record of one cluster again without a lookup, as long as no cluster has been written. The zero value is
// ready to use.
type RecordCache struct {
	clusters tree[intent.Path, *intent.Object]
	record   *intent.Object
}

// Get returns the result of [State.Get] for cluster, which must be the same in all calls. It records no read.
func (c *RecordCache) Get(st *State, cluster intent.Path) *intent.Object {
	if clusters := st.tree(intent.KindCluster); clusters != c.clusters {
		c.clusters = clusters
		c.record = st.Get(cluster)
	}
	return c.record
}

// RecordsOf returns the result of [State.Get] for each of clusters, which must be in path order. Callers must
// not modify the result, which may be cached.
func (s *State) RecordsOf(clusters []intent.Path) []*intent.Object {
	if records := s.selections.recordsOf(clusters); records != nil {
		return records
	}
	return s.findRecords(clusters)
}

// recordsOf returns the cached records if clusters is a long slice that belongs to a cached selection.
// Otherwise it returns nil.
func (c *selections) recordsOf(clusters []intent.Path) []*intent.Object {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(clusters) > len(c.byKey) { // otherwise the search costs more than it saves
		for _, selected := range c.byKey {
			if len(selected.paths) == len(clusters) && &selected.paths[0] == &clusters[0] {
				return selected.records
			}
		}
	}
	return nil
}

// findRecords is [State.RecordsOf] without the cache.
func (s *State) findRecords(clusters []intent.Path) []*intent.Object {
	const stepsPerLookup = 16
	records := make([]*intent.Object, len(clusters))
	if len(clusters) < LongList || len(clusters)*stepsPerLookup <= s.Len(intent.KindCluster) {
		for i, p := range clusters {
			records[i] = s.Get(p)
		}
		return records
	}
	i := 0
	for o := range s.List(intent.KindCluster, "") {
		for ; i < len(clusters) && clusters[i] <= o.Path; i++ {
			if clusters[i] == o.Path {
				records[i] = o
			}
		}
	}
	return records
}

// Includes is like [intent.ClusterSelector.Includes] for a cluster in s, but avoids scanning a long list of
// clusters.
func (s *State) Includes(selector intent.ClusterSelector, cluster *intent.Object) bool {
	if len(selector.Clusters) < LongList {
		return selector.Includes(cluster)
	}
	return sorted.Contains(s.SelectClusters(selector), cluster.Path)
}

func (s *State) selectionOf(selector intent.ClusterSelector) *selection {
	key := NewSelectionKey(selector)
	cache := s.selections
	s.trackSelection(selector)
	cache.mu.Lock()
	defer cache.mu.Unlock()
	selected := cache.byKey[key]
	if selected == nil {
		if cache.byKey == nil || len(cache.byKey) >= maxSelections {
			cache.byKey = map[SelectionKey]*selection{}
		}
		selected = &selection{members: s.Untracked().findMembers(selector, key)}
		cache.byKey[key] = selected
	}
	return selected
}

// LongList is the minimum length at which a list of clusters is treated like a label selector.
const LongList = 16

// trackSelection adds the clusters of a selector to the read set. The cache would hide these reads.
func (s *State) trackSelection(selector intent.ClusterSelector) {
	switch {
	case s.reads == nil:
	case len(selector.Clusters) >= LongList || selector.SelectsByLabel():
		s.reads.add(kindKey(intent.KindCluster))
	default:
		for _, ref := range selector.Clusters {
			track(s.reads, objectSpace, ref.Path())
		}
	}
}

// findMembers returns the clusters matched by a selector that is not in the cache. The caller must hold the
// cache's lock.
func (s *State) findMembers(selector intent.ClusterSelector, key SelectionKey) members {
	earlier, ok := s.selections.earlier[key]
	if !ok {
		paths := s.findClusters(selector)
		return members{paths, s.findRecords(paths)}
	}
	record := s.Get(s.selections.changed)
	if record != nil && !selector.Includes(record) {
		record = nil
	}
	return earlier.with(s.selections.changed, record)
}

// findClusters is [State.SelectClusters] without the cache.
func (s *State) findClusters(selector intent.ClusterSelector) []intent.Path {
	out := s.clustersByLabel(selector.Selector)
	if len(selector.Clusters) == 0 {
		return slices.Clip(out)
	}
	for _, r := range selector.Clusters {
		if r.ClusterLabel != "" {
			out = append(out, s.LabeledClusters(r.ClusterProvider, r.ClusterLabel)...)
		} else if p := r.Path(); s.Get(p) != nil && !s.IsShutOut(p) {
			out = append(out, p)
		}
	}
	slices.Sort(out)
	return slices.Clip(slices.Compact(out))
}

// UniteClusters returns the union of lists, each of which must be in path order. It may return one of the
// lists, so callers must not modify the result. Repeated occurrences of the same slice add little cost.
func UniteClusters(lists ...[]intent.Path) []intent.Path {
	if len(lists) > LongList { // merging the lists one by one takes quadratic time
		half := len(lists) / 2
		return UniteClusters(UniteClusters(lists[:half]...), UniteClusters(lists[half:]...))
	}
	var union []intent.Path
	for i, list := range lists {
		isSame := func(other []intent.Path) bool { return len(other) == len(list) && &other[0] == &list[0] }
		switch {
		case len(list) == 0 || slices.ContainsFunc(lists[:i], isSame):
		case union == nil || slices.Equal(union, list):
			union = list
		default:
			union = mergeClusters(union, list)
		}
	}
	return slices.Clip(union)
}

// mergeClusters returns the union of two lists in path order.
func mergeClusters(long, short []intent.Path) []intent.Path {
	if len(long) < len(short) {
		long, short = short, long
	}
	out := make([]intent.Path, 0, len(long)+len(short))
	for _, p := range short {
		i, isInBoth := slices.BinarySearch(long, p)
		out = append(append(out, long[:i]...), p)
		long = long[i:]
		if isInBoth {
			long = long[1:]
		}
	}
	return append(out, long...)
}

// HaveCommonCluster reports whether two lists in path order have a cluster in common.
func HaveCommonCluster(a, b []intent.Path) bool { return FirstCommon(a, b) != "" }

// CommonClusters returns the clusters that two lists in path order have in common. It may return one
// of the lists, so callers must not modify the result.
func CommonClusters(a, b []intent.Path) []intent.Path {
	if len(a) > len(b) {
		a, b = b, a
	}
	if slices.Equal(a, b) {
		return a
	}
	return slices.DeleteFunc(slices.Clone(a), func(cluster intent.Path) bool { return !sorted.Contains(b, cluster) })
}

// FirstCommon returns the first path that two sorted lists have in common, or
// "".
func FirstCommon(a, b []intent.Path) intent.Path {
	if len(b) < len(a) {
		a, b = b, a
	}
	for _, p := range a {
		if _, ok := slices.BinarySearch(b, p); ok {
			return p
		}
	}
	return ""
}
