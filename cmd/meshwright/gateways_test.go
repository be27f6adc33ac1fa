package main

import (
	"crypto/tls"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// reportGateway joins an agent, and uses its certificate to report the address of the cluster's east-west gateway.
func (h *testHub) reportGateway(cluster, address string) {
	h.t.Helper()
	check := func(err error) {
		if err != nil {
			h.t.Fatal(err)
		}
	}
	dir := h.t.TempDir()
	agent := h.startAgent(dir, nil, "--join-token", h.newToken(cluster), "--data-dir", dir)
	agent.waitUntilConnected("edge/" + cluster)
	agent.stop()

	identity := []byte(testfile.Read(h.t, filepath.Join(dir, "identity.pem")))
	pair, err := tls.X509KeyPair(identity, identity)
	check(err)
	conn, err := grpc.NewClient(h.addr, grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{Certificates: []tls.Certificate{pair}, InsecureSkipVerify: true})))
	check(err)
	defer conn.Close()
	facts, err := intent.CBOREncoding.Marshal(intent.ClusterFacts{Kubernetes: &intent.KubernetesFacts{Workloads: []intent.WorkloadFacts{{
		Workload: intent.Workload{Namespace: "istio-system", Service: "eastwestgateway", IsGateway: true},
		Service:  &intent.ServiceFacts{Addresses: []string{address}},
	}}}})
	check(err)
	_, err = agentpb.NewReportsClient(conn).Report(h.t.Context(), &agentpb.ReportRequest{Cluster: "edge/" + cluster, Facts: facts, FactsDigest: agentpb.Digest(facts)})
	check(err)
}

// TestGateways applies the addresses that offline clusters have reported, and checks that nothing else changes.
func TestGateways(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	h.mustRun(`
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-3, description: a new shop, labels: {tier: shop}, annotations: {owner: ann}}
spec:
  network: shop-3
  region: eu-north
  trustDomain: shop-3.example
  planned: true
  reportFailedCalls: true
  istio: {version: "1.31", revision: canary}
  gateways:
  - {name: ingressgateway, role: ingress, addresses: [203.0.113.4]}
  - {name: eastwestgateway, role: eastwest, selector: {app: gateway}, ports: {tls: 16443}}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-4}
spec: {gateways: [{name: eastwestgateway, role: eastwest}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-5}
spec: {gateways: [{name: eastwestgateway, role: eastwest}]}
`, "apply", "-f", "-")
	records := func() string { return h.mustRun("", "get", "clusters", "-o", "yaml") }
	before := records()
	reported := map[string]string{"shop-1": "192.0.2.10", "shop-2": "10.0.0.2", "shop-3": "203.0.113.3", "shop-4": "192.0.2.10", "shop-5": "127.0.0.1"}
	for cluster, address := range reported {
		h.reportGateway(cluster, address)
	}
	for cluster := range reported {
		waitForLine(t, func() string { return h.mustRun("", "cluster", "gateways", cluster, "-o", "json") }, `"reported"`)
	}
	check := func(what string, want, got any) {
		t.Helper()
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", what, diff)
		}
	}
	check("the table", `CLUSTER   GATEWAY           RECORDED        REPORTED      STATE
shop-3    eastwestgateway   -               203.0.113.3   New
shop-2    eastwestgateway   198.51.100.10   10.0.0.2      Differs
shop-4    eastwestgateway   -               192.0.2.10    Conflict with shop-1
shop-5    eastwestgateway   -               127.0.0.1     Invalid: 127.0.0.1 is not reachable from other clusters

1 New: the record has no address; --documents fills it in
1 Differs: the record has another address; to overwrite it, name the cluster and add --documents --replace
1 Conflict: another cluster claims the address too; find out which one has it, and edit that record
1 Invalid: the reported address can't be used; check the gateway's Service
1 NotReported: no agent with access to Kubernetes has reported on the gateway
1 Matches: the record has the reported address
`, h.mustRun("", "cluster", "gateways"))

	documents := h.run("", "cluster", "gateways", "--documents")
	check("the warnings", `warning: skipped shop-2: the record has another address; to overwrite it, name the cluster and add --documents --replace
warning: skipped shop-4: another cluster claims the address too; find out which one has it, and edit that record
warning: skipped shop-5: the reported address can't be used; check the gateway's Service
`, documents.Stderr)
	check("the number of documents", 1, strings.Count(documents.Stdout, "kind: Cluster"))
	check("the records after the reports", before, records())

	h.mustRun(documents.Stdout, "apply", "-f", "-")
	const ports = "    ports: {tls: 16443}\n"
	want := strings.Replace(before, ports, "    addresses: [203.0.113.3]\n"+ports, 1)
	check("the records", want, records())
	check("a second run", result{Stderr: "No cluster record changes.\n"}, h.run("", "cluster", "gateways", "shop-3", "--documents"))

	checkFailure(t, h.run("", "cluster", "gateways", "--documents", "--replace"), cli.ExitUsage, "--replace requires the names of the clusters")
	h.mustRun(h.mustRun("", "cluster", "gateways", "shop-2", "--documents", "--replace"), "apply", "-f", "-")
	check("the records after --replace", strings.Replace(want, "198.51.100.10", "10.0.0.2", 1), records())
	h.mustFail("no gateway found for cluster shop-9", "cluster", "gateways", "shop-9")
}
