package admission

import (
	"cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// changeKeys gives equal numbers to clusters in which analyzers would see the same objects.
type changeKeys struct {
	variants map[analyzedUnit]*unitVariants
	numbers  map[changeKey]int
}

// analyzedUnit is a unit in one of the lists of a clusterChange.
type analyzedUnit struct {
	list int
	path intent.Path
}

// unitVariants remembers the last key of a unit, because most clusters are like the one before.
type unitVariants struct {
	of     func(*intent.Object) plan.Variant
	last   changeKey
	number int
}

// changeKey is the number of some units, and one more unit.
type changeKey struct {
	earlier int
	unit    analyzedUnit
	variant plan.Variant
}

func newChangeKeys() *changeKeys {
	return &changeKeys{map[analyzedUnit]*unitVariants{}, map[changeKey]int{}}
}

func (k *changeKeys) of(c *clusterChange) (number int) {
	set, cluster := c.old, c.old.Get(c.cluster)
	for list, units := range [][]intent.Path{c.before, c.after, c.unchanged} {
		if list == 1 {
			set, cluster = c.next, c.next.Get(c.cluster)
		}
		for _, path := range units {
			unit := analyzedUnit{list, path}
			v := k.variants[unit]
			if v == nil {
				v = &unitVariants{of: plan.VariantsOf(set, set.Get(path))}
				k.variants[unit] = v
			}
			if key := (changeKey{number, unit, v.of(cluster)}); key != v.last {
				v.last, v.number = key, cmp.Or(k.numbers[key], len(k.numbers)+1)
				k.numbers[key] = v.number
			}
			number = v.number
		}
	}
	return number
}
