package status

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// maxAnalyzed limits the number of objects that one request analyzes. Analyzing that many takes a second or
// two.
const maxAnalyzed = 100_000

// getClusterAnalysis returns the findings of Istio's analyzers on one cluster.
func getClusterAnalysis(r *request) (*rest.Response, error) {
	p, err := r.ExistingPath()
	if err != nil {
		return nil, err
	}
	return r.analyze(p)
}

// getFleetAnalysis returns the findings of Istio's analyzers on all clusters.
func getFleetAnalysis(r *request) (*rest.Response, error) {
	var clusters []intent.Path
	for o := range r.State.List(intent.KindCluster, "") {
		clusters = append(clusters, o.Path)
	}
	return r.analyze(clusters...)
}

// analyze returns the findings on clusters, filtered to those that the caller may see.
func (r *request) analyze(clusters ...intent.Path) (*rest.Response, error) {
	out := response.Analysis{Revision: r.State.Revision()}
	found, omitted, err := lint.Findings(r.Context, r.State, clusters, maxAnalyzed)
	if err != nil {
		return nil, err
	}
	out.Omitted = omitted
	out.IsFiltered = slices.ContainsFunc(clusters, r.FiltersCluster)
	indexes := map[[7]string]int{} // equal findings on several clusters are listed once
	var having [][]intent.Path     // the clusters on which each finding occurs
	for _, cluster := range clusters {
		canSee := func(origins ...intent.Path) bool { return r.CanSee(cluster, origins...) }
		for _, f := range found[cluster] {
			if !canSee(f.Origins...) {
				continue
			}
			finding := response.Finding{
				Level:     f.Level,
				Code:      f.Code,
				Kind:      f.Kind,
				Namespace: f.Namespace,
				Name:      f.Name,
				Message:   f.For(canSee).Message,
			}
			if len(f.Origins) > 0 {
				finding.Intent = f.Origins[0]
			}
			key := [...]string{f.Level, f.Code, f.Kind, f.Namespace, f.Name, finding.Message, string(finding.Intent)}
			i, isListed := indexes[key]
			if !isListed {
				i = len(out.Findings)
				indexes[key] = len(out.Findings)
				out.Findings = append(out.Findings, finding)
				having = append(having, nil)
			}
			having[i] = append(having[i], cluster)
		}
	}
	for i := range out.Findings {
		out.Findings[i].Clusters = topology.NameClusters(r.State, &out.ClusterGroups, slices.Compact(having[i]))
	}
	slices.SortStableFunc(out.Findings, func(a, b response.Finding) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Code, b.Code))
	})
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}
