package lint

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// warnOfEncodedPaths warns if a call can bypass the paths of the ALLOW rule on clusters whose waypoints
// don't decode slashes. The app receives the path as the caller sent it, and may decode it.
func (w *clientRuleWarner) warnOfEncodedPaths(rule *plan.ClientRule) {
	checksHTTPPaths := w.spec.HasSidecar() && w.spec.IsHTTP() && !w.isGRPCOnly()
	if !checksHTTPPaths || slices.Contains(rule.Spec.Paths, "*") {
		return
	}

	consequence := ""
	for _, path := range rule.Spec.Paths {
		consequence = describeBypass(path)
		if consequence != "" {
			break
		}
	}
	if consequence == "" || !w.state.MayUseAmbient() {
		return
	}

	var clusters []intent.Path
	for _, c := range w.state.RecordsOf(topology.ServerClusters(w.state, w.service)) {
		if c.ClusterSpec().PathNormalization() != v1.DecodeAndMergeSlashes && plan.ServedPlane(w.state, w.service, c).HasZtunnel() {
			clusters = append(clusters, c.Path)
		}
	}
	if len(clusters) > 0 {
		problem := plan.NewProblem(warning.EncodedSlashBypass, rule.Path,
			"%s, because Istio does not decode slashes on %s: for ambient pods, set istio.pathNormalization to %s in the cluster record, and upgrade istiod with the cluster's new Helm values",
			consequence, topology.DescribeClusters(w.state, clusters), v1.DecodeAndMergeSlashes)
		w.warnings = append(w.warnings, problem.CausedBy(clusters[0]))
	}
}

// describeBypass describes a call that uses an encoded slash to bypass a client rule's path. It returns "" if
// no such call exists.
func describeBypass(path string) string {
	prefix, _, hasWildcard := strings.Cut(strings.ReplaceAll(path, "{*", "*"), "*")
	if !hasWildcard || prefix == "" || strings.Trim(path, "/*") == "" {
		return ""
	}
	return "calls such as " + prefix + "..%2Fadmin are allowed"
}
