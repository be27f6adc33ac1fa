package pipeline

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/intentapi/secrets"
	"github.com/meshwright/meshwright/internal/expiry"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/grant"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// lintIntents warns about valid but risky settings, and about problems on individual clusters. For a write that
// changes nothing, it computes the current warnings, because the original write's warnings are not stored.
func lintIntents(ctx context.Context, w *write) ([]warning.Warning, error) {
	switch {
	case w.SkipLint || !w.isValidated():
		return nil, nil
	case len(w.diff.Changes) == 0:
		return lint.CurrentWarnings(ctx, w.state, w.caller.CanRead, intent.PathsOf(w.command.Ops)...)
	}
	return lint.WriteWarnings(ctx, w.diff, w.caller.CanRead)
}

// warnOfSuccessor warns while the store may have been replaced. It does not name the agent's cluster, because
// tenants receive the warning too.
func warnOfSuccessor(_ context.Context, w *write) ([]warning.Warning, error) {
	if w.HasSuccessor == nil || !w.HasSuccessor() {
		return nil, nil
	}
	return []warning.Warning{warning.New(warning.StoreReplaced, "",
		"an agent reports that a restored or recovered store has replaced this store, so this write may not reach all clusters: "+
			"see `meshwright help tasks/troubleshooting#the-store-may-have-been-replaced`")}, nil
}

// warnOfPausedClusters warns about the clusters whose objects the write changes, but whose agents have paused
// updates.
func warnOfPausedClusters(ctx context.Context, w *write) ([]warning.Warning, error) {
	if w.command.Kind == rules.Quarantine || !w.mayAffectPausedCluster() { // the response to a quarantine already lists them
		return nil, nil
	}
	changed, err := w.diff.ChangedClusters(ctx)
	held := slices.DeleteFunc(changed, func(cluster intent.Path) bool { return !w.state.HasPausedUpdates(cluster) })
	if err != nil || len(held) == 0 {
		return nil, err
	}
	return []warning.Warning{
		warning.New(warning.UpdatesPaused, "", "this change may not reach "+w.describeClusters(held)+", where updates are paused until the changes that the store lost are written again; see `meshwright cluster resume --help`"),
	}, nil
}

// warnOfClusterDrains warns if the write closes the open connections of whole clusters. A preview lists this among
// its drains, but a user who edits a cluster record may not ask for a preview.
func warnOfClusterDrains(_ context.Context, w *write) (out []warning.Warning, _ error) {
	if w.DryRun {
		return nil, nil
	}
	for _, drain := range effect.ClusterDrains(w.diff.Old, w.diff.New, w.diff.Changes) {
		out = append(out, warning.New(warning.ConnectionsClosed, "", drain.Describe(w.describeClusters(drain.Clusters))))
	}
	return out, nil
}

// describeClusters names clusters, which must be sorted by path, in a text of limited length.
func (w *write) describeClusters(clusters []intent.Path) string {
	if w.command.Confined { // a tenant may not be allowed to see their names
		return "some clusters"
	}
	return topology.DescribeClusters(w.state, clusters)
}

// mayAffectPausedCluster reports whether the write may affect a cluster with paused updates. It is much cheaper
// than comparing the clusters' objects.
func (w *write) mayAffectPausedCluster() bool {
	return w.state.HasAcknowledgments("") && slices.ContainsFunc(state.UniteClusters(w.clustersOfUnits()...), w.state.HasPausedUpdates)
}

// clustersOfUnits returns the clusters of each intent that the write may affect, before and after the write.
func (w *write) clustersOfUnits() (lists [][]intent.Path) {
	for _, unit := range w.diff.Units() {
		for _, st := range []*state.State{w.diff.Old, w.diff.New} {
			lists = append(lists, w.diff.RelatedClusters(st, st.Get(unit)))
		}
	}
	return lists
}

// maxCheckedClusters limits the clusters whose facts are checked against a write, and maxFactWarnings limits
// the resulting warnings. The status covers all clusters.
const maxCheckedClusters, maxFactWarnings = 100, 10

// warnOfFacts warns if the facts that agents have reported contradict the written objects.
func warnOfFacts(_ context.Context, w *write) (out []warning.Warning, _ error) {
	if w.SkipLint || !w.isValidated() || !w.state.HasAcknowledgments("") {
		return nil, nil
	}
	written := state.ChangedPaths(w.diff.Changes)
	records := slices.DeleteFunc(slices.Clone(written), func(p intent.Path) bool { return p.Kind() != intent.KindCluster })
	lists := append(w.clustersOfUnits(), records)
	// check small placements, such as a data center, before large ones
	slices.SortStableFunc(lists, func(a, b []intent.Path) int { return cmp.Compare(len(a), len(b)) })

	evaluator := health.NewEvaluator(w.diff.New, w.Now(), nil)
	isChecked := map[intent.Path]bool{}
	isListed := map[string]bool{}
	for _, list := range lists {
		for _, cluster := range list[:min(len(list), maxCheckedClusters-len(isChecked))] {
			canSee := func(p intent.Path) bool { return w.caller.CanSee == nil || w.caller.CanSee(cluster, p) }
			if isChecked[cluster] || w.diff.New.Facts(cluster).Facts == nil || !canSee(cluster) {
				continue
			}
			isChecked[cluster] = true
			for _, message := range evaluator.Errors(cluster, written, canSee) {
				if !isListed[message] {
					isListed[message] = true
					subject := cluster.ShortClusterName() + " reports"
					out = append(out, warning.New(warning.ClusterReportsError, cluster, message).WithSubject(subject))
				}
			}
		}
	}
	if more := len(out) - maxFactWarnings; more > 0 {
		out = append(out[:maxFactWarnings], warning.New(warning.WarningsOmitted, "",
			fmt.Sprintf("clusters report %d more errors: see the status of each intent", more)))
	}
	return append(out, evaluator.VersionWarnings(written)...), nil
}

func warnOfGrants(_ context.Context, w *write) ([]warning.Warning, error) {
	changes := w.diff.Changes
	if w.command.Kind == rules.Restore { // restored intents may exceed the current grants of any project
		changes = nil
		for project := range w.diff.New.List(intent.KindProject, "") {
			changes = append(changes, state.Change{Path: project.Path})
		}
	}
	warnings := grant.Warnings(w.diff.New, changes)
	if !slices.ContainsFunc(changes, func(c state.Change) bool { return c.Path.Kind() == intent.KindProject }) {
		return warnings, nil
	}
	for _, held := range grant.Warnings(w.diff.New.BeforeRollouts(), changes) {
		if !slices.Contains(warnings, held) {
			held.Message += " (in a version that a rollout holds)"
			warnings = append(warnings, held)
		}
	}
	return warnings, nil
}

// warnOfUnencryptedKeys returns a warning for each private key that the write stores without encryption.
func warnOfUnencryptedKeys(_ context.Context, w *write) (out []warning.Warning, _ error) {
	for _, op := range w.command.Ops {
		if w.WarnUnencryptedKeys != nil && w.WarnUnencryptedKeys() && secrets.HasPrivateKey(op.Object) {
			out = append(out, warning.About(warning.PrivateKeyUnencrypted, op.Path,
				"its private key is stored unencrypted in the data directory and in backups; start the nodes with --encryption-key-file"))
		}
	}
	return out, nil
}

// warnOfIgnoredFields lists the fields that were ignored in a cluster's registration.
func warnOfIgnoredFields(_ context.Context, w *write) ([]warning.Warning, error) {
	if !rules.IsRegistration(w.state, w.command) {
		return nil, nil
	}
	st := w.diff.New
	cluster := w.command.Ops[0].Path
	fields := st.IgnoredFields(cluster)
	if len(fields) == 0 {
		return nil, nil
	}
	const remedy = "an admin can update the cluster record, or make the fields writable in the installer's role binding"
	return []warning.Warning{
		warning.New(warning.InstallerChangeIgnored, cluster, "ignored the installer's change to "+strings.Join(fields, ", ")+": "+remedy),
	}, nil
}

// warnOfExpiredCertificates warns if a written intent has a certificate that has expired.
func warnOfExpiredCertificates(_ context.Context, w *write) (out []warning.Warning, _ error) {
	for _, c := range w.diff.Changes {
		if c.New == nil || w.SkipLint || !w.isValidated() {
			continue
		}
		if w.caller.CanRead != nil && !w.caller.CanRead(c.Path) {
			continue
		}
		for _, d := range expiry.OfIntent(c.New) {
			if d.ExpiresAt.Before(time.Now()) {
				message := "a certificate expired on " + d.ExpiresAt.Format(time.DateOnly) +
					", so connections that depend on it fail: replace it"
				out = append(out, warning.New(warning.CertificateExpiring, c.Path, message).WithSubject(document.Name(c.Path)))
			}
		}
	}
	return out, nil
}

// warnOfKeptPolicies returns a warning for each service whose kept ALLOW policies may still admit a client that the write revokes or narrows.
func warnOfKeptPolicies(_ context.Context, w *write) (out []warning.Warning, _ error) {
	keptAllows := func(service intent.Path) (names []string) {
		if o := w.diff.New.Get(service); o != nil {
			for _, p := range o.ServiceSpec().KeptPolicies {
				if p.Allows() && !slices.Contains(names, p.Name) {
					names = append(names, p.Name)
				}
			}
		}
		return names
	}
	changes := slices.DeleteFunc(slices.Clone(w.diff.Changes), func(c state.Change) bool {
		return c.Path.Kind() != intent.KindGroup && keptAllows(c.Path.Service()) == nil
	})

	clients := map[intent.Path][]string{} // by service
	for _, p := range rules.RevokedAccess(w.diff.Old, w.diff.New, changes) {
		revoked := []intent.Path{p}
		if p.Kind() == intent.KindGroup {
			revoked = clientsLosingPods(w.diff.Old, w.diff.New, p)
		}
		for _, client := range revoked {
			service := client.Service()
			if client.Kind() == intent.KindClient && keptAllows(service) != nil && !slices.Contains(clients[service], client.Name()) {
				clients[service] = append(clients[service], client.Name())
			}
		}
	}
	for _, service := range slices.Sorted(maps.Keys(clients)) {
		out = append(out, warning.About(warning.KeptPolicyMayAllow, service, fmt.Sprintf(
			"this change revokes calls of %s, but an ALLOW policy that the service keeps (%s) may still admit them: check with `meshwright why --callers %s`",
			strings.Join(clients[service], ", "), strings.Join(keptAllows(service), ", "), document.FullName(service))))
	}
	return out, nil
}

// clientsLosingPods returns the clients in a group's services whose apps leave a cluster, or change their service account.
func clientsLosingPods(old, next *state.State, group intent.Path) (clients []intent.Path) {
	before, after := old.Get(group), next.Get(group)
	if before == nil || after == nil {
		return nil
	}
	for client := range next.List(intent.KindClient, group) {
		app := client.ClientSpec().App
		placed := topology.ClustersOfApp(old, group, app)
		keepsClusters := len(state.CommonClusters(placed, topology.ClustersOfApp(next, group, app))) == len(placed)
		keepsAccount := before.GroupSpec().ServiceAccounts[app] == after.GroupSpec().ServiceAccounts[app]
		if intent.ClientGroup(client) == group && (!keepsClusters || !keepsAccount) {
			clients = append(clients, client.Path)
		}
	}
	return clients
}

// JoinNames names the first objects of paths, and counts the others.
func JoinNames(paths []intent.Path, most int) string {
	names := make([]string, len(paths))
	for i, p := range paths {
		names[i] = document.Name(p)
	}
	return strings.Join(abbrev.List(names, most, ""), ", ")
}
