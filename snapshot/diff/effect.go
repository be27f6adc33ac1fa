package diff

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// An Effect is a configuration change that is identical for a set of clusters.
type Effect struct {
	Clusters []intent.Path // in path order
	Objects  []resource.Change

	// Delivery is set if the clusters' delivery mode changes.
	Delivery response.DeliveryChange
}

// Effects returns the effects on all clusters whose configuration changes, in no particular order. It fails
// only if ctx is done.
func (d *Diff) Effects(ctx context.Context) ([]Effect, error) {
	return d.effects(ctx, d.Includes, func(intent.Path, classPair) {})
}

// effects is like [Diff.Effects]. It compares a unit only on the clusters that isWanted selects at that moment, and
// passes each difference to observe.
func (d *Diff) effects(ctx context.Context, isWanted func(intent.Path) bool, observe func(intent.Path, classPair)) ([]Effect, error) {
	root := &unitChanges{}
	byCluster := map[intent.Path]*unitChanges{}
	for _, unit := range d.scope().units {
		for cluster, pair := range d.changedClasses(ctx, unit, isWanted) {
			observe(cluster, pair)
			byCluster[cluster] = cmp.Or(byCluster[cluster], root).with(pair)
		}
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	for cluster, pair := range d.changedFailedCallFilters() {
		byCluster[cluster] = cmp.Or(byCluster[cluster], root).with(pair)
	}
	deliveries := d.changedDeliveries()
	for cluster := range deliveries {
		byCluster[cluster] = cmp.Or(byCluster[cluster], root)
	}

	type effectKey struct {
		changes  *unitChanges
		delivery response.DeliveryChange
	}
	members := map[effectKey][]intent.Path{}
	for cluster, changes := range byCluster {
		key := effectKey{changes, deliveries[cluster]}
		members[key] = append(members[key], cluster)
	}
	var effects []Effect
	for key, clusters := range members {
		slices.Sort(clusters)
		if objects := key.changes.objects(); len(objects) > 0 || key.delivery.To != "" {
			effects = append(effects, Effect{clusters, objects, key.delivery})
		}
	}
	return effects, nil
}

// ChangedClusters returns the clusters of all [Diff.Effects], in path order.
func (d *Diff) ChangedClusters(ctx context.Context) (clusters []intent.Path, err error) {
	// An object that one unit loses may reappear in another unit, so only an update settles that a cluster changes, unless
	// the cluster loses all of its units.
	isSettled := map[intent.Path]bool{}
	hasUpdate := map[classPair]bool{}
	observe := func(cluster intent.Path, pair classPair) {
		if _, isKnown := hasUpdate[pair]; !isKnown {
			hasUpdate[pair] = pair.hasUpdate()
		}
		isSettled[cluster] = hasUpdate[pair] || d.New.IsShutOut(cluster)
	}
	effects, err := d.effects(ctx, func(cluster intent.Path) bool { return !isSettled[cluster] && d.Includes(cluster) }, observe)
	for _, e := range effects {
		clusters = append(clusters, e.Clusters...)
	}
	slices.Sort(clusters)
	return clusters, err
}

func (d *Diff) changedDeliveries() map[intent.Path]response.DeliveryChange {
	out := map[intent.Path]response.DeliveryChange{}
	for cluster := range d.WrittenClusters() {
		before, after := d.Old.Get(cluster), d.New.Get(cluster)
		if before == nil || after == nil || !d.Includes(cluster) {
			continue
		}
		if from, to := before.ClusterSpec().Delivery, after.ClusterSpec().Delivery; from != to {
			out[cluster] = response.DeliveryChange{From: from, To: to}
		}
	}
	return out
}

// A classPair holds a cluster's old and new class for one unit. A class is nil if the unit does not apply to
// the cluster in that State.
type classPair struct{ old, next *Class }

// changedClasses yields the wanted clusters on which the unit's objects differ. Clusters with the same difference are
// yielded with the same pair. It stops early if ctx is done.
func (d *Diff) changedClasses(ctx context.Context, unit intent.Path, isWanted func(intent.Path) bool) iter.Seq2[intent.Path, classPair] {
	return func(yield func(intent.Path, classPair) bool) {
		before, oldClassOf := d.classesInOrder(d.Old, unit)
		after, newClassOf := d.classesInOrder(d.New, unit)
		canonical := map[classPair]classPair{}
		byDifference := map[string]classPair{"": {}}
		for _, cluster := range state.UniteClusters(before, after) {
			if !isWanted(cluster) {
				continue
			}
			pair := classPair{oldClassOf(cluster), newClassOf(cluster)}
			if _, isKnown := canonical[pair]; !isKnown {
				if ctx.Err() != nil {
					return
				}
				difference := pair.difference()
				if _, isKnown := byDifference[difference]; !isKnown {
					byDifference[difference] = pair
				}
				canonical[pair] = byDifference[difference]
			}
			pair = canonical[pair]
			if pair != (classPair{}) && !yield(cluster, pair) {
				return
			}
		}
	}
}

// hasUpdate reports whether an object is in both classes, with different contents.
func (p classPair) hasUpdate() bool {
	changes := resource.Compare(p.old.encoded(), p.next.encoded())
	return slices.ContainsFunc(changes, func(c resource.Change) bool { return c.Old != nil && c.New != nil })
}

// difference returns a key that identifies the differing objects and their origins, or "" if no objects differ.
func (p classPair) difference() string {
	var key []byte
	for _, c := range resource.Compare(p.old.encoded(), p.next.encoded()) {
		for _, o := range []*resource.Resource{c.Old, c.New} {
			key = append(key, '|')
			if o != nil {
				key = append(key, o.Hash[:]...)
				for _, origin := range o.Origins {
					key = append(append(key, origin...), 0)
				}
			}
		}
	}
	return string(key)
}

// classesInOrder returns the [Diff.Clusters] of a unit, and the result of [Classifier.InOrder] for them.
func (d *Diff) classesInOrder(st *state.State, path intent.Path) ([]intent.Path, func(intent.Path) *Class) {
	unit := st.Get(path)
	clusters := d.Clusters(st, unit)
	if len(clusters) == 0 {
		return nil, func(intent.Path) *Class { return nil }
	}
	return clusters, d.ChangeClassifier(st, unit).InOrder(clusters)
}

// unitChanges is a node of a trie. The path from the root lists the units that change on a cluster, so clusters
// with the same changes end at the same node.
type unitChanges struct {
	pair     classPair
	parent   *unitChanges
	children map[classPair]*unitChanges
}

func (u *unitChanges) with(pair classPair) *unitChanges {
	if u.children == nil {
		u.children = map[classPair]*unitChanges{}
	}
	if u.children[pair] == nil {
		u.children[pair] = &unitChanges{pair: pair, parent: u}
	}
	return u.children[pair]
}

// objects compares the objects of all units together, because an object can move from one unit to another.
func (u *unitChanges) objects() []resource.Change {
	var old, next []*resource.Resource
	for ; u != nil; u = u.parent {
		old, next = append(old, u.pair.old.encoded()...), append(next, u.pair.next.encoded()...)
	}
	return resource.Compare(old, next)
}
