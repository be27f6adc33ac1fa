package joining

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// acceptTimeline lets the selected clusters' agents resume paused updates, even if that deletes or reverts
// objects. A large selection is written in several transactions, and the request is safe to repeat.
func acceptTimeline(r *request) (*rest.Response, error) {
	if err := r.CatchUp(); err != nil {
		return nil, err
	}
	clusters, err := r.clustersToAccept()
	if err != nil {
		return nil, err
	}
	isConfirmed, readmitted, err := r.admissionConsent()
	if err != nil {
		return nil, err
	}
	if unconfirmed := unconfirmedAdmissions(r.State, clusters, isConfirmed, readmitted); unconfirmed != nil {
		return nil, unconfirmed
	}

	answer := response.Acceptance{Timeline: r.State.Timeline().ID, Revision: r.State.Revision()}
	var warnings []string
	for batch := range slices.Chunk(clusters, intent.MaxOps) {
		done, err := r.commitLatest(func() (ops []intent.Op, _ error) {
			if r.State.Timeline().ID != answer.Timeline {
				return nil, problem.New(http.StatusConflict,
					"the store was restored during the request; check the clusters' status and accept them again")
			}
			for _, cluster := range batch {
				ops = append(ops, r.State.Accept(cluster, r.Now(), readmitted...))
			}
			return ops, nil
		})
		if err != nil {
			return nil, err
		}
		answer.Revision = done.Revision
		warnings = warning.Strings(done.Warnings) // they describe the whole store, so the last batch has the current ones
	}
	answer.Clusters = topology.NameClusters(r.State, &answer.ClusterGroups, clusters)
	return &rest.Response{Status: http.StatusOK, Body: answer, Revision: answer.Revision, Warnings: warnings}, nil
}

// clustersToAccept returns the clusters that the query names or selects, in path order. With paused=true, a
// cluster is selected only if its own agent has reported a paused update for the store's current timeline.
func (r *request) clustersToAccept() (clusters []intent.Path, err error) {
	names := strings.FieldsFunc(r.Gin.Query("cluster"), func(c rune) bool { return c == ',' })
	hasSelector := r.Gin.Query("labelSelector") != ""
	onlyPaused, err := r.BoolParameter("paused")
	if err != nil {
		return nil, err
	}
	selector, err := r.LabelSelector()
	if err != nil {
		return nil, err
	}
	isSelecting := hasSelector || onlyPaused
	hasBoth := isSelecting && len(names) > 0
	hasNeither := !isSelecting && len(names) == 0
	if hasBoth || hasNeither {
		return nil, rest.InvalidParameter("cluster", "specify either this parameter, or labelSelector or paused=true")
	}
	for _, name := range names {
		cluster := intent.ParseClusterName(intent.FullClusterName(name))
		if cluster == "" {
			return nil, rest.InvalidParameter("cluster", "must list clusters such as shop-1, separated by commas")
		}
		if r.State.Get(cluster) == nil {
			return nil, r.NotFound(handler.ReferenceTo(cluster), response.WithoutDeleted)
		}
		if r.State.ClusterStatus(cluster).Installer != nil && !r.State.HasJoinedAgent(cluster) {
			return nil, problem.New(http.StatusConflict, "cluster "+cluster.ShortClusterName()+
				" has an installer instead of an agent, and the hub can't resume an installer: if the hub's bundle is correct, run `meshwright bundle install --once --accept-new-source` there")
		}
		clusters = append(clusters, cluster)
	}
	if len(names) > 0 {
		return slices.Compact(slices.Sorted(slices.Values(clusters))), nil
	}

	for o := range r.State.List(intent.KindCluster, "") {
		if !r.State.HasAgent(o.Path) {
			continue
		}
		if onlyPaused && pausedUpdateOf(r.State, o.Path) == nil {
			continue
		}
		if selector.Matches(labels.Set(o.Metadata.Labels)) {
			clusters = append(clusters, o.Path)
		}
	}
	return clusters, nil
}

// pausedUpdateOf returns the update from the store's current timeline that a cluster's agent has paused, or nil.
func pausedUpdateOf(st *state.State, cluster intent.Path) *intent.PausedUpdate {
	report := st.AgentStatus(cluster).Report
	if report != nil && report.PausedUpdate != nil && report.PausedUpdate.Timeline == st.Timeline().ID {
		return report.PausedUpdate
	}
	return nil
}

const (
	maxReadmitted       = 50 // the trust domains that an acceptance may name
	maxListedAdmissions = 50 // the identities that its refusal lists
)

// admissionConsent parses the confirm and readmit parameters of an acceptance.
func (r *request) admissionConsent() (isConfirmed bool, readmitted []string, err error) {
	readmitted = strings.FieldsFunc(r.Gin.Query("readmit"), func(c rune) bool { return c == ',' })
	isInvalid := func(domain string) bool { return field.CheckHost(domain) != "" }
	if len(readmitted) > maxReadmitted || slices.ContainsFunc(readmitted, isInvalid) {
		return false, nil, rest.InvalidParameter("readmit",
			fmt.Sprintf("must list up to %d trust domains, separated by commas", maxReadmitted))
	}
	isConfirmed, err = r.BoolParameter("confirm")
	return isConfirmed, readmitted, err
}

// unconfirmedAdmissions returns a problem that names the identities that the clusters' paused updates would admit
// without the admin's consent, or nil. The agents enforce the consent for quarantined trust domains themselves,
// because an agent may not have reported its pause yet.
func unconfirmedAdmissions(st *state.State, clusters []intent.Path, isConfirmed bool, readmitted []string) *problem.Problem {
	stolen, _ := topology.StolenDomains(st)
	quarantined := map[string][]intent.Path{}
	admitted := map[string][]intent.Path{}
	for _, cluster := range clusters {
		update := pausedUpdateOf(st, cluster)
		if update == nil {
			continue
		}
		for _, domain := range update.QuarantinedDomains {
			if !slices.Contains(readmitted, domain) && !slices.Contains(stolen, domain) {
				quarantined[domain] = append(quarantined[domain], cluster)
			}
		}
		for _, identity := range update.DescribeIdentities() {
			admitted[identity] = append(admitted[identity], cluster)
		}
	}
	if len(quarantined) == 0 && (isConfirmed || len(admitted) == 0) {
		return nil
	}

	var lines []string
	for _, domain := range slices.Sorted(maps.Keys(quarantined)) {
		lines = append(lines, fmt.Sprintf("%s would admit the trust domain %s, whose quarantine this store has lost",
			topology.DescribeClusters(st, quarantined[domain]), domain))
	}
	for _, identity := range slices.Sorted(maps.Keys(admitted)) {
		lines = append(lines, topology.DescribeClusters(st, admitted[identity])+" would admit "+identity)
	}
	lines = abbrev.List(lines, maxListedAdmissions, ": see the status of each cluster")
	p := problem.Unconfirmed("the updates would admit callers that these clusters now refuse: revoke the callers again, or confirm with --confirm or ?confirm=true",
		lines)
	if len(quarantined) > 0 {
		p.Detail = "the updates would admit a cluster that was quarantined: run `meshwright cluster quarantine` for it again, or, if it is safe, name its trust domain with `meshwright cluster resume --confirm --readmit`, or ?confirm=true&readmit"
	}
	return p
}
