package wording

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/response"
)

// ServersOf yields the names of the clusters to which the routes of w lead. It may repeat a name.
func ServersOf(w *response.Way) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, route := range w.Routes {
			for _, share := range route.Shares {
				for _, server := range slices.Concat(share.Clusters...) {
					if !yield(server) {
						return
					}
				}
			}
		}
	}
}

// AppendWayTexts appends the callers' clusters, and the fields that [Viewpoint.Show] writes.
func AppendWayTexts(texts []string, way *response.Way) []string {
	texts = append(texts, way.Clusters...)
	texts = append(texts, way.Summary...)
	for _, access := range way.Access {
		texts = append(texts, access.Clusters...)
	}
	return slices.AppendSeq(texts, ServersOf(way))
}

// Show returns a copy of w with clusters named from v's perspective.
func (v Viewpoint) Show(w response.Way) *response.Way {
	w.Summary = append(Summarize(&w, v), UnevaluatedWords(w.NotEvaluated)...)
	w.Access = slices.Clone(w.Access)
	w.Routes = slices.Clone(w.Routes)
	for i := range w.Access {
		w.Access[i].Clusters, _ = v.name(w.Access[i].Clusters)
	}
	for i := range w.Routes {
		w.Routes[i].Shares = slices.Clone(w.Routes[i].Shares)
		for j, share := range w.Routes[i].Shares {
			shown := [][]string{}
			for k, together := range share.Clusters {
				if names, _ := v.name(together, share.Clusters[:k]...); len(names) > 0 {
					shown = append(shown, names)
				}
			}
			w.Routes[i].Shares[j].Clusters = shown
		}
	}
	return &w
}
