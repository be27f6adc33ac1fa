package pods

import (
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/why"
)

// istiodConfig prints the configuration that the istiod pod uses.
const istiodConfig = "kubectl -n istio-system exec deployment/istiod -- istiod request GET /debug/configz"

// replaceSample replaces the tutorial's sample with the test's intents, which give shop-2 a gateway.
func (f *fleet) replaceSample(t *testing.T) {
	f.hub.shell.Exec(t, "meshwright delete -f deploy/example/sample.yaml")
	for _, s := range f.clusters() {
		s.Run(t, "kubectl -n meshwright-sample delete deployments,services --all")
	}
	f.apply(t, f.intents)
	f.hub.shell.Exec(t, "meshwright cluster add shop-2 >join.sh")
	f.shop2.follow(t, "sh join.sh")
	f.shop2.AssignAddress(t, "istio-system", "eastwestgateway", "198.51.100.10")

	for _, s := range f.clusters() {
		s.Run(t, "! kubectl -n istio-system get secret istio-ca-secret") // istiod uses the fleet's CA instead of creating its own
	}
	// The new volume receives a backup without waiting for a day.
	f.hub.await(t, "for i in 0 1 2; do kubectl -n meshwright logs meshwright-$i; done", "backup created")
}

// allowPath allows path in the intents, and checks that the change reaches the proxies in both clusters.
func (f *fleet) allowPath(t *testing.T, path string) {
	t.Helper()
	const client = "name: frontend, allow: ["
	f.apply(t, strings.ReplaceAll(f.intents, client, client+"GET "+path+", "))
	for _, call := range []why.Call{frontendReadsCatalog, frontendReadsStock} {
		call.Path = path
		f.awaitCall(t, call, http.StatusOK)
	}
}

// scaleIstiod checks that the agent reaches each replica of istiod with the chart's defaults.
func (f *fleet) scaleIstiod(t *testing.T) {
	f.forbidAlarms(t)
	f.shop2.Run(t, "kubectl -n istio-system scale deployment/istiod --replicas=2")
	f.allowPath(t, "/scaled")
	f.hub.await(t, "meshwright status edge/shop-2", `(?s) InSync .*\nISTIOD .*(\d:15014 .*){2}`)
	f.shop2.Run(t, "kubectl -n istio-system scale deployment/istiod --replicas=1")
	f.shop2.awaitRollouts(t, "istio-system")
}

// checkInstallation checks the objects that the agent has applied to the API server.
func (f *fleet) checkInstallation(t *testing.T) {
	s := f.shop1
	s.await(t, "meshwright status edge/shop-1", `REPORTED +FAILED\s+InSync`)
	s.follow(t, "applyset")
	s.await(t, "! meshwright bundle install edge/shop-1 --once", "the agent for shop-1 manages this cluster's objects")
	s.shell.Exec(t, "kubectl label namespace shop meshwright.io/applied-by-")
	s.await(t, "meshwright status edge/shop-1", `REPAIRED.*\nNamespace +\S* +shop `)
}

func (f *fleet) takeOverObject(t *testing.T) {
	const route = `{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: reviews, namespace: books},
  spec: {hosts: [reviews], http: [{route: [{destination: {host: reviews}}]}]}}`
	s := f.shop1
	s.shell.Save(t, "original.yaml", route)
	s.shell.Save(t, "own.yaml", meshwright.IstioResources(t, "clusters: [shop-1]", route))
	s.shell.Exec(t, "kubectl create namespace books && kubectl create -f original.yaml && meshwright apply -f own.yaml")
	s.shell.Exec(t, "meshwright wait group "+meshwright.OwnGroup+" --timeout 3m")
	s.follow(t, "delete virtualservice reviews")
	s.await(t, "kubectl -n books get virtualservices", "No resources found")
	s.await(t, istiodConfig, `reviews\.books`)
}
