package mesh

import (
	"fmt"
	"testing"
)

// Gateway returns the pod of the cluster's gateway with the role eastwest, ingress or egress, and starts it at
// its first use. The gateway has the names, labels and ports that Istio's chart gives it.
func (c *Cluster) Gateway(t testing.TB, role string) *Pod {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.gateways[role] == nil {
		c.gateways[role] = c.startGateway(c.mesh.asOwner(t), role)
	}
	pod := c.gateways[role]
	t.Cleanup(func() { pod.checkLog(t) })
	return pod
}

func (c *Cluster) startGateway(t testing.TB, role string) *Pod {
	t.Helper()
	name := "istio-" + role + "gateway"
	labels := map[string]string{"app": name, "istio": role + "gateway"}
	spec := map[string]any{"selector": map[string]string{"app": name, "istio": role + "gateway"}, "ports": []Port{{"http2", 80, 80}, {"https", 443, 443}}}
	var env []string
	switch role {
	case "eastwest":
		labels["topology.istio.io/network"] = c.Name
		spec["ports"], spec["externalIPs"] = []Port{{"tls", 15443, 15443}}, []string{c.EastWestIP}
		env = append(env, "ISTIO_META_REQUESTED_NETWORK_VIEW="+c.Name)
	case "ingress":
		spec["externalIPs"], spec["externalTrafficPolicy"] = []string{c.IngressIP}, "Local"
	}
	c.Apply(t, fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: istio-system, labels: %s}, spec: %s}", name, toJSON(t, labels), toJSON(t, spec)))
	pod := c.createPod(t, PodConfig{Namespace: "istio-system", App: name, Labels: labels})
	pod.startProxy(t, "router", env...)
	pod.SetReady(t, true)
	return pod
}
