package affected

import (
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// addAppsSharingAccounts adds the units of each app whose service account another app starts or stops sharing.
// Sharing affects whether the app's pods may call each other, and which other apps can use its identity.
func (f *finder) addAppsSharingAccounts(old, next *state.State, changes []state.Change) {
	apps := map[state.App]bool{}
	compare := func(st *state.State, ours, theirs map[state.AppAccount]intent.ClusterSelector) {
		for account, placement := range ours {
			if other, exists := theirs[account]; exists && reflect.DeepEqual(placement, other) {
				continue
			}
			for _, app := range st.AppsSharing(account) {
				apps[app] = true
			}
		}
	}
	for _, c := range changes {
		if kind := c.Path.Kind(); kind == intent.KindGroup || kind == intent.KindClient {
			before, after := placementsByAccount(old, c.Path), placementsByAccount(next, c.Path)
			compare(old, before, after)
			// This read is untracked, because otherwise all writes that declare the same client would conflict.
			// An app that joins an account can only remove the default access between peers, so missing a
			// concurrent write never grants access.
			compare(next.Untracked(), after, before)
		}
	}
	f.add(unitsOfApps(next, apps)...)
}

// UnitsSharingAccounts returns the units that may admit another app after changes, because that app gains an admitted
// identity. Their objects can stay the same, so [Units] may omit them. The result is unordered, and may have duplicates.
func UnitsSharingAccounts(next *state.State, changes []state.Change) []intent.Path {
	declarers := map[intent.Path]bool{}
	for _, c := range changes {
		switch c.Path.Kind() {
		case intent.KindGroup, intent.KindClient:
			declarers[c.Path] = true
		case intent.KindCluster:
			if !mayChangeIdentities(c) {
				continue
			}
			for o := range topology.SelectingCluster(next, c.Path) {
				declarers[o.Path] = true
			}
		}
	}

	apps := map[state.App]bool{}
	namespaces := map[string]bool{}
	for p := range declarers {
		for account := range placementsByAccount(next, p) {
			namespaces[account.Namespace] = true
			for _, app := range next.AppsSharing(account) {
				apps[app] = true
			}
		}
	}

	units := unitsOfApps(next, apps)
	for namespace := range namespaces { // a client can use its group's account there without declaring it
		for client := range topology.ClientsListing(next, namespace) {
			units = append(units, client.Service())
		}
	}
	return units
}

// mayChangeIdentities reports whether a change to a cluster record may move an app into a trust domain, or out of one.
func mayChangeIdentities(c state.Change) bool {
	if c.Old == nil || c.New == nil || c.ChangesShutOut() {
		return true
	}
	isRelabeled := !maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels)
	return isRelabeled || c.Old.ClusterSpec().TrustDomain != c.New.ClusterSpec().TrustDomain
}

// unitsOfApps returns the units that apps serve or call.
func unitsOfApps(st *state.State, apps map[state.App]bool) (units []intent.Path) {
	byGroup := map[intent.Path]map[string][]intent.Path{}
	for app := range apps {
		if byGroup[app.Group] == nil {
			byGroup[app.Group] = unitsByApp(st, app.Group)
		}
		units = append(units, byGroup[app.Group][app.Name]...)
	}
	return units
}

// placementsByAccount returns the service accounts that depend on the group or client at p, each with the
// placement of its app.
func placementsByAccount(st *state.State, p intent.Path) map[state.AppAccount]intent.ClusterSelector {
	o := st.Get(p)
	if o == nil {
		return nil
	}
	objects := []*intent.Object{o}
	if o.Kind() == intent.KindGroup { // its clients inherit its namespace
		objects = slices.AppendSeq(objects, st.List(intent.KindClient, p))
		for client := range st.CrossGroupClients(p) {
			objects = append(objects, st.Get(client))
		}
	}

	placements := map[state.AppAccount]intent.ClusterSelector{}
	for _, o := range objects {
		for _, account := range st.DeclaredAccounts(o) {
			placements[account] = topology.Placement(st, account.App.Group, account.App.Name)
		}
	}
	return placements
}
