package state

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// The proposer of a transaction judges its effect on the Set of its own node, the basis. That Set
// may be behind, and other writes may commit first. Two writes that are harmless alone can open
// pods together: one places an app by another label, and one removes this label from a cluster.
// So the store refuses a transaction if a change since its basis may alter the verdict. It does
// not refuse after every change, because writes could then commit only one at a time.

// ErrOutdated refuses a transaction whose effect has to be judged again, with the current Set.
var ErrOutdated = intent.Errorf(intent.Conflict, "other writes keep changing the objects on which the effect of this one depends: send it again")

// The most history that is compared with a transaction.
const (
	maxEntriesSinceBasis = 1000
	maxBytesSinceBasis   = 8 << 20
)

// A footprint has the parts of the fleet whose protection some changes may alter.
type footprint struct {
	isEverything bool
	clusters     []intent.Path
	pods         []string // namespace/appLabel
}

// checkBasis returns [ErrOutdated] if the changes of the transaction overlap those since a
// revision. A nil basis means that the effect was not judged.
func (tx *txn) checkBasis(basis *intent.Revision) error {
	if basis == nil || *basis == tx.base.revision {
		return nil
	}
	var own, others footprint
	projects := map[intent.Path]bool{}
	for _, c := range tx.changes() {
		projects[c.Path.Project()] = true
		if kind := c.Path.Kind(); c.Old != nil || kind == intent.KindInbound || kind == intent.KindIstioResource { // other new objects take nothing away
			own.add(tx.next, c)
		}
	}
	if !own.isEverything && len(own.clusters)+len(own.pods) == 0 {
		return nil
	}
	if *basis < tx.base.HistoryHorizon() {
		return ErrOutdated
	}
	entries, bytes := 0, 0
	for e := range tx.base.History() {
		if e.Revision <= *basis {
			break
		}
		entries, bytes = entries+1, bytes+e.size
		if entries > maxEntriesSinceBasis || bytes > maxBytesSinceBasis {
			return ErrOutdated
		}
		if c := (Change{Path: e.Path, Old: e.Before, New: tx.base.Get(e.Path)}); !tx.base.isApart(c, projects) {
			others.add(tx.base, c)
		}
	}
	if own.overlaps(&others) {
		return ErrOutdated
	}
	return nil
}

// isApart reports whether a change stays within a project whose grants keep it from the pods and
// clients of some other projects. Otherwise a tenant's stream of writes would outdate everybody's verdicts.
func (s *Set) isApart(c Change, projects map[intent.Path]bool) bool {
	project := c.Path.Project()
	if o := cmp.Or(c.New, c.Old); o != nil && o.Kind() == intent.KindRollout {
		ops := o.Spec.(*intent.RolloutSpec).Ops
		if len(ops) > 0 && !slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Path.Project() != ops[0].Path.Project() }) {
			project = ops[0].Path.Project()
		}
	}
	theirs := s.Project(project)
	if theirs == nil || projects[project] {
		return false
	}
	for other := range projects {
		ours := s.Project(other)
		if ours == nil || slices.Contains(ours.ClientProjects, project.Name()) || slices.Contains(theirs.ClientProjects, other.Name()) ||
			slices.ContainsFunc(ours.Namespaces, func(namespace string) bool { return slices.Contains(theirs.Namespaces, namespace) }) {
			return false
		}
	}
	return true
}

// add adds a change, whose result is in a Set.
func (f *footprint) add(set *Set, c Change) {
	kind, isReplaced := c.Path.Kind(), c.Old != nil && c.New != nil
	if isReplaced && !c.ChangesQuarantine() && reflect.DeepEqual(c.Old.Spec, c.New.Spec) && (kind != intent.KindCluster || maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels)) {
		return
	}
	switch kind {
	case intent.KindCluster:
		f.clusters = append(f.clusters, c.Path)
	case intent.KindRollout:
		f.isEverything = f.isEverything || c.Old == nil
	case intent.KindGroup, intent.KindIstioResource, intent.KindGenerator:
		f.isEverything = true
	case intent.KindInbound, intent.KindClient, intent.KindAccessPoint, intent.KindOutbound:
		if c.New == nil || isReplaced && appOf(c.Old) != appOf(c.New) { // a cluster may lose its last intent
			f.isEverything = true
		}
		for _, o := range []*intent.Object{c.Old, set.Get(c.Path.Inbound())} {
			if o != nil && o.Kind() == intent.KindInbound {
				f.pods = append(f.pods, set.Namespace(o.Path)+"/"+o.Spec.(*intent.InboundSpec).AppLabel)
			}
		}
	}
}

// appOf returns the app whose clusters get the objects of an intent, or "".
func appOf(o *intent.Object) string {
	switch spec := o.Spec.(type) {
	case *intent.InboundSpec:
		return spec.App
	case *intent.OutboundSpec:
		return spec.App
	case *intent.ClientSpec:
		return string(intent.ClientGroup(o)) + "/" + spec.App
	}
	return ""
}

// overlaps reports whether other changes may alter the effect of those in f, which is not empty.
func (f *footprint) overlaps(others *footprint) bool {
	hasCommonCluster := slices.ContainsFunc(f.clusters, func(p intent.Path) bool { return slices.Contains(others.clusters, p) })
	hasCommonPods := slices.ContainsFunc(f.pods, func(pods string) bool { return slices.Contains(others.pods, pods) })
	return others.isEverything || hasCommonCluster || hasCommonPods ||
		len(others.pods) > 0 && (f.isEverything || len(f.clusters) > 0) ||
		len(others.clusters) > 0 && (f.isEverything || len(f.pods) > 0)
}
