package affected

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// hasRetentions reports whether any of some Sets has a retention.
func hasRetentions(sets []*state.Set) bool {
	return slices.ContainsFunc(sets, func(set *state.Set) bool { return set.Len(intent.KindRetention) > 0 })
}

// addRetainedInbounds adds the inbounds of changed retentions, and those with a former global name that an
// affected unit claims or gives up.
func (f *finder) addRetainedInbounds(sets ...*state.Set) {
	if !hasRetentions(sets) {
		return
	}
	for _, unit := range slices.Collect(maps.Keys(f.units)) {
		for _, set := range sets {
			o := set.Get(unit)
			if o == nil {
				continue
			}
			retentions := set.RetentionsWithHostOf(o)
			if o.Kind() == intent.KindRetention {
				retentions = append(retentions, unit)
			}
			for _, retention := range retentions {
				for _, inbound := range set.InboundsOfPods(set.Get(retention).Spec.(*intent.RetentionSpec).Pods) {
					f.add(inbound.Path)
				}
			}
		}
	}
}

// addRetentions adds the retentions whose objects on former servers may change: with their inbounds, with
// these clusters, or with a raw object, which may be a policy that they lack.
func (f *finder) addRetentions(sets ...*state.Set) {
	if !hasRetentions(sets) {
		return
	}
	servers, units := maps.Clone(f.touched), slices.Collect(maps.Keys(f.units))
	for _, unit := range units {
		if kind := unit.Kind(); kind == intent.KindIstioResource || kind == intent.KindGeneratorResult {
			servers[""] = true
		}
	}
	for _, set := range sets {
		for cluster := range servers {
			f.add(slices.Collect(set.RetentionsWithServer(cluster))...)
		}
		for _, unit := range units {
			if o := set.Get(unit); o != nil && o.Kind() == intent.KindInbound {
				for _, retention := range set.Retentions(o) {
					f.add(retention.Path)
				}
			}
		}
	}
}
