//go:build manual

package traffic

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestSiteFigures measures what the TCP names of a fleet's sites cost a center's sidecar and istiod, for docs/reference/benchmarks.md.
// The sites are only records.
func TestSiteFigures(t *testing.T) {
	m := mesh.New(t)
	center := m.AddCluster(t, mesh.ClusterConfig{Name: "center", TrustDomain: "center.example"})
	labelAsCenter(t, m, center)
	frontend := center.Pod(t, mesh.PodConfig{App: "frontend"})
	m.Apply(t, `
{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: prod, project: "${NS}"}, spec: {apps: {rtu: {labels: {app: rtu}}},
  placements: [{apps: [rtu], selector: {tier: site}}, {apps: [frontend], clusters: [center]}]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: rtu, project: "${NS}", group: prod}, spec: {
  port: 2404, targetPort: 2404, protocol: TCP, centers: {tier: center}, perClusterNames: true, clients: [frontend]}}`)

	envoy, istiod, sites := envoyPID(t, frontend), center.IstiodPID(), 0
	for _, size := range []int{1, 120, 121, 1000, 2000, 2001} {
		var documents strings.Builder
		for ; sites < size; sites++ {
			fmt.Fprintf(&documents, `---
{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: sub-%d, labels: {tier: site}}, spec: {network: sub-%[1]d,
  trustDomain: sub-%[1]d.example, gateways: [{name: gw, role: eastwest, addresses: [198.18.%d.%d]}]}}
`, sites, sites/250, 1+sites%250)
		}
		envoyStart, istiodStart := cpuTime(t, envoy), cpuTime(t, istiod)
		m.Apply(t, documents.String())
		wait.Every(t, 2*time.Second, 4*time.Minute, "a listener for each site", func() error {
			r := frontend.Call("GET", "http://127.0.0.1:15000/listeners") // A busy Envoy doesn't answer.
			if n := strings.Count(r.Body, "::241."); r.Status != http.StatusOK || n != size {
				return fmt.Errorf("status %d, and %d listeners", r.Status, n)
			}
			return nil
		})
		t.Logf("%4d sites: the sidecar has %.0f MiB, and took %v for the step; istiod has %.0f MiB, and took %v", size,
			privateBytes(t, envoy)/(1<<20), cpuTime(t, envoy)-envoyStart, privateBytes(t, istiod)/(1<<20), cpuTime(t, istiod)-istiodStart)
	}
}
