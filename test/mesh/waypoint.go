package mesh

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// StartWaypoint waits until istiod has created a waypoint Deployment in the test's namespace, and starts a pod
// from its template. No waypoint runs until a test calls StartWaypoint. selectors choose among several waypoints.
func (c *Cluster) StartWaypoint(t testing.TB, selectors ...string) *Pod {
	t.Helper()
	return c.startDeployed(t, Namespace(t), "waypoint", append(selectors, v1.GatewayManagedLabel+"!="+v1.GatewayController))
}

// StartDeployedGateway is like [Cluster.StartWaypoint], for the only Gateway of class istio in a namespace.
func (c *Cluster) StartDeployedGateway(t testing.TB, namespace string) *Pod {
	t.Helper()
	return c.startDeployed(t, namespace, "router", []string{v1.GatewayManagedLabel + "=" + v1.GatewayController})
}

func (c *Cluster) startDeployed(t testing.TB, namespace, proxyType string, selectors []string) *Pod {
	t.Helper()
	path := "/apis/apps/v1/namespaces/" + namespace + "/deployments?labelSelector=" + url.QueryEscape(strings.Join(selectors, ","))
	var deployments []appsv1.Deployment
	poll(t, "istiod to create the Deployment", func() error {
		deployments = fromYAML[appsv1.DeploymentList](t, string(c.mustRequest(t, http.MethodGet, path, ""))).Items
		if len(deployments) != 1 {
			return fmt.Errorf("the namespace has %d Deployments", len(deployments))
		}
		return nil
	})

	template := deployments[0].Spec.Template
	p := c.createPod(t, PodConfig{App: proxyType, Namespace: namespace, ServiceAccount: template.Spec.ServiceAccountName, Labels: template.Labels})
	p.startProxy(t, proxyType, literalEnv(template.Spec.Containers[0])...)
	t.Cleanup(func() {
		p.checkLog(t)
		p.Delete(t)
	})
	p.SetReady(t, true)
	return p
}
