//go:build manual

package ambient

import (
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestOwnPolicies checks that ztunnel keeps a cluster's mesh-wide policies when IstioResources take them over,
// and receives a new policy, even though no app is placed on the cluster.
func TestOwnPolicies(t *testing.T) {
	t.Parallel()
	m := mesh.NewWithFacts(t)
	a := m.AddCluster(t, mesh.ClusterConfig{Name: "a", HasOwnCA: true, Fields: "dataPlane: ambient, meshCA: cluster"})
	db := a.Pod(t, mesh.PodConfig{App: "db", Ports: []int{1, 2, 3}, IsAmbient: true})
	till, plain := ambientPod(t, a, "till"), a.Pod(t, mesh.PodConfig{App: "plain", NoSidecar: true})
	const policies = `{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default, namespace: istio-system}, spec: {mtls: {mode: STRICT}}}
---
{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: ports, namespace: istio-system}, spec: {rules: [{to: [{operation: {ports: ["1", "2"]}}]}]}}`
	a.Apply(t, policies)
	origin := "http://" + db.IP
	unchanged := []probe{
		{from: till.Host, method: "GET", url: origin + ":1", isAllowed: true},
		{from: till.Host, method: "GET", url: origin + ":3"},
		{from: plain.Host, method: "GET", url: origin + ":1"},
	}
	awaitProbes(t, unchanged)
	steady := startSteadyCalls(t, unchanged)

	m.Apply(t, meshwright.IstioResources(t, "clusters: [a]", policies))
	m.Hub.Run(t, "", "wait", "group", meshwright.OwnGroup)
	steady.awaitRounds(t)
	till.Expect(t, 200, "GET", origin+":2")

	m.Apply(t, document("Group", "prod", "")+document("IstioResource", "deny", `clusters: [a], resource: {apiVersion: security.istio.io/v1, kind: AuthorizationPolicy,
		metadata: {name: deny, namespace: "${NS}"}, spec: {action: DENY, rules: [{to: [{operation: {ports: ["2"]}}]}]}}`))
	till.Expect(t, reset, "GET", origin+":2")
}
