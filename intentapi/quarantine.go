package intentapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// quarantineCluster shuts a cluster out. No validation, confirmation or other write delays it.
func quarantineCluster(r *request) (*rest.Response, error) {
	cluster, err := r.Path()
	if err != nil {
		return nil, err
	}
	command := rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: cluster}}
	done, err := r.Submit(r.writes, pipeline.Fixed(command), pipeline.Options{IsUrgent: true})
	if err != nil {
		return nil, err
	}
	st := r.Store.State()
	record := st.Get(cluster)
	if !record.IsQuarantined() {
		return nil, intent.Errorf(intent.Conflict, "another request has released the cluster %s at once: see `meshwright audit`", cluster.ClusterName())
	}
	answer := response.Quarantine{Cluster: cluster.ClusterName(), Since: record.Metadata.QuarantinedAt, Warnings: quarantineGaps(st, record)}
	if answer.Keys, err = exposedKeys(r.Context, st, cluster); err != nil {
		return nil, err
	}
	since, isRegistration := st.ExactSince(cluster)
	if answer.HasAllKeys = isRegistration && !isImported(st, record, since); !answer.HasAllKeys {
		answer.Warnings = append(answer.Warnings, fmt.Sprintf("the list of keys may be incomplete, because the history has the cluster's configuration only from revision %s on: also replace the keys of services that ran there earlier", since))
	}
	answer.Unconfirmed = st.NameClusters(&answer.ClusterGroups, r.Delivery.UnconfirmedQuarantine(r.Context, st, record))
	answer.Warnings = append(answer.Warnings, done.Warnings...)
	return &rest.Response{Status: http.StatusOK, Body: answer, Revision: done.Revision}, nil
}

// releaseCluster ends a quarantine.
func releaseCluster(r *request) (*rest.Response, error) {
	cluster, err := r.Path()
	if err != nil {
		return nil, err
	}
	command := rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: cluster, IsRelease: true}}
	done, err := r.Submit(r.writes, func(st *state.State) (rules.Command, error) {
		if record := st.Get(cluster); record != nil && !record.IsQuarantined() {
			return command, intent.Errorf(intent.NotFound, "the cluster %s is not quarantined", cluster.ClusterName())
		}
		return command, nil
	}, pipeline.Options{})
	if err != nil {
		return nil, err
	}
	answer := response.Release{Cluster: cluster.ClusterName(), Warnings: append([]string{}, done.Warnings...)}
	for _, o := range bindingsOfCluster(done.Diff.New, cluster) {
		answer.Warnings = append(answer.Warnings, fmt.Sprintf("the role binding %s counts again: delete it if its subjects' credentials were stolen", o.Path.Name()))
	}
	return &rest.Response{Status: http.StatusOK, Body: answer, Revision: done.Revision}, nil
}

// quarantineGaps returns a sentence for each way in which a quarantined cluster may still have an effect.
func quarantineGaps(st *state.State, record *intent.Object) []string {
	gaps, spec := []string{}, record.ClusterSpec()
	var twins, holding []intent.Path
	for o := range st.List(intent.KindCluster, "") {
		if o.IsQuarantined() {
			continue
		}
		if o.ClusterSpec().TrustDomain == spec.TrustDomain {
			twins = append(twins, o.Path)
		}
		if st.IsHeld(o.Path) {
			holding = append(holding, o.Path)
		}
	}
	if len(twins) > 0 {
		gaps = append(gaps, fmt.Sprintf("it shares the trust domain %s with %s, so services can't tell its workloads from theirs, and still admit them", spec.TrustDomain, listClusters(st, twins)))
	}
	if len(holding) > 0 {
		gaps = append(gaps, fmt.Sprintf("the quarantine does not reach %s, whose agents hold back updates: see `meshwright cluster accept --help`", listClusters(st, holding)))
	}
	for _, domain := range formerTrustDomains(st, record.Path) {
		gaps = append(gaps, fmt.Sprintf("it had the trust domain %s earlier, which patterns may still admit: register a cluster with that trust domain, and quarantine it too", domain))
	}
	if spec.DNS != nil && !spec.DNS.IsRFC2136() {
		gaps = append(gaps, "its own external-dns publishes its names: revoke its credential at the DNS provider, and delete its records there")
	}
	for _, name := range otherBindingsOfSubjects(st, record.Path) {
		gaps = append(gaps, fmt.Sprintf("a subject of its roles also has the role binding %s, which still counts: replace that subject's credential", name))
	}
	return append(gaps, "its mesh CA still issues certificates, with which it can call services that are open to the mesh, and may forge identities: revoke the CA, see docs/reference/security.md")
}

// formerTrustDomains returns the trust domains that a cluster has had, and that no record keeps out of patterns.
// A thief may have changed the record, if its installer is allowed to.
func formerTrustDomains(st *state.State, cluster intent.Path) (domains []string) {
	for e := range st.HistoryOf(cluster) {
		if e.Before == nil {
			break
		}
		domain := e.Before.ClusterSpec().TrustDomain
		if !slices.Contains(domains, domain) && st.MayMatchPattern(domain) && !st.HasTrustDomain(domain) {
			domains = append(domains, domain)
		}
	}
	return domains
}

// bindingsOfCluster returns the bindings of the roles installer and edge for a cluster.
func bindingsOfCluster(st *state.State, cluster intent.Path) []*intent.Object {
	return slices.DeleteFunc(slices.Collect(st.List(intent.KindRoleBinding, "")), func(o *intent.Object) bool {
		return o.RoleBindingSpec().Cluster != cluster.ClusterName()
	})
}

// otherBindingsOfSubjects names the first role bindings that count, and share a subject with one for a quarantined cluster.
func otherBindingsOfSubjects(st *state.State, cluster intent.Path) (names []string) {
	const most = 10
	isExposed := map[intent.Subject]bool{}
	for _, o := range bindingsOfCluster(st, cluster) {
		for _, subject := range o.RoleBindingSpec().Subjects {
			isExposed[subject] = true
		}
	}
	for o := range st.List(intent.KindRoleBinding, "") {
		b := o.RoleBindingSpec()
		if len(names) < most && st.IsInForce(b) && slices.ContainsFunc(b.Subjects, func(s intent.Subject) bool { return isExposed[s] }) {
			names = append(names, o.Path.Name())
		}
	}
	return names
}

// listClusters names a few clusters, and describes more by their labels.
func listClusters(st *state.State, clusters []intent.Path) string {
	if len(clusters) > response.MaxNamedClusters {
		return st.DescribeClusters(clusters)
	}
	var names []string
	for _, cluster := range clusters {
		names = append(names, cluster.ClusterName())
	}
	return strings.Join(names, ", ")
}
