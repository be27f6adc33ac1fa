package main

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/google/go-cmp/cmp"
	rpcstatus "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/server"
)

func TestChartResistsStranger(t *testing.T) {
	attackXDS(t, renderChart(t, chart, hubValues+"replicas: 1").configuration(t))
}

func TestSystemdUnitResistsStranger(t *testing.T) {
	args, _ := readUnit(t, "meshwright", "server")
	config, err := configure(args, nil)
	if err != nil {
		t.Fatal(err)
	}
	attackXDS(t, config)
}

// startDeployed starts a node with a deployment's settings, except that the node runs alone, listens on
// loopback, and uses certificates from authority instead of the files that the settings name.
func startDeployed(t *testing.T, c node.Config, authority *accesstest.CA) *node.Node {
	t.Helper()
	c.BackupDir = t.TempDir()
	c.EncryptionKeyFile = accesstest.KeyringFile(t, accesstest.NewEncryptionKey())
	cert, key := authority.ServerFiles("shop-1.edge.example")
	for file, settings := range map[string][]*string{
		cert: {&c.RESTCert, &c.XDSCert, &c.RaftCert}, key: {&c.RESTKey, &c.XDSKey, &c.RaftKey}, authority.CAFile: {&c.RESTClientCA, &c.XDSClientCA, &c.RaftCA},
		"127.0.0.1:0": {&c.RESTAddr, &c.XDSAddr, &c.XDSTLSAddr, &c.RaftAddr}, "": {&c.Join, &c.AdvertiseAddr},
	} {
		for _, setting := range settings {
			if *setting != "" {
				*setting = file
			}
		}
	}
	c.DataDir, c.BootstrapExpect, c.LogOutput = t.TempDir(), 0, io.Discard
	n, err := node.Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Stop(); err != nil {
			t.Error(err)
		}
	})
	return n
}

// attackXDS opens as many streams as a cluster may have, without a credential, while a rollout waits for that cluster.
func attackXDS(t *testing.T, config node.Config) {
	t.Helper()
	authority := accesstest.NewCA(t)
	n := startDeployed(t, config, authority)
	admin := authority.ClientCertificate(&x509.Certificate{Subject: pkix.Name{CommonName: config.Admin}})
	cert, key := authority.WriteFiles(admin)
	url := "https://" + n.RESTAddr()
	run := func(stdin string, args ...string) string {
		t.Helper()
		return mustRun(t, stdin, cli.Environment{"MESHWRIGHT_SERVER": url, "MESHWRIGHT_CA_FILE": authority.CAFile, "MESHWRIGHT_CERT_FILE": cert, "MESHWRIGHT_KEY_FILE": key}, args...)
	}
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: authority.Pool, Certificates: []tls.Certificate{admin}}}}
	t.Cleanup(client.CloseIdleConnections)
	get := func(path string) process.Response { return process.MustSend(t, client, "GET", url+path, "") }
	protocols := func() (out []string) {
		var status response.ClusterStatus
		if err := json.Unmarshal([]byte(get("/v2/clusters/shop-1/status").Body), &status); err != nil {
			t.Fatal(err)
		}
		for _, c := range status.Connections {
			out = append(out, c.Protocol)
		}
		return out
	}
	wait.True(t, "the node is ready", func() bool { return get("/readyz").Status == http.StatusOK })
	fleet := testfile.Read(t, "../../deploy/example/fleet.yaml")
	run(fleet, "apply", "-f", "-")
	run(fleet+"  routes: [{name: canary, split: [{weight: 100, version: {labels: {version: v2}}}]}]\n",
		"apply", "-f", "-", "--rollout", testfile.Temp(t, "waves: [{clusters: [edge/shop-1]}]\nsoak: 1h"))

	const routes = "networking.istio.io/v1/VirtualService"
	conn := xdstest.Dial(t, n.XDSTLSAddr(), grpc.WithAuthority("shop-1.edge.example"), grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{RootCAs: authority.Pool})))
	var strangers []*xdstest.Istiod
	for range server.DefaultConfig().MaxStreamsPerCluster {
		stranger := xdstest.NewIstiod(t.Context(), t, conn)
		stranger.Ask(routes)
		strangers = append(strangers, stranger)
	}
	wait.ForText(t, wait.Limit, "meshwright_xds_waiting_streams 64\n", func() string { return get("/metrics").Body })
	if got := protocols(); got != nil {
		t.Errorf("the cluster has the connections %v", got)
	}
	wait.ForText(t, wait.Limit, "Progressing; waiting for shop-1", func() string { return run("", "rollout", "status", "2") })

	// Setting allowUnauthenticated in the cluster record is enough to admit unauthenticated clients, and their
	// rejections then take effect.
	run(strings.Replace(strings.Split(fleet, "\n---\n")[1], "\n  configSourceHosts:", "\n  allowUnauthenticated: true\n  configSourceHosts:", 1), "apply", "-f", "-")
	reject := func(stranger *xdstest.Istiod) {
		stranger.Send(&discovery.DiscoveryRequest{TypeUrl: routes, ResponseNonce: stranger.Next().Nonce, ErrorDetail: &rpcstatus.Status{Message: "no"}})
	}
	for _, stranger := range strangers {
		reject(stranger)
	}
	wait.True(t, "the rollout rolls back", func() bool {
		for _, stranger := range strangers {
			if len(stranger.Responses) > 0 { // the first response may predate the rollout
				reject(stranger)
			}
		}
		return strings.Contains(get("/v2/rollouts/2").Body, `"phase":"Roll`)
	})

	// The agent can still connect, and the unauthenticated streams are then closed.
	startProcess(t, t.TempDir(), nil, "agent", "--hub", n.XDSTLSAddr(), "--xds-addr", "127.0.0.1:0", "--http-addr", "127.0.0.1:0",
		"--join-token", run("", "cluster", "add", "--token-only", "edge/shop-1"))
	for _, stranger := range strangers {
		if got := stranger.End(); got != codes.Unauthenticated && got != codes.Unavailable { // a slow stream loses its connection
			t.Fatalf("a stranger's stream ends with %v", got)
		}
	}
	wait.True(t, "only the agent is connected", func() bool { return cmp.Equal(protocols(), []string{"agent"}) })
}
