package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/admission"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// impact is the effect of a change on the order of clusters.
type impact struct {
	units        []intent.Path
	clusters     []intent.Path       // the clusters whose objects change, in path order
	dependencies []effect.Dependency // the dependencies between those clusters
	renameError  error               // replaces the error if there is no order that keeps all calls working
}

// isOfOtherTenant reports whether the intent p is in a project that has tenants and is not one of the rollout's
// projects. Writes by those tenants must not block or abort the rollout.
func isOfOtherTenant(st *state.State, projects []intent.Path, p intent.Path) bool {
	return st.Project(p) != nil && !slices.Contains(projects, p.Project())
}

// newImpact returns the impact of the changes in d on units, which may be a subset of the affected units.
//
// The clusters in draining count as changed if a changed cluster starts to depend on them. A draining route may give
// them the new objects already, but it can end before the rollout does.
func newImpact(ctx context.Context, d *diff.Diff, units, draining []intent.Path) (*impact, error) {
	clusters, err := d.ChangedClusters(ctx)
	if err != nil {
		return nil, err
	}
	// A planned cluster may not exist yet, so no wave waits for it. It receives the change when the rollout ends.
	clusters = slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool {
		return isPlanned(d.Old.Get(cluster)) && isPlanned(d.New.Get(cluster))
	})
	all, err := effect.Dependencies(ctx, d.Old, d.New, units)
	if errors.Is(err, traffic.ErrTooLarge) {
		return nil, intent.Errorf(intent.Invalid,
			"the change affects too many pairs of calling and serving clusters to order them: roll out fewer services at a time")
	} else if err != nil {
		return nil, err
	}
	out := impact{units: units, clusters: withNeededServers(clusters, draining, all)}
	changed := map[intent.Path][]intent.Path{} // by the first cluster of their group
	changedOf := func(group []intent.Path) []intent.Path {
		if changed[group[0]] == nil {
			changed[group[0]] = slices.DeleteFunc(slices.Clone(group), func(p intent.Path) bool { return !hasPath(out.clusters, p) })
		}
		return changed[group[0]]
	}
	for _, d := range all {
		if d.Clients, d.Servers = changedOf(d.Clients), changedOf(d.Servers); len(d.Clients) > 0 && len(d.Servers) > 0 {
			out.dependencies = append(out.dependencies, d)
		}
	}
	return &out, nil
}

// withNeededServers returns the changed clusters, and the candidates on which they start to depend, in path order.
// changed and candidates must be in path order.
func withNeededServers(changed, candidates []intent.Path, dependencies []effect.Dependency) []intent.Path {
	isChanged := func(p intent.Path) bool { return hasPath(changed, p) }
	out := slices.Clone(changed)
	isDone := map[intent.Path]bool{} // by the first cluster of a group of servers
	for _, d := range dependencies {
		mayAddServers := len(candidates) > 0 && d.IsAdded && !isDone[d.Servers[0]]
		if mayAddServers && slices.ContainsFunc(d.Clients, isChanged) {
			isDone[d.Servers[0]] = true
			out = append(out, slices.DeleteFunc(slices.Clone(d.Servers), func(p intent.Path) bool {
				return isChanged(p) || !hasPath(candidates, p)
			})...)
		}
	}
	slices.Sort(out)
	return out
}

// drainingServers returns the clusters that draining routes keep serving the services in units, in path order.
func drainingServers(st *state.State, units []intent.Path) (clusters []intent.Path) {
	for _, unit := range units {
		service := st.Get(unit)
		if service == nil || unit.Kind() != intent.KindService {
			continue
		}
		for _, route := range topology.DrainingRoutes(st, service) {
			clusters = append(clusters, route.DrainingRouteSpec().Servers...)
		}
	}
	slices.Sort(clusters)
	return slices.Compact(clusters)
}

func isPlanned(record *intent.Object) bool { return record != nil && record.ClusterSpec().Planned }

func hasPath(sorted []intent.Path, p intent.Path) bool {
	_, found := slices.BinarySearch(sorted, p)
	return found
}

// Plan returns the steps in which clusters receive the changes in d, and warnings about calls that may fail
// meanwhile. The strategy s must be valid. Plan returns no steps if no cluster's objects change. A rejection is
// an [intent.Error].
func Plan(ctx context.Context, d *diff.Diff, s *waves.Strategy) (steps []waves.Step, warnings []warning.Warning, err error) {
	old := d.Old
	change, err := newImpact(ctx, d, d.Units(), drainingServers(old, d.Units()))
	if err != nil || len(change.clusters) == 0 {
		return nil, nil, err
	}
	change.renameError = renameError(d)
	chosen, err := change.chooseWaves(old, s.Waves)
	if err != nil {
		return nil, nil, err
	}
	steps, warnings, err = change.order(old, chosen)
	if err != nil || steps[0].Wave == 1 {
		return steps, warnings, err
	}

	// Without a first wave, many clusters would receive an untested change at once.
	canary := steps[0].Clusters[0]
	chosen[intent.ParseClusterName(canary)] = 1
	steps, warnings, err = change.order(old, chosen)
	if err == nil && steps[0].Wave > 1 {
		return nil, nil, intent.Errorf(intent.Invalid, "no cluster in the first wave can safely receive the change first: choose from %s",
			topology.DescribeClusterNames(old, steps[0].Clusters))
	}
	return steps, warnings, err
}

// CheckSoak returns a warning if clusters in steps report failed calls, but the soak may end before they can. A soak of 0s
// promises no such check.
func CheckSoak(st *state.State, s *waves.Strategy, steps []waves.Step) []warning.Warning {
	reports := func(name string) bool {
		return st.RecordOrDefault(intent.ParseClusterName(name)).ClusterSpec().ReportsFailedCalls()
	}
	hasReporter := func(step waves.Step) bool { return slices.ContainsFunc(step.Clusters, reports) }
	soak := waves.Duration(s.Soak)
	if soak == 0 || soak >= waves.FailedCallDelay || !slices.ContainsFunc(steps, hasReporter) {
		return nil
	}
	return []warning.Warning{warning.New(warning.SoakTooShort, "",
		fmt.Sprintf("the soak is too short to notice the calls that this change may break: set soak to at least %.0fm",
			waves.FailedCallDelay.Minutes()))}
}

// CheckReporting returns a warning if no cluster in the first wave of steps can report failed calls. steps must not be empty.
func CheckReporting(st *state.State, steps []waves.Step) []warning.Warning {
	var reasons []string
	for _, step := range steps {
		if step.Wave != steps[0].Wave {
			break
		}
		for _, name := range step.Clusters {
			reporting := health.ReportingOf(st, intent.ParseClusterName(name))
			if reporting.IsSetUp() {
				return nil
			}
			if !slices.Contains(reasons, reporting.Reason()) {
				reasons = append(reasons, reporting.Reason())
			}
		}
	}
	return []warning.Warning{warning.New(warning.FailedCallsUnreported, "",
		"the rollout won't notice calls that this change breaks in its first wave, because "+strings.Join(reasons, ", or ")+
			": see `meshwright help tasks/cluster#reports-of-failed-calls`")}
}

// order returns the steps for the chosen waves, and warnings about where they differ from these waves.
func (i *impact) order(st *state.State, chosen map[intent.Path]int) (steps []waves.Step, warnings []warning.Warning, err error) {
	o, err := newOrder(st, i.clusters, chosen, i.dependencies)
	if err != nil && i.renameError == nil { // a withdrawn call may as well fail early
		o, err = newOrder(st, i.clusters, chosen, i.neededAtLeast(effect.OnFailover))
	}
	if err != nil && i.renameError == nil { // clusters that fail over to each other can't all come first
		o, err = newOrder(st, i.clusters, chosen, i.neededAtLeast(effect.ByName))
		warnings = append(warnings, warning.New(warning.FailoverAcrossWaves, "",
			"clusters in different waves fail over to each other: until all of them have the change, a call that fails over may be refused"))
	}
	if err != nil {
		return nil, nil, cmp.Or(i.renameError, err)
	}
	return o.steps(), append(warnings, o.warnings(st)...), nil
}

func (i *impact) neededAtLeast(need effect.Need) []effect.Dependency {
	return slices.DeleteFunc(slices.Clone(i.dependencies), func(d effect.Dependency) bool { return d.Need < need })
}

// FindOverlapping returns the rollouts in others that affect any of the services in units, where units and
// projects describe another change. Overlapping rollouts are unsafe, because each rollout's order assumes that
// it is the only change.
func FindOverlapping(st *state.State, units, projects []intent.Path, others []*intent.Object) (found []*intent.Object) {
	for _, o := range others {
		services := slices.DeleteFunc(slices.Clone(units), func(p intent.Path) bool {
			if p.Kind() != intent.KindService {
				return true
			}
			return isOfOtherTenant(st, projects, p) || isOfOtherTenant(st, o.RolloutSpec().Projects, p)
		})
		if len(services) == 0 {
			continue
		}
		if slices.ContainsFunc(diff.OfRollout(st, o).Units(), func(p intent.Path) bool { return hasPath(services, p) }) {
			found = append(found, o)
		}
	}
	return found
}

// chooseWaves returns the wave that the user requested for each affected cluster.
func (i *impact) chooseWaves(st *state.State, all []waves.Wave) (map[intent.Path]int, error) {
	chosen := map[intent.Path]int{}
	candidates := i.candidates()
	for n, w := range all {
		named, err := namedClusters(st, w)
		if err != nil {
			return nil, intent.Errorf(intent.Invalid, "wave %d %s", n+1, err)
		}
		share := (w.Percent*len(candidates) + 99) / 100
		for _, cluster := range candidates {
			if chosen[cluster] == 0 && (len(chosen) < share || hasPath(named, cluster)) {
				chosen[cluster] = n + 1
			}
		}
	}
	for _, cluster := range candidates {
		chosen[cluster] = cmp.Or(chosen[cluster], len(all)+1)
	}
	return chosen, nil
}

// candidates returns the clusters in the order in which percentage waves select them. Clusters with the fewest
// dependencies come first. Ties are broken by a hash, which is deterministic and spreads a wave across regions.
func (i *impact) candidates() []intent.Path {
	// The key of both maps is the first cluster of a group.
	partners := map[intent.Path]int{}
	groups := map[intent.Path][]intent.Path{}
	for _, d := range i.dependencies {
		partners[d.Clients[0]] += len(d.Servers)
		partners[d.Servers[0]] += len(d.Clients)
		groups[d.Clients[0]], groups[d.Servers[0]] = d.Clients, d.Servers
	}
	for first, group := range groups {
		for _, cluster := range group {
			partners[cluster] = partners[first]
		}
	}

	type candidate struct {
		path     intent.Path
		partners int
		hash     uint32
	}
	all := make([]candidate, len(i.clusters))
	for n, cluster := range i.clusters {
		all[n] = candidate{cluster, partners[cluster], crc32.ChecksumIEEE([]byte(cluster))}
	}
	slices.SortFunc(all, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(a.partners, b.partners), cmp.Compare(a.hash, b.hash), cmp.Compare(a.path, b.path))
	})
	out := make([]intent.Path, len(all))
	for n, c := range all {
		out[n] = c.path
	}
	return out
}

// namedClusters returns the clusters that the wave w lists or selects, in path order. An unknown name is an
// error, because a typo would silently make a later wave larger.
func namedClusters(st *state.State, w waves.Wave) ([]intent.Path, error) {
	out := slices.Clone(st.SelectClusters(intent.ClusterSelector{Selector: &v1.Selector{MatchLabels: w.MatchLabels}}))
	if len(w.MatchLabels) > 0 && len(out) == 0 {
		return nil, fmt.Errorf("selects %s, but no cluster has these labels: see `meshwright get clusters`",
			intent.FormatLabels(w.MatchLabels))
	}
	for _, name := range w.Clusters {
		cluster := intent.ParseClusterName(name)
		if st.Get(cluster) == nil {
			return nil, fmt.Errorf("names the cluster %s, which does not exist", intent.FormatClusters(name))
		}
		out = append(out, cluster)
	}
	slices.Sort(out)
	return out, nil
}

// Verify returns an error if later writes have made an active rollout's steps unsafe, or if its change now breaks
// calls that its author has not confirmed. Clusters that are not in any step receive the change when the rollout ends.
func Verify(ctx context.Context, st *state.State, rollout *intent.Object) error {
	staged := diff.OfRollout(st, rollout)
	projects := rollout.RolloutSpec().Projects
	isIgnored := func(p intent.Path) bool { return isOfOtherTenant(st, projects, p) }
	err := admission.Validate(ctx, staged, nil)
	if rejection, ok := errors.AsType[*intent.Error](err); err != nil && (!ok || !isIgnored(rejection.Path)) {
		return err
	}
	if err := verifyCalls(ctx, staged, rollout.RolloutSpec().ConfirmedLosses, isIgnored); err != nil {
		return err
	}
	change, err := newImpact(ctx, staged, slices.DeleteFunc(staged.Units(), isIgnored), nil)
	if err != nil {
		return err
	}
	active := st.ActiveRollouts()
	if found := FindOverlapping(st, change.units, projects, active[:slices.Index(active, rollout)]); len(found) > 0 {
		return fmt.Errorf("rollout %s affects the same services", found[0].Path.Name())
	}

	steps := rollout.RolloutSpec().Progress.Steps
	stepOf := func(cluster intent.Path) int {
		if i := slices.IndexFunc(steps, func(s waves.Step) bool { return s.Has(cluster.ClusterName()) }); i >= 0 {
			return i
		}
		return len(steps)
	}
	byStep := func(a, b intent.Path) int { return stepOf(a) - stepOf(b) }
	atStart := sync.OnceValue(func() *state.State {
		past, _ := st.AsOf(intent.RolloutStart(rollout.Path))
		return past
	})
	// A cluster that has opened since the start has no working calls to lose.
	isNew := func(cluster intent.Path) bool {
		if stepOf(cluster) != len(steps) {
			return false
		}
		record := atStart().Get(cluster)
		return record == nil || isPlanned(record)
	}

	for _, d := range change.neededAtLeast(effect.Always) {
		firsts, seconds := inOrder(&d, d.Clients, d.Servers)
		firsts = slices.DeleteFunc(slices.Clone(firsts), isNew)
		if len(firsts) == 0 {
			continue
		}
		first := slices.MaxFunc(firsts, byStep)
		second := slices.MinFunc(seconds, byStep)
		if stepOf(first) > stepOf(second) {
			return fmt.Errorf("%s must now receive the change before %s, because of calls to %s",
				first.ShortClusterName(), second.ShortClusterName(), d.Host)
		}
	}
	return nil
}

// verifyCalls returns an error if d breaks a call whose declaration is neither confirmed nor ignored.
func verifyCalls(ctx context.Context, d *diff.Diff, confirmed []intent.Path, isIgnored func(intent.Path) bool) error {
	calls, err := effect.LostCalls(ctx, d, func(p intent.Path) bool { return !isIgnored(p) })
	for _, call := range calls {
		if !isIgnored(call.Declaration) && !slices.Contains(confirmed, call.Declaration) {
			return errors.New("the rollout's author has not confirmed this loss: " + call.Describe(d.Old))
		}
	}
	return err
}
