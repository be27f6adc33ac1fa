package joining

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/secrets"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// exposedKeys lists the private keys of all intents whose apps have run on cluster, as far back as the history
// goes. It does not build bundles, so it also lists keys that were never delivered because the cluster had no
// gateway for them.
func exposedKeys(ctx context.Context, st *state.State, cluster intent.Path) ([]response.ExposedKey, error) {
	type exposure struct {
		fingerprint string
		intent      intent.Path
	}
	found := map[exposure]bool{}
	add := func(st *state.State) {
		for _, o := range intentsWithKeysOn(st.ForCluster(cluster), cluster) {
			found[exposure{secrets.KeyFingerprint(o), o.Path}] = true
		}
	}
	earlier := st
	for e := range st.History() {
		if e.Revision > earlier.Revision() {
			continue
		}
		kind := e.Path.Kind()
		mayChangePlacement := e.Path == cluster || kind == intent.KindGroup || kind == intent.KindRollout
		if mayChangePlacement || secrets.HasPrivateKey(e.Before) {
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			earlier, _ = earlier.AsOf(e.Revision - 1)
			add(earlier)
		}
	}
	users := map[string][]intent.Path{}
	for _, kind := range []intent.Kind{intent.KindService, intent.KindExternalService, intent.KindGenerator} {
		for o := range st.List(kind, "") {
			if fingerprint := secrets.KeyFingerprint(o); fingerprint != "" {
				users[fingerprint] = append(users[fingerprint], o.Path)
			}
		}
	}
	for _, rollout := range st.ActiveRollouts() {
		for _, key := range secrets.KeysOf(rollout.Path, rollout) {
			if !slices.Contains(users[key.Fingerprint], key.Path) {
				users[key.Fingerprint] = append(users[key.Fingerprint], key.Path)
			}
		}
	}
	var keys []response.ExposedKey
	for e := range found {
		keys = append(keys, response.ExposedKey{
			Fingerprint: e.fingerprint,
			Intent:      e.intent,
			UsedBy:      append([]intent.Path{}, users[e.fingerprint]...),
		})
	}
	slices.SortFunc(keys, func(a, b response.ExposedKey) int {
		return cmp.Or(cmp.Compare(a.Intent, b.Intent), cmp.Compare(a.Fingerprint, b.Fingerprint))
	})
	return keys, nil
}

// intentsWithKeysOn returns the intents that have a private key, and whose app is placed on a cluster.
func intentsWithKeysOn(st *state.State, cluster intent.Path) (out []*intent.Object) {
	if st.Get(cluster) == nil {
		return nil
	}
	for group := range topology.SelectingCluster(st, cluster) {
		add := func(o *intent.Object, app string) {
			if secrets.HasPrivateKey(o) && topology.IsAppOnCluster(st, group.Path, app, st.Get(cluster)) {
				out = append(out, o)
			}
		}
		for o := range st.List(intent.KindService, group.Path) {
			add(o, o.ServiceSpec().App)
		}
		for o := range st.List(intent.KindExternalService, group.Path) {
			add(o, o.ExternalServiceSpec().App)
		}
	}
	return out
}

// isImported reports whether the cluster was created before the revision that registered it, which means that
// it came from an export.
func isImported(st *state.State, record *intent.Object, registration intent.Revision) bool {
	for e := range st.HistoryOf(record.Path) {
		if e.Revision == registration {
			return record.Metadata.CreatedAt.Before(e.At)
		}
	}
	return false
}
