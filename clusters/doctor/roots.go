package doctor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/state"
)

// trust has the fingerprints of a mesh's root certificates, and of the others that it accepts.
type trust struct{ roots, others []string }

// trustOf returns the roots in a cluster's facts. It is false if they are unknown.
func trustOf(f *intent.ClusterFacts) (t trust, isKnown bool) {
	if f == nil || f.Kubernetes == nil {
		return t, false
	}
	t.roots = f.Kubernetes.Roots
	for _, m := range f.Meshes {
		t.others = append(t.others, m.OtherRoots...)
	}
	return t, len(t.roots) > 0
}

// currentTrust is like trustOf, but is also false if the cluster's agent has stopped reporting.
func currentTrust(st *state.State, cluster intent.Path, now time.Time) (trust, bool) {
	t, isKnown := trustOf(st.Facts(cluster).Facts)
	return t, isKnown && now.Sub(st.AgentStatus(cluster).At) <= clusters.MaxReportAge
}

// allowsMutualTLS reports whether each of two meshes accepts a root of the other. While a mesh has
// several roots, the facts don't say which one signs.
func (t trust) allowsMutualTLS(peer trust) bool { return t.accepts(peer) && peer.accepts(t) }

func (t trust) accepts(peer trust) bool {
	return slices.ContainsFunc(peer.roots, func(root string) bool { return slices.Contains(t.roots, root) || slices.Contains(t.others, root) })
}

// distinctTrusts returns the different current roots of some clusters.
func distinctTrusts(st *state.State, list []intent.Path, now time.Time) (out []trust) {
	isSeen := map[[2]string]bool{}
	for _, cluster := range list {
		t, isKnown := currentTrust(st, cluster, now)
		if key := [2]string{strings.Join(t.roots, ","), strings.Join(t.others, ",")}; isKnown && !isSeen[key] {
			out, isSeen[key] = append(out, t), true
		}
	}
	return out
}

// compareRoots compares the cluster's roots with those of the clusters that it calls or is called by.
func (e *checks) compareRoots(now time.Time, canRead func(intent.Path) bool) {
	own, isKnown := trustOf(e.facts)
	if !isKnown {
		return
	}
	var different, unknown []intent.Path
	for _, peer := range state.UniteClusters(slices.Concat(e.callers, e.callees)...) {
		switch t, isKnown := currentTrust(e.state, peer, now); {
		case peer == e.cluster:
		case !isKnown:
			unknown = append(unknown, peer)
		case !own.allowsMutualTLS(t):
			different = append(different, peer)
		}
	}
	if len(different) > 0 {
		e.addDifferentRoots(own, describePeers(different, canRead))
	}
	if len(unknown) > 0 {
		e.add(response.LevelUnknown, checkRootCA, e.cluster, "Run `meshwright doctor` for that cluster.",
			"The root CA of %s is unknown or was reported long ago, and calls between there and here need a common one.", describePeers(unknown, canRead))
	}
}

func (e *checks) addDifferentRoots(own trust, peers string) {
	e.add(response.LevelError, checkRootCA, e.cluster, "Give the cluster that differs a CA below the fleet's root in the Secret cacerts. Then restart its istiod and its pods.",
		"The root CA here, with the fingerprint %.16s, is not that of %s, so calls between them fail with 503.", own.roots[0], peers)
}

// describePeers names the first of some clusters if the reader may know it, and counts the others.
func describePeers(peers []intent.Path, canRead func(intent.Path) bool) string {
	name := "another cluster"
	if canRead(peers[0]) {
		name = peers[0].ClusterName()
	}
	if len(peers) > 1 {
		return fmt.Sprintf("%s and %d more", name, len(peers)-1)
	}
	return name
}
