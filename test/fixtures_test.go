package test

import (
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/grpcecho"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// Most tests start with the example fleet in deploy/example: the app catalog runs on cluster edge/shop-1, and
// the app frontend calls it from edge/shop-2. This file contains helpers that extend that fleet and read the
// results.

const exampleFile = "../deploy/example/fleet.yaml"

// The URLs of objects in the example fleet.
const (
	groups  = "/v2/projects/shop/groups/"
	group   = groups + "prod"
	catalog = group + "/services/catalog"
)

// exampleLabels are the labels of the example's apps. A write that replaces the group must keep them.
const exampleLabels = "apps: {catalog: {labels: {app: catalog}}, frontend: {labels: {app: frontend}}}"

// Cluster references, as used in placements.
const (
	shop1 = "shop-1"
	shop2 = "shop-2"
)

// Gateways for a cluster record.
const (
	eastWestGateway = "{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}"
	ingressGateway  = "{name: ingressgateway, role: ingress, addresses: [203.0.113.10]}"
	egressGateway   = "{name: istio-egressgateway, role: egress}"
)

func TestMain(m *testing.M) {
	if _, err := os.Stat(exampleFile); err != nil {
		fmt.Fprintln(os.Stderr, "the tests must run in their own folder:", err)
		os.Exit(2)
	}
	os.Exit(m.Run())
}

// startExample starts a node with the example fleet of the documentation.
func startExample(t *testing.T) *meshwright.Node {
	t.Helper()
	h := meshwright.Start(t)
	h.Run(t, "", "apply", "-f", exampleFile)
	return h
}

// putCluster replaces the cluster record of edge/shop-N, whose istiod connects to XDSAddr(N+1). spec holds the
// remaining fields of the record's spec.
func putCluster(t *testing.T, h *meshwright.Node, n int, spec string) {
	t.Helper()
	h.Put(t, fmt.Sprintf("/v2/clusters/shop-%d", n),
		fmt.Sprintf("{metadata: {name: shop-%d}, spec: {configSourceHosts: [127.0.0.%d], %s}}", n, n+1, spec))
}

// placeApps adds apps to the example's group. apps maps each app to its cluster references.
func placeApps(t *testing.T, h *meshwright.Node, apps map[string]string) {
	t.Helper()
	body := `
metadata: {name: prod}
spec:
  namespace: shop
  ` + exampleLabels + `
  placements:
    - {apps: [catalog], clusters: [` + shop1 + `]}
    - {apps: [frontend], clusters: [` + shop2 + `]}
`
	for app, clusters := range apps {
		body += fmt.Sprintf("    - {apps: [%s], clusters: [%s]}\n", app, clusters)
	}
	h.Put(t, group, body)
}

// serviceManifest returns a ServiceEntry that takes the place of a Kubernetes
// service.
func serviceManifest(name, protocol string, port int) string {
	return fmt.Sprintf(`
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: %[1]s, namespace: shop}
spec:
  hosts: [%[1]s.shop.svc.cluster.local]
  location: MESH_INTERNAL
  resolution: STATIC
  ports: [{number: %[3]d, name: port, protocol: %[2]s}]
  endpoints: [{address: 10.0.0.1, labels: {security.istio.io/tlsMode: istio}}]`, name, protocol, port)
}

// waitForBundle waits until istiod has exactly the configuration in the cluster's
// bundle.
func waitForBundle(t *testing.T, h *meshwright.Node, i *istiod.Istiod, cluster string) {
	t.Helper()
	wait.Until(t, "istiod to hold the bundle of "+cluster, func() error {
		want := map[string]configObject{}
		for _, o := range h.Bundle(t, cluster) {
			want[o.ID()] = configObject{o.Metadata.Labels, o.Metadata.Annotations, o.Spec}
		}
		if diff := cmp.Diff(want, readConfig(t, i), equateJSON); diff != "" {
			return fmt.Errorf("istiod's configuration (-bundle +istiod):\n%s", diff)
		}
		return nil
	})
}

// equateJSON treats the JSON encodings used by bundles and by istiod as equal. For an object that has only
// default values, a bundle spells out one of them, such as the mode DISABLE, while istiod's output has none.
// istiod also encodes 64-bit numbers as strings.
var equateJSON = cmp.Options{
	cmpopts.EquateEmpty(),
	cmp.FilterValues(func(a, b map[string]any) bool { return len(a)+len(b) == 1 }, cmp.Comparer(func(a, b map[string]any) bool {
		for _, value := range slices.AppendSeq(slices.Collect(maps.Values(a)), maps.Values(b)) {
			switch value.(type) {
			case map[string]any, []any:
				return false
			}
		}
		return true
	})),
	cmp.FilterValues(func(a, b any) bool {
		return fmt.Sprintf("%T %T", a, b) == "float64 string" || fmt.Sprintf("%T %T", a, b) == "string float64"
	},
		cmp.Comparer(func(a, b any) bool { return fmt.Sprint(a) == fmt.Sprint(b) })),
}

// configObject is an object without the fields that differ between istiod and a
// bundle.
type configObject struct {
	Labels, Annotations map[string]string
	Spec                map[string]any
}

// readConfig returns istiod's configuration by kind, namespace and name.
func readConfig(t *testing.T, i *istiod.Istiod) map[string]configObject {
	t.Helper()
	out := map[string]configObject{}
	for _, o := range i.Configz(t) {
		out[o.ID()] = configObject{o.Labels, o.Annotations, o.Spec}
	}
	return out
}

// checkShare checks that server answers the fraction want of many calls, and that other answers the rest.
func checkShare(client *grpcecho.Client, server, other string, want float64) error {
	const calls = 400
	got := client.Calls(calls)
	if share := float64(got[server]) / calls; got[server]+got[other] != calls || math.Abs(share-want) > 0.1 {
		return fmt.Errorf("answers of %d calls: %v, want a share of %.2f from %s", calls, got, want, server)
	}
	return nil
}
