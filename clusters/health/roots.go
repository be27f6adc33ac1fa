package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// trust holds the fingerprints of a mesh's own root certificates, and of the other roots that it accepts.
type trust struct{ roots, others []string }

// trustOf returns the roots in a cluster's facts. isKnown is false if the facts contain no roots.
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

// allowsMutualTLS reports whether t and peer each accept at least one of the other's roots. If a mesh has
// several roots, the facts don't show which of them signs certificates.
func (t trust) allowsMutualTLS(peer trust) bool { return t.accepts(peer) && peer.accepts(t) }

func (t trust) accepts(peer trust) bool {
	return slices.ContainsFunc(peer.roots, func(root string) bool {
		return slices.Contains(t.roots, root) || slices.Contains(t.others, root)
	})
}

// A trustGroup represents the clusters that have the same roots. The roots are empty if they are unknown.
type trustGroup struct {
	trust
	isStale bool // the clusters have stopped reporting
	first   intent.Path
	size    int
}

// groupByTrust groups the clusters in list by their roots. The result is cached for all clusters that share the
// list.
func (v *Evaluator) groupByTrust(list []intent.Path) []trustGroup {
	if groups, isKnown := v.trusts[keyOf(list)]; isKnown {
		return groups
	}

	type trustKey struct {
		roots, others string
		isStale       bool
	}
	var groups []trustGroup
	index := map[trustKey]int{}
	for _, cluster := range list {
		t, _ := trustOf(v.state.Facts(cluster).Facts)
		key := trustKey{strings.Join(t.roots, ","), strings.Join(t.others, ","), !v.isReporting(cluster)}
		if _, exists := index[key]; !exists {
			index[key] = len(groups)
			groups = append(groups, trustGroup{trust: t, isStale: key.isStale, first: cluster})
		}
		groups[index[key]].size++
	}
	v.trusts[keyOf(list)] = groups
	return groups
}

// compareRoots compares the cluster's roots with the roots of the clusters that it calls or is called by.
func (e *checks) compareRoots(v *Evaluator) {
	own, isKnown := trustOf(e.facts)
	if !isKnown {
		return
	}
	var different, unknown intent.Path // the first peer of each kind
	isOutlier := false                 // one shop with the wrong root must not degrade the data center that serves all shops
	for _, list := range slices.Concat(e.callers.clusters, e.callees.clusters) {
		agree := 0
		disagree := 0
		for _, g := range v.groupByTrust(list) {
			switch {
			case g.isStale && own.allowsMutualTLS(g.trust): // in a large fleet, some peer is always offline
			case g.isStale, len(g.roots) == 0:
				unknown = cmp.Or(unknown, g.first)
			case own.allowsMutualTLS(g.trust):
				agree += g.size
			default:
				different = cmp.Or(different, g.first)
				disagree += g.size
			}
		}
		isOutlier = isOutlier || disagree >= max(agree, 1)
	}

	if different != "" {
		f := differentRoots(own, different)
		f.level = errorIf(isOutlier)
		f.intents = slices.Concat(e.callers.intents, e.callees.intents)
		e.findings = append(e.findings, f)
	}
	if unknown != "" && unknown != e.cluster { // one offline shop must not hide the health of a data center
		e.add(response.LevelInfo, checkRootCA, nil, "Run `meshwright doctor` for that cluster.",
			"The root CA of %s is unknown or out of date, so it was not compared with this cluster's root CA.", peerCluster(unknown))
	}
}

func differentRoots(own trust, peer intent.Path) *finding {
	f := &finding{
		level: response.LevelError, check: checkRootCA,
		fix: "In the cluster that differs, put a CA signed by the fleet's root into the cacerts Secret. Then restart that cluster's istiod and pods.",
	}
	f.setMessage("This cluster's root CA (fingerprint %.16s) differs from the root CA of %s, so calls between them fail with 503.",
		own.roots[0], peerCluster(peer))
	return f
}

// caRenewalPeriod is how long before its expiry a mesh CA causes a warning.
const caRenewalPeriod = 30 * 24 * time.Hour

func (e *checks) checkCAExpiry(now time.Time) {
	renew := "Renew the certificate in the cacerts Secret."
	if e.record.MeshCA == v1.CAFromHub {
		renew = "The agent renews the mesh CA when it can reach the hub. Check when the issuing CA expires with `meshwright admin ca status`."
	}
	for _, m := range e.facts.Meshes {
		if m.CAExpiry.IsZero() || m.CAExpiry.Sub(now) > caRenewalPeriod {
			continue
		}
		at := m.CAExpiry.UTC().Format(time.RFC3339)
		if now.After(m.CAExpiry) {
			e.add(response.LevelError, checkCAExpiry, nil, renew, "The mesh CA expired at %s, so new connections fail with 503.", at)
		} else {
			e.add(response.LevelWarning, checkCAExpiry, nil, renew, "The mesh CA expires at %s.", at)
		}
	}
}

// caReloadTime is how long istiod may take to load a new CA. The kubelet updates a mounted Secret about once a minute.
const caReloadTime = 5 * time.Minute

// awaitsTwin reports whether the cluster has ztunnel and a CA from the hub, and istiod's roots are known to lack that CA's twin.
func (e *checks) awaitsTwin() bool {
	_, hasRoots := trustOf(e.facts)
	ca := e.facts.MeshCA
	return e.record.DataPlane.HasZtunnel() && hasRoots && ca != nil && ca.Version != "" && ca.Twin == ""
}

// lacksTwin is like awaitsTwin, but is false while the agent and istiod may still be installing the given version of the CA.
func (e *checks) lacksTwin(version string, now time.Time) bool {
	if !e.awaitsTwin() {
		return false
	}
	ca := e.facts.MeshCA
	return ca.Message != "" || (ca.Version == version && now.Sub(ca.IssuedAt) >= caReloadTime)
}

// checkCARenewal checks that istiod uses the given version of the hub-issued mesh CA.
func (e *checks) checkCARenewal(version string, now time.Time) {
	switch ca := e.facts.MeshCA; {
	case e.record.MeshCA != v1.CAFromHub:
	case version == "":
		e.add(response.LevelWarning, checkMeshCA, nil, "Restore a backup of the hub, or run `meshwright admin ca init`.",
			"The hub has no issuing CA, so it can't renew the mesh CA.")
	case ca != nil && ca.HasWrongClock:
		f := e.add(response.LevelError, checkClock, nil, "Correct the time on the cluster's nodes.",
			"The agent keeps the old mesh CA, because the new one is not valid by the cluster's clock.")
		f.intents = [][]intent.Path{} // no change has caused it, so it holds up no rollout
	case e.lacksTwin(version, now):
		fix := "Check that istiod has ISTIO_MULTIROOT_MESH=true, and restart istiod. Then restart ztunnel."
		if ca.Message != "" {
			fix = "The agent can't install the mesh CA: " + ca.Message + ". After you fix that, restart ztunnel."
		}
		e.add(response.LevelError, checkTwin, nil, fix,
			"istiod's roots lack the twin of the mesh CA, so ztunnel rejects all certificates, and the calls of ambient pods fail.")
	case ca != nil && ca.Message != "":
		e.add(response.LevelWarning, checkMeshCA, nil, "See `meshwright help tasks/mesh-ca`.",
			"The agent can't install or renew the mesh CA: %s.", ca.Message)
	case ca == nil || ca.Version != version:
		e.add(response.LevelProgressing, checkMeshCA, nil, "", "The agent has not installed the latest mesh CA yet.")
	case e.facts.UsesMeshCA() && !e.awaitsTwin():
	case now.Sub(ca.IssuedAt) < caReloadTime:
		e.add(response.LevelProgressing, checkMeshCA, nil, "", "istiod has not loaded the latest mesh CA yet.")
	default:
		e.add(response.LevelWarning, checkMeshCA, nil,
			"Check the cluster's clock, and that istiod has ISTIO_MULTIROOT_MESH=true. Then restart istiod.",
			"istiod is not using the mesh CA in the cacerts Secret.")
	}
}
