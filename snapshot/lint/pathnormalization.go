package lint

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// warnOfEncodedPaths warns of an access point whose paths a call can get around, on clusters whose
// proxies don't decode slashes. The app gets the path as it was written, and may decode it.
func (w *accessPointWarner) warnOfEncodedPaths(ap *plan.AccessPoint) {
	if !w.spec.HasSidecar() || !w.spec.IsHTTP() || w.isGRPCOnly() || slices.Contains(ap.Spec.URL, "*") {
		return
	}
	consequence := ""
	for _, path := range ap.Spec.URL {
		if consequence = describeBypass(ap.Spec.Action, path); consequence != "" {
			break
		}
	}
	if consequence == "" {
		return
	}
	type encodingKey struct{}
	clusters := state.SummarizeClusters(w.state, w.state.Placement(w.service.Path.Group(), w.spec.App), encodingKey{}, func(servers []*intent.Object) (out []intent.Path) {
		for _, c := range servers {
			if !c.ClusterSpec().Istio.DecodesSlashes() {
				out = append(out, c.Path)
			}
		}
		return out
	})
	if len(clusters) > 0 {
		w.warn(ap.Path, "%s, because Istio does not decode slashes on %s: set meshConfig.pathNormalization to %s there, and remove istio.pathNormalization from the cluster's record",
			consequence, w.state.DescribeClusters(clusters), intent.DecodeAndMergeSlashes)
	}
}

// describeBypass names a call that gets around a path of an access point by an encoded slash, or returns "".
func describeBypass(action intent.Action, path string) string {
	prefix, _, hasWildcard := strings.Cut(strings.ReplaceAll(path, "{*", "*"), "*")
	switch {
	case strings.Trim(path, "/*") == "":
		return ""
	case action == intent.Deny:
		return "calls to /%2F" + strings.Trim(path, "/*") + " are not denied"
	case hasWildcard && prefix != "":
		return "calls such as " + prefix + "..%2Fadmin are allowed"
	}
	return ""
}
