package joining

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// quarantineCluster quarantines a cluster. The write is not delayed by validation, confirmation or other writes.
//
// The response lists the TLS private keys that the cluster may have received, which the admin must replace. These
// are the keys stored in services and external services whose apps have run on the cluster. The list is built from
// the store's history, so it may be incomplete if that history starts after the cluster was created.
func quarantineCluster(r *request) (*rest.Response, error) {
	cluster, err := r.Path()
	if err != nil {
		return nil, err
	}
	command := rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: cluster}}
	done, err := r.Submit(r.Writes, pipeline.Fixed(command), pipeline.Options{IsUrgent: true})
	if err != nil {
		return nil, err
	}
	st := r.Store.State()
	record := st.Get(cluster)
	if !record.IsQuarantined() {
		return nil, intent.Errorf(intent.Conflict,
			"a concurrent request has already released cluster %s from quarantine; see `meshwright history`",
			cluster.ShortClusterName())
	}
	answer := response.Quarantine{
		Cluster:  cluster.ClusterName(),
		Since:    record.Metadata.QuarantinedAt,
		Warnings: quarantineGaps(st, record),

		IsUnenforceable: len(handler.ClustersSharingDomain(st, record)) > 0,
	}
	if answer.Keys, err = exposedKeys(r.Context, st, cluster); err != nil {
		return nil, err
	}
	since, isRegistration := st.ExactSince(cluster)
	answer.HasAllKeys = isRegistration && !isImported(st, record, since)
	if !answer.HasAllKeys {
		answer.Warnings = append(answer.Warnings,
			warning.New(warning.ExposedKeysIncomplete, cluster,
				fmt.Sprintf("the list of TLS private keys may be incomplete, because the history contains the cluster's configuration only from revision %s onward; also replace the keys of services that ran there earlier",
					since)))
	}
	answer.Unacknowledged = topology.NameClusters(st, &answer.ClusterGroups, r.Delivery.UnacknowledgedQuarantine(r.Context, st, record))
	answer.Warnings = append(answer.Warnings, done.Warnings...)
	return &rest.Response{Status: http.StatusOK, Body: answer, Revision: done.Revision}, nil
}

// retireCluster retires a cluster that has been permanently shut down.
func retireCluster(r *request) (*rest.Response, error) {
	cluster, err := r.Path()
	if err != nil {
		return nil, err
	}
	isForced, err := r.BoolParameter("force")
	if err != nil {
		return nil, err
	}
	var options pipeline.Options
	if options.Consent.ToAll, options.Consent.ToObjects, err = handler.ParseConfirm(r.Gin.Query("confirm")); err != nil {
		return nil, err
	}
	if !isForced && r.Writes.IsInUse(r.Context, cluster) {
		return nil, intent.Errorf(intent.Conflict,
			"cluster %s is connected, so it may still be in use: check its calls with `meshwright graph --cluster %[1]s`, and then use `meshwright cluster retire --force`, or force=true",
			cluster.ShortClusterName())
	}
	command := rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: cluster, IsRetirement: true}}
	done, err := r.Submit(r.Writes, pipeline.Fixed(command), options)
	if err != nil {
		return nil, err
	}
	answer := response.LifecycleChange{Cluster: cluster.ClusterName(), Warnings: slices.Clone(done.Warnings)}
	if st := r.Store.State(); st.Get(cluster) != nil {
		answer.Warnings = append(answer.Warnings, handler.SharedDomainWarnings(st, st.Get(cluster))...)
	}
	return &rest.Response{Status: http.StatusOK, Body: answer, Revision: done.Revision}, nil
}

// releaseCluster returns a quarantined or retired cluster to service.
func releaseCluster(r *request) (*rest.Response, error) {
	cluster, err := r.Path()
	if err != nil {
		return nil, err
	}
	needsNewDomain, err := r.BoolParameter("newTrustDomain")
	if err != nil {
		return nil, err
	}
	command := rules.Command{
		Kind:       rules.Quarantine,
		Quarantine: &rules.QuarantineChange{Cluster: cluster, IsRelease: true, NeedsNewTrustDomain: needsNewDomain},
	}
	done, err := r.Submit(r.Writes, func(st *state.State) (rules.Command, error) {
		if record := st.Get(cluster); record != nil && !record.IsShutOut() {
			return command, intent.Errorf(intent.NotFound, "cluster %s is not quarantined or retired", cluster.ShortClusterName())
		}
		return command, nil
	}, pipeline.Options{})
	if err != nil {
		return nil, err
	}
	answer := response.LifecycleChange{Cluster: cluster.ClusterName(), Warnings: slices.Clone(done.Warnings)}
	if domain := done.Diff.New.Get(cluster).ClusterSpec().TrustDomain; needsNewDomain {
		answer.NewTrustDomain = domain
		for _, w := range handler.SharedDomainWarnings(done.Diff.Old, done.Diff.Old.Get(cluster)) {
			w.Message = "calls from the old machine may still be allowed: " + w.Message
			answer.Warnings = append(answer.Warnings, w)
		}
	} else {
		answer.Warnings = append(answer.Warnings, oldKeyWarning(cluster, domain))
	}
	for _, o := range bindingsOfCluster(done.Diff.New, cluster) {
		answer.Warnings = append(answer.Warnings,
			warning.New(warning.RoleBindingReactivated, o.Path,
				fmt.Sprintf("role binding %s is in effect again; delete it if its subjects' credentials were stolen", o.Path.Name())))
	}
	return &rest.Response{Status: http.StatusOK, Body: answer, Revision: done.Revision}, nil
}

// oldKeyWarning returns a warning that the private key of a cluster's previous mesh CA remains valid. It applies
// to a cluster that keeps its trust domain when it is released or moved to a new machine.
func oldKeyWarning(cluster intent.Path, trustDomain string) warning.Warning {
	return warning.New(warning.TrustDomainReused, cluster, "the cluster keeps trust domain "+trustDomain+", so the key of its previous mesh CA remains valid; if that key may be compromised, quarantine the cluster and release it with --new-trust-domain")
}

// quarantineGaps returns a warning for each way in which a cluster may still affect the fleet despite its
// quarantine.
func quarantineGaps(st *state.State, record *intent.Object) []warning.Warning {
	gaps := handler.SharedDomainWarnings(st, record)
	spec := record.ClusterSpec()
	var holding []intent.Path
	for o := range st.List(intent.KindCluster, "") {
		update := pausedUpdateOf(st, o.Path)
		isEnforcing := update != nil && slices.Contains(update.QuarantinedDomains, spec.TrustDomain) // this repeats a lost quarantine
		if !o.IsShutOut() && st.HasPausedUpdates(o.Path) && !isEnforcing {
			holding = append(holding, o.Path)
		}
	}
	if len(holding) > 0 {
		gaps = append(gaps, warning.New(warning.UpdatesPaused, "",
			fmt.Sprintf("the quarantine does not reach %s, where updates are paused; see `meshwright cluster resume --help`",
				topology.DescribeClusterNames(st, intent.ClusterNames(holding)))))
	}
	if spec.DNS != nil && !spec.DNS.IsRFC2136() {
		gaps = append(gaps, warning.New(warning.DNSRecordsRemain, record.Path,
			"the cluster publishes its DNS names with its own external-dns; revoke its credential and delete its records at the DNS provider"))
	}
	for _, name := range otherBindingsOfSubjects(st, record.Path) {
		gaps = append(gaps, warning.New(warning.CredentialStillValid, record.Path,
			fmt.Sprintf("a subject of the cluster's role bindings is also in role binding %s, which is still in effect; replace that subject's credential",
				name)))
	}
	if spec.MeshCA != v1.CAFromHub {
		gaps = append(gaps, warning.New(warning.MeshCAUnconstrained, record.Path,
			"the cluster's mesh CA was not issued by the hub, and may be able to forge other clusters' identities; see `meshwright help tasks/lifecycle`"))
	}
	return gaps
}

// bindingsOfCluster returns the role bindings that grant the installer or cluster role for cluster.
func bindingsOfCluster(st *state.State, cluster intent.Path) []*intent.Object {
	return slices.DeleteFunc(slices.Collect(st.List(intent.KindRoleBinding, "")), func(o *intent.Object) bool {
		return o.RoleBindingSpec().Cluster != cluster.ClusterName()
	})
}

// otherBindingsOfSubjects returns the names of the role bindings that are still in effect and share a
// subject with one of the quarantined cluster's role bindings.
func otherBindingsOfSubjects(st *state.State, cluster intent.Path) (names []string) {
	isExposed := map[v1.Subject]bool{}
	for _, o := range bindingsOfCluster(st, cluster) {
		for _, subject := range o.RoleBindingSpec().Subjects {
			isExposed[subject] = true
		}
	}

	isExposedSubject := func(s v1.Subject) bool { return isExposed[s] }
	for o := range st.List(intent.KindRoleBinding, "") {
		b := o.RoleBindingSpec()
		if st.IsInEffect(b) && slices.ContainsFunc(b.Subjects, isExposedSubject) {
			names = append(names, o.Path.Name())
		}
	}
	return names
}
