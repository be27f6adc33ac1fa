package pipeline

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// An object in a cluster's API server stays in effect until someone deletes it. An agent or an installer does that, and
// reports it. For other clusters, the hub can't know how the bundle is applied, so it warns based on the cluster
// record. See docs/design/delivery.md.

// warnOfStaleCopies warns if the write changes access in a way that an earlier bundle's objects would undo.
func warnOfStaleCopies(ctx context.Context, w *write) ([]warning.Warning, error) {
	if changesOnlyEndpoints(w.diff.Changes) || !slices.ContainsFunc(w.diff.Units(), w.mayLeaveStaleCopies) {
		return nil, nil
	}
	effects, err := w.diff.Effects(ctx)
	var unpruned, ambient []intent.Path
	for _, e := range effects {
		clusters := slices.DeleteFunc(e.Clusters, func(cluster intent.Path) bool { return !w.mayHaveStaleCopies(cluster) })
		if slices.ContainsFunc(e.Objects, needsPruning) {
			unpruned = append(unpruned, clusters...)
			continue
		}
		for _, cluster := range clusters {
			bypassesXDS := func(c resource.Change) bool { return w.bypassesXDS(c, cluster) }
			if w.diff.New.MayUseAmbient() && w.hasDirectIstiod(cluster) && slices.ContainsFunc(e.Objects, bypassesXDS) {
				ambient = append(ambient, cluster)
			}
		}
	}

	var warnings []warning.Warning
	warn := func(name warning.Name, clusters []intent.Path, text string) {
		slices.Sort(clusters)
		if len(clusters) > 0 {
			warnings = append(warnings, warning.New(name, "", "on "+w.describeClusters(clusters)+": "+text))
		}
	}
	warn(warning.PruningRequired, unpruned,
		"this change deletes objects that control access, and they stay in effect wherever a bundle was applied: "+
			"apply the new bundle with pruning; see `meshwright help tasks/bundles#changes-that-need-pruning`")
	warn(warning.BundleRequired, ambient,
		"ztunnel reads policies only from the API server, so ambient pods keep the old policies until you apply the new bundle")
	return warnings, err
}

// changesOnlyEndpoints reports whether a write changes nothing but the addresses of gateways.
func changesOnlyEndpoints(changes []state.Change) bool {
	for _, c := range changes {
		if !affected.ChangesOnlyAddresses(c) {
			return false
		}
	}
	return true
}

// mayHaveStaleCopies reports whether a cluster is in use, and may get its Istio objects from a tool that doesn't report
// to the hub. The default delivery alone is no sign of such a tool: it is also that of a cluster whose agent has yet to join.
func (w *write) mayHaveStaleCopies(cluster intent.Path) bool {
	record := w.diff.New.Get(cluster)
	if record == nil || record.IsShutOut() || w.isPruned(cluster) {
		return false
	}
	spec := record.ClusterSpec()
	mayUseBundle := spec.Delivery == v1.DeliverBundle || (spec.Delivery != v1.DeliverXDS && w.hasDirectIstiod(cluster))
	return !spec.Planned && mayUseBundle
}

// mayLeaveStaleCopies reports whether a unit may cause a warning of warnOfStaleCopies. It is much cheaper than comparing
// all objects, because it skips the objects of a service's callers, and encodes nothing.
func (w *write) mayLeaveStaleCopies(unit intent.Path) bool {
	d := w.diff
	before, after := d.Old.Get(unit), d.New.Get(unit)
	oldClusters, newClusters := d.Clusters(d.Old, before), d.Clusters(d.New, after)
	if d.Old.MayUseAmbient() || d.New.MayUseAmbient() {
		return slices.ContainsFunc(oldClusters, w.mayHaveStaleCopies) || slices.ContainsFunc(newClusters, w.mayHaveStaleCopies)
	}
	if !slices.ContainsFunc(oldClusters, w.mayHaveStaleCopies) {
		return false
	}
	if unit.Kind() == intent.KindGroup && !before.ClosesNamespace() { // it has no other security policy
		return false
	}
	if after == nil {
		return true
	}

	enforcing := oldClusters
	oldClasses := d.ChangeClassifier(d.Old, before)
	if unit.Kind() == intent.KindService {
		enforcing = state.CommonClusters(oldClusters, topology.ServerClusters(d.Old, before))
		if !before.ServiceSpec().IsExposed() { // otherwise the gateways have policies too
			oldClasses = d.Classifier(d.Old, before, plan.AccessPart)
		}
	}
	oldClassOf := oldClasses.InOrder(enforcing)
	newClassOf := d.ChangeClassifier(d.New, after).InOrder(newClusters)
	var last struct{ old, next *diff.Class } // consecutive clusters are usually in the same classes
	for _, cluster := range enforcing {
		old, next := oldClassOf(cluster), newClassOf(cluster)
		if (old == last.old && next == last.next) || !w.mayHaveStaleCopies(cluster) {
			continue
		}
		if next == nil || lacksAny(next.Output().Configs, old.Output().Configs) {
			return true
		}
		last.old, last.next = old, next
	}
	return false
}

// lacksAny reports whether any of wanted has no namesake in configs.
func lacksAny(configs, wanted []resource.Config) bool {
	return slices.ContainsFunc(wanted, func(w resource.Config) bool {
		return !slices.ContainsFunc(configs, func(c resource.Config) bool {
			return c.Type == w.Type && c.Namespace == w.Namespace && c.Name == w.Name
		})
	})
}

// hasDirectIstiod reports whether the istiod of a cluster without an agent receives changes over xDS.
func (w *write) hasDirectIstiod(cluster intent.Path) bool {
	spec := w.diff.New.Get(cluster).ClusterSpec()
	// An istiod that has a credential, or that connects to a hub on loopback, doesn't need allowUnauthenticated.
	allowsUnauthenticated := len(spec.ConfigSourceHosts) > 0 && spec.AllowUnauthenticated
	return allowsUnauthenticated || w.diff.New.AcknowledgedSnapshot(cluster).Version != ""
}

// isPruned reports whether a cluster has an agent or an installer. Its status then shows stale objects.
func (w *write) isPruned(cluster intent.Path) bool {
	return w.diff.New.HasJoinedAgent(cluster) || w.diff.New.InstallerStatus(cluster).Revision > 0
}

// needsPruning reports whether c deletes an enforced security policy, or the ServiceEntry that gives access to an
// external service. An update needs no pruning, and istiod prefers the object from xDS to its copy.
func needsPruning(c resource.Change) bool {
	if c.New != nil || c.Old.Annotations[resource.DryRunAnnotation] == "true" {
		return false
	}
	if c.Old.Type.IsSecurityPolicy() {
		return true
	}
	isExternal := func(origin intent.Path) bool { return origin.Kind() == intent.KindExternalService }
	return c.Old.Type.ID == resource.ServiceEntry && slices.ContainsFunc(c.Old.Origins, isExternal)
}

// bypassesXDS reports whether c changes a policy for ztunnel.
func (w *write) bypassesXDS(c resource.Change, cluster intent.Path) bool {
	st := w.diff.New
	record := w.diff.New.Get(cluster)
	if c.New == nil || !c.New.Type.IsSecurityPolicy() {
		return false
	}
	owner := st.Get(resource.OwnerOf(c.New.Annotations))
	if owner != nil && owner.Kind() == intent.KindService {
		return plan.ServedPlane(st, owner, record).HasZtunnel()
	}
	return owner != nil && plan.UsesAmbient(st, owner, record)
}

// warnOfLeftoverCopies warns if the write removes the Istio objects from the bundle of a cluster that has no
// agent or installer to delete them. Later deletions on that cluster produce no warning.
func warnOfLeftoverCopies(_ context.Context, w *write) ([]warning.Warning, error) {
	var clusters []intent.Path
	for _, c := range w.diff.Changes {
		isClusterEdit := c.Path.Kind() == intent.KindCluster && c.Effect() == intent.Updated
		if !isClusterEdit || w.isPruned(c.Path) {
			continue
		}
		if c.Old.ClusterSpec().Delivery != v1.DeliverXDS && c.New.ClusterSpec().Delivery == v1.DeliverXDS {
			clusters = append(clusters, c.Path)
		}
	}
	if len(clusters) == 0 {
		return nil, nil
	}
	slices.Sort(clusters)
	message := "on " + w.describeClusters(clusters) + ": if an earlier bundle was applied, delete its Istio objects from the API server, because they would stay in effect after you delete their intents; see `meshwright help tasks/delivery#remove-copies-from-the-api-server`"
	return []warning.Warning{warning.New(warning.LeftoverBundleCopies, "", message)}, nil
}
