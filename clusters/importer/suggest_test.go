package importer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// writtenByHand describes a service with a name for the whole mesh and one client, and a service
// outside the mesh, as somebody might have written them.
const writtenByHand = `
apiVersion: networking.istio.io/v1beta1
kind: ServiceEntry
metadata: {name: reviews-everywhere, namespace: shop}
spec:
  hosts: [reviews.shop.mesh.internal]
  addresses: [240.241.7.1]
  location: MESH_INTERNAL
  resolution: DNS
  exportTo: [.]
  ports: [{number: 9080, name: http, protocol: HTTP}]
  endpoints: [{address: reviews.shop.svc.cluster.local, labels: {security.istio.io/tlsMode: istio}}]
---
apiVersion: networking.istio.io/v1beta1
kind: DestinationRule
metadata: {name: reviews-everywhere, namespace: shop}
spec: {host: reviews.shop.mesh.internal, exportTo: [.], trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}
---
apiVersion: networking.istio.io/v1beta1
kind: DestinationRule
metadata: {name: reviews, namespace: shop}
spec: {host: reviews, trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}
---
apiVersion: security.istio.io/v1beta1
kind: PeerAuthentication
metadata: {name: reviews, namespace: shop}
spec: {selector: {matchLabels: {app: reviews}}, mtls: {mode: STRICT}}
---
apiVersion: security.istio.io/v1beta1
kind: AuthorizationPolicy
metadata: {name: reviews-readers, namespace: shop}
spec:
  selector: {matchLabels: {app: reviews}}
  rules:
    - from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]
      to: [{operation: {methods: [GET], paths: [/reviews/*]}}]
---
apiVersion: networking.istio.io/v1alpha3
kind: ServiceEntry
metadata: {name: pay, namespace: shop}
spec: {hosts: [api.example.com], location: MESH_EXTERNAL, resolution: DNS, exportTo: [.], ports: [{number: 80, name: web, protocol: HTTP}]}
---
apiVersion: networking.istio.io/v1
kind: Sidecar
metadata: {name: default, namespace: shop}
spec: {egress: [{hosts: [./*]}]}`

// TestPropose finds the intents that say the same as some objects, and none if an object differs or
// is missing.
func TestPropose(t *testing.T) {
	for name, c := range map[string]struct {
		old, replacement string
		want             []string // the kinds and names of the intents, and the objects that they stand for
	}{
		"all":                         {"", "", []string{"outbound-intents/api.example.com-80", "inbound-intents/reviews", "clients/web", "access-points/access-1", "6 objects"}},
		"another rule of the policy":  {"paths: [/reviews/*]", "notPaths: [/admin]", []string{"outbound-intents/api.example.com-80", "1 objects"}},
		"a dry run of the policy":     {"name: reviews-readers,", `name: reviews-readers, annotations: {istio.io/dry-run: "true"},`, []string{"outbound-intents/api.example.com-80", "1 objects"}},
		"another mode":                {"mode: STRICT", "mode: PERMISSIVE", []string{"outbound-intents/api.example.com-80", "1 objects"}},
		"a missing rule":              {"host: reviews,", "host: ratings,", []string{"outbound-intents/api.example.com-80", "1 objects"}},
		"an entry for all namespaces": {"resolution: DNS, exportTo: [.]", "resolution: DNS", []string{"inbound-intents/reviews", "clients/web", "access-points/access-1", "5 objects"}},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := testCluster()
			objects := parseObjects(t, strings.Replace(writtenByHand, c.old, c.replacement, 1))
			var got []string
			for _, p := range cluster.Suggest(NewPlan(objects, cluster)) {
				for _, d := range p.Intents[2:] {
					got = append(got, d.Path.Collection()[strings.LastIndex(d.Path.Collection(), "/")+1:]+"/"+d.Path.Name())
				}
				got = append(got, fmt.Sprintf("%d objects", len(p.Objects)))
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
