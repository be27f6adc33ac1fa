package protection

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// OnlyRemovesAccess reports whether the changes in groups do nothing but revoke clients, remove or limit a service's exposure or
// open ports, delete an external service, or place apps without services on fewer clusters.
func OnlyRemovesAccess(d *diff.Diff) bool {
	f := &finder{old: d.Old, next: d.New}
	return !slices.ContainsFunc(inGroups(rules.WithoutRevocations(d.Old, d.New, d.Changes)), func(c state.Change) bool {
		return !f.onlyRemovesAccess(c)
	})
}

func (f *finder) onlyRemovesAccess(c state.Change) bool {
	if c.Old == nil || c.New == nil {
		return c.New == nil && c.Path.Kind() == intent.KindExternalService
	}
	switch c.Path.Kind() {
	case intent.KindService:
		before, after := c.Old.ServiceSpec(), c.New.ServiceSpec()
		return intent.IsSameEncoded(before.TrafficPolicy, after.TrafficPolicy) && isServiceWithin(*after, before)
	case intent.KindGroup:
		before, after := c.Old.GroupSpec(), c.New.GroupSpec()
		isOtherApp := func(p intent.Placement) bool {
			return placementOf(f.old, c.Path, p.App) == nil || before.ServiceAccounts[p.App] != after.ServiceAccounts[p.App] ||
				!intent.IsSameEncoded(before.AppLabels[p.App], after.AppLabels[p.App])
		}
		return !slices.ContainsFunc(after.Placements, isOtherApp) && f.isGroupWithin(c)
	}
	return false
}
