package mesh

import (
	"fmt"
	"net/http"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
)

// StartWaypoint waits until istiod has created a waypoint Deployment in the test's namespace, and starts a pod
// from its template. No waypoint runs until a test calls StartWaypoint.
func (c *Cluster) StartWaypoint(t testing.TB) *Pod {
	t.Helper()
	path := "/apis/apps/v1/namespaces/" + Namespace(t) + "/deployments"
	var deployments []appsv1.Deployment
	poll(t, "istiod to create the waypoint's Deployment", func() error {
		deployments = fromYAML[appsv1.DeploymentList](t, string(c.mustRequest(t, http.MethodGet, path, ""))).Items
		if len(deployments) != 1 {
			return fmt.Errorf("the namespace has %d Deployments", len(deployments))
		}
		return nil
	})

	template := deployments[0].Spec.Template
	p := c.createPod(t, PodConfig{App: "waypoint", ServiceAccount: template.Spec.ServiceAccountName, Labels: template.Labels})
	p.startProxy(t, "waypoint", literalEnv(template.Spec.Containers[0])...)
	t.Cleanup(func() {
		p.checkLog(t)
		p.Delete(t)
	})
	p.SetReady(t, true)
	return p
}
