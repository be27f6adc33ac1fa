package pods

import (
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/why"
)

// disconnectFromHub blocks connections from a cluster's pods to the hub. Calls between the clusters still work.
func (s *cluster) disconnectFromHub(t *testing.T) (reconnect func()) {
	t.Helper()
	const rule = " FORWARD -d " + xdsAddress + " -p tcp -j REJECT --reject-with tcp-reset"
	s.Run(t, "iptables --insert"+rule)
	return func() { s.Run(t, "iptables --delete"+rule) }
}

// replaceOfflinePods deletes the control plane pods that match selector, and waits until a new agent serves its
// last configuration without the hub.
func (s *cluster) replaceOfflinePods(t *testing.T, selector string) {
	t.Helper()
	s.Run(t, "kubectl -n istio-system delete pods "+selector)
	s.Await(t, "kubectl -n istio-system wait pods "+selector+" --for=condition=Ready")
	s.awaitRollouts(t, "istio-system")
	s.await(t, "kubectl -n istio-system logs deployment/agent", "(?s)serving the last known good configuration.*not connected to the hub")
}

// restartOffline replaces the agent and istiod while the hub is unreachable. The steady calls then show
// that a new pod gets its sidecar, certificate and policies.
func (f *fleet) restartOffline(t *testing.T) {
	s := f.shop2
	s.await(t, "kubectl -n istio-system get persistentvolumeclaims", "No resources found")
	reconnect := s.disconnectFromHub(t)
	start := time.Now()
	s.replaceOfflinePods(t, controlPlane)
	t.Logf("the agent and istiod are back after %s", since(start))
	s.awaitProxies(t, "stock", "frontend")
	t.Logf("the proxies have reconnected after %s", since(start))

	s.Run(t, "kubectl -n shop rollout restart deployment/stock")
	s.awaitRollouts(t, "shop")
	for _, call := range callsToStock {
		if err := f.calls.try(call, expectedStatus[call]); err != nil {
			t.Error(err)
		}
	}

	reconnect()
	f.allowPath(t, "/reconnected")
}

// rebootOffline reboots a cluster's only node while the hub is unreachable. The agent's tolerations evict its pod, so a
// new pod must start before istiod can.
func (f *fleet) rebootOffline(t *testing.T) {
	s := f.shop2
	reconnect := s.disconnectFromHub(t)
	f.calls.suspend(slices.Collect(maps.Keys(expectedStatus))...)
	powerOn := s.PowerOff(t)

	// Kubernetes sets no such taint while all nodes are down, but it does for a node that starts with a fault.
	s.Await(t, "kubectl wait node/node --for=condition=Ready=Unknown")
	s.await(t, `kubectl taint --overwrite node node node.kubernetes.io/unreachable:NoExecute >/dev/null &&
		kubectl get pods --all-namespaces --no-headers | grep Terminating`, `^istio-system +agent-.*\n$`)

	start := time.Now()
	powerOn()
	for _, call := range []why.Call{frontendReadsStock, frontendDeletesStock} {
		wait.Every(t, time.Second, patience, "the local calls", func() error { return f.calls.try(call, expectedStatus[call]) })
	}
	t.Logf("the local calls work again after %s", since(start))
	reconnect()
}

// handleEmergency follows docs/tasks/emergency.md.
func (f *fleet) handleEmergency(t *testing.T) {
	s := f.shop2
	f.hub.shell.Save(t, "printer.yaml", `
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: { name: printer, project: shop, group: prod }
spec:
  selector: { tier: shop }
  resource:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: { name: printer, namespace: shop }
    spec: { podSelector: { matchLabels: { app: printer } } }`)
	f.hub.shell.Exec(t, "meshwright apply -f printer.yaml")
	const getPolicy = "kubectl -n shop get networkpolicy printer"
	s.Await(t, getPolicy)
	reconnect := s.disconnectFromHub(t)
	s.replaceOfflinePods(t, "--selector app.kubernetes.io/instance=agent")

	s.follow(t, `"connected":false`)
	s.follow(t, "-A -l meshwright.io/applied-by")
	s.followForwarded(t, "in-force.json", 15014)
	s.shell.Exec(t, "grep --quiet sa/frontend in-force.json")

	f.calls.suspend(frontendDeletesStock)
	s.follow(t, "name: emergency")
	wait.Every(t, time.Second, patience, "the technician's policy to apply", func() error { return f.calls.try(frontendDeletesStock, http.StatusOK) })
	s.follow(t, "delete networkpolicy printer")

	reconnect()
	f.hub.await(t, "meshwright status edge/shop-2", "repairs are paused")
	f.hub.follow(t, "repairs are paused")
	t.Log(f.hub.await(t, "meshwright status edge/shop-2", "(?s)Degraded.*emergency"))
	s.await(t, "! "+getPolicy, "NotFound")

	s.follow(t, "delete authorizationpolicy emergency")
	f.hub.await(t, "meshwright status edge/shop-2", `REPAIRED.*\nNetworkPolicy +shop +printer `)
	s.Run(t, getPolicy)
	f.hub.shell.Exec(t, "meshwright delete -f printer.yaml")
}
