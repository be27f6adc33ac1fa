package facts

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// AddMissingVersions adds the versions that have no pods to f, which must be the result of the last Read. It doesn't report
// the other versions, and ignores readiness, so a working route never changes the facts.
func (r *Reader) AddMissingVersions(f *intent.ClusterFacts, versions []intent.WorkloadVersion) {
	if f.Kubernetes == nil {
		return
	}
	missing := map[intent.Workload][]string{}
	for _, v := range versions {
		if n := r.latest.namespaces[v.Workload.Namespace]; n != nil && n.lacksVersion(v) {
			missing[v.Workload] = append(missing[v.Workload], v.Labels)
		}
	}
	for i, w := range f.Kubernetes.Workloads {
		f.Kubernetes.Workloads[i].MissingVersions = distinct(missing[w.Workload])
	}
}

// lacksVersion reports whether a workload has pods behind its Service, but none of the version.
func (n *namespace) lacksVersion(v intent.WorkloadVersion) bool {
	pods := slices.DeleteFunc(n.podsOf(v.Workload), func(p *pod) bool { return !n.isBehindService(v.Workload, p) })
	return len(pods) > 0 && !slices.ContainsFunc(pods, selectorOf(intent.Workload{Selector: v.Labels}).selects)
}
