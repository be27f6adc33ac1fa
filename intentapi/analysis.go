package intentapi

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/generate"
)

// maxAnalyzed bounds how many objects are analyzed for one request. That takes a second or two.
const maxAnalyzed = 100_000

// analysisReport is what Istio's analyzers find on some clusters.
type analysisReport struct {
	Revision intent.Revision `json:"revision"`
	Findings []*finding      `json:"findings"`
	LeftOut  int             `json:"leftOut,omitempty"` // clusters that were not analyzed
}

// finding is what is wrong with one object.
type finding struct {
	findingKey
	Clusters []string `json:"clusters"` // on which it is wrong
}

// findingKey is what findings on several clusters have in common if they are listed as one.
type findingKey struct {
	Level     string      `json:"level"`
	Code      string      `json:"code"`
	Kind      string      `json:"kind"`
	Namespace string      `json:"namespace"`
	Name      string      `json:"name"`
	Message   string      `json:"message"`
	Intent    intent.Path `json:"intent,omitempty"`
}

// getClusterAnalysis returns what Istio's analyzers find in the objects of one cluster.
func getClusterAnalysis(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	if r.Set.Get(p) == nil {
		return nil, objectNotFound(p)
	}
	return r.analyze(p), nil
}

// getFleetAnalysis returns what Istio's analyzers find on all clusters.
func getFleetAnalysis(r *request) (*rest.Response, error) {
	var clusters []intent.Path
	for o := range r.Set.List(intent.KindCluster, "") {
		clusters = append(clusters, o.Path)
	}
	return r.analyze(clusters...), nil
}

// analyze lists what is wrong on some clusters, as far as the caller may know it.
func (r *request) analyze(clusters ...intent.Path) *rest.Response {
	found, leftOut := generate.Findings(r.Set, clusters, maxAnalyzed)
	out := analysisReport{Revision: r.Set.Revision(), Findings: []*finding{}, LeftOut: leftOut}
	listed := map[findingKey]*finding{}
	for _, cluster := range clusters {
		canSee := func(origins ...intent.Path) bool { return r.CanSee(cluster, origins...) }
		for _, f := range found[cluster] {
			if !canSee(f.Origins...) {
				continue
			}
			key := findingKey{Level: f.Level, Code: f.Code, Kind: f.Kind, Namespace: f.Namespace, Name: f.Name, Message: f.For(canSee).Message}
			if len(f.Origins) > 0 {
				key.Intent = f.Origins[0]
			}
			if listed[key] == nil {
				listed[key] = &finding{findingKey: key}
				out.Findings = append(out.Findings, listed[key])
			}
			listed[key].Clusters = append(listed[key].Clusters, cluster.ClusterName())
		}
	}
	slices.SortStableFunc(out.Findings, func(a, b *finding) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Code, b.Code))
	})
	return &rest.Response{Status: http.StatusOK, Body: out}
}
