package traffic

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/meshwright"
)

// drillCall goes to a TCP port, so that the proxies make a TLS handshake for every call.
const drillCall = "GET http://catalog.${NS}.mesh.internal:5432"

// drillIntents takes the catalog's clients.
const drillIntents = `
apiVersion: meshwright.io/v1
kind: Group
metadata: { name: prod, project: "${NS}" }
spec:
  apps: { catalog: { labels: { app: catalog } }, frontend: { labels: { app: frontend } }, batch: { labels: { app: batch } } }
  placements: [{ apps: [catalog, frontend, batch], clusters: [offline, slow] }]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: { name: catalog, project: "${NS}", group: prod }
spec: { port: 5432, targetPort: 9090, protocol: TCP, clients: [%s] }
`

// TestRotationDrill rotates each CA and key by the documentation, while one shop is offline and another shop's clock is
// 30 days slow. No call within a shop may fail, no agent receives a second join token, and each step that has to wait
// must name the shops.
func TestRotationDrill(t *testing.T) {
	d := startDrill(t)
	d.mesh.Apply(t, fmt.Sprintf(drillIntents, "{name: frontend}, {name: batch}"))
	var steady, batch []callCase
	for _, c := range []*mesh.Cluster{d.offline, d.slow} {
		c.Service(t, "catalog", servicePort("tcp", 5432, 9090))
		c.Pod(t, mesh.PodConfig{App: "catalog"})
		steady = append(steady, callCase{c.Pod(t, mesh.PodConfig{App: "frontend"}), drillCall, http.StatusOK})
		batch = append(batch, callCase{c.Pod(t, mesh.PodConfig{App: "batch"}), drillCall, http.StatusOK})
	}
	expectCases(t, slices.Concat(steady, batch))
	d.expectHealth(d.offline, response.StateHealthy, "")
	workingCA := d.readCA(d.slow)

	load := startSteadyLoad(t, steady)
	step := func(name string, change func()) {
		t.Log(name)
		load.step.Store(name)
		change()
	}
	d.offline.CutLink(t)
	step("moving the hub to the present", d.moveHubToPresent)
	step("replacing the hub's CAs", d.replaceHubCAs)
	step("renewing the hub's certificates", d.renewCertificates)
	step("rotating the store's key", d.rotateStoreKey)
	step("rotating the agents' CA", func() {
		d.follow("agent-ca rotate")
		d.expectRefusal("meshwright admin agent-ca finish",
			"on offline: the agent has not switched to the new agent CA, and would need a new join token: try again later, or use --leave-behind offline")
	})
	step("replacing the issuing CA", func() { d.follow("ca rotate --root root.pem") })
	step("rotating the root", d.rotateRoot)
	step("revoking a client", func() {
		d.mesh.Apply(t, fmt.Sprintf(drillIntents, "{name: frontend}"))
		batch[1].want = mesh.NoAnswer
		expectCases(t, batch)
	})
	step("reconnecting the offline shop", func() {
		d.offline.RestoreLink(t)
		batch[0].want = mesh.NoAnswer
		expectCases(t, batch)
		d.awaitNewRoot(d.offline)
		d.expectHealth(d.offline, response.StateHealthy, "")
		d.callFromNewPod(d.offline)
	})
	step("removing the agents' old CA", func() {
		d.shell.Exec(t, "meshwright admin agent-ca finish")
		d.restart(d.nodes...) // The agents must authenticate again.
		d.mesh.Apply(t, fmt.Sprintf(drillIntents, "{name: frontend}, {name: batch}"))
		batch[0].want, batch[1].want = http.StatusOK, http.StatusOK
		expectCases(t, batch)
	})
	step("restarting the slow shop's istiod", func() {
		if d.readCA(d.slow) != workingCA {
			t.Error("the slow shop's agent has replaced the working CA")
		}
		d.slow.RestartIstiod(t)
		d.slow.WaitForIstiod(t)
		d.callFromNewPod(d.slow)
		d.expectHealth(d.slow, response.StateDegraded, "Clock")
	})
}

// drill is a hub of three nodes, its admin's shell, and two shops.
type drill struct {
	t             *testing.T
	mesh          *mesh.Mesh
	nodes         []meshwright.SecureNode
	offline, slow *mesh.Cluster
	shell         *doctest.Session
	blocks        []*doctest.Block
}

// startDrill sets up the fleet 35 days ago, so that the first CAs are valid even by the slow clock.
func startDrill(t *testing.T) *drill {
	const day = 24 * time.Hour
	d, home := &drill{t: t}, t.TempDir()
	d.mesh, d.nodes = mesh.NewSecure(t, home+"/hub")
	d.blocks = doctest.Blocks(t, "docs/tasks/hub-ca.md")
	for _, page := range []string{"docs/tasks/deployment.md", "docs/tasks/mesh-ca.md", "docs/reference/security.md"} {
		d.blocks = append(d.blocks, doctest.ReadPage(t, page).Blocks...) // The drill also runs the blocks of other tests.
	}
	d.shell = doctest.NewSession(t, doctest.Config{Dir: home, Env: []string{
		"HOME=" + home, "KUBECONFIG=" + home + "/kubeconfig", "PATH=" + filepath.Dir(meshwright.Binary(t)) + ":" + os.Getenv("PATH"),
	}})
	d.shell.Replace("meshwright.example", d.nodes[0].IP+","+d.nodes[1].IP+","+d.nodes[2].IP)

	past := meshwright.ShiftClock(t, meshwright.Binary(t), t.TempDir(), -35*day)
	d.shell.Exec(t, past+" admin init ~/hub --files-only --host meshwright.example")
	d.copyFiles()
	d.launchHub(past)
	d.shell.Exec(t, past+" admin ca init --root root.pem")
	d.slow = d.mesh.AddCluster(t, mesh.ClusterConfig{Name: "slow", TrustDomain: "slow.example", Fields: "meshCA: hub", ClockOffset: -30 * day})
	d.offline = d.mesh.AddCluster(t, mesh.ClusterConfig{Name: "offline", TrustDomain: "offline.example", Fields: "meshCA: hub"})

	// The nodes read files, but the commands that maintain the hub's Secrets need an API server.
	d.shell.Save(t, "kubeconfig", d.mesh.Kubeconfig())
	d.shell.Exec(t, "kubectl config use-context slow && meshwright admin init ~/hub --host meshwright.example --kube-context slow")
	d.shell.Replace("--kube-context shop-1", "--kube-context slow")
	return d
}

// moveHubToPresent makes the monthly renewal of the shops' CAs due.
func (d *drill) moveHubToPresent() {
	for _, node := range d.nodes {
		node.Kill()
	}
	d.launchHub(meshwright.Binary(d.t))
	d.offline.RestartAgent(d.t) // A running agent would notice the jump of the hub's clock only after ten minutes.
	d.slow.RestartAgent(d.t)
	d.expectHealth(d.slow, response.StateDegraded, "Clock")
}

func (d *drill) replaceHubCAs() {
	d.shell.Exec(d.t, "cp -r hub old-hub")
	for _, step := range []string{"admin init ~/new-hub", "{server,members,admin}", "rm -r ~/new-hub"} {
		d.follow(step)
		d.follow("delete secret members")
		d.reloadCertificates()
		d.restart(d.nodes[2]) // Members check certificates only when they connect.
		d.shell.Exec(d.t, "meshwright admin members")
	}
	d.shell.Exec(d.t, "cmp {old-hub,hub}/keys && ! openssl verify -CAfile hub/members-ca.crt old-hub/members.crt")
	d.expectRefusal("meshwright admin members --cert-file old-hub/admin.crt --key-file old-hub/admin.key", "tls: unknown certificate authority")
}

func (d *drill) renewCertificates() {
	d.follow("admin renew ~/hub")
	d.reloadCertificates()
}

// rotateStoreKey follows "Encryption at rest", which has no commands for these steps.
func (d *drill) rotateStoreKey() {
	for _, edit := range []string{`sed -i "1i $(openssl rand -base64 32)" hub/keys`, "sed -i 2d hub/keys"} {
		d.shell.Exec(d.t, edit)
		d.copyFiles()
		d.restart(d.nodes...)
	}
}

func (d *drill) rotateRoot() {
	const (
		offline = "offline (the agent has not installed the latest CA)"
		slow    = "slow (the latest CA is not valid by the cluster's clock)"
		refusal = "the root rotation is waiting for %s: try again later, or use --leave-behind to accept that calls to and from these clusters fail until they catch up"
	)
	d.follow("ca rotate --root new-root.pem")
	for _, step := range []string{"admin ca activate", "admin ca finish"} {
		command := d.block(step).Commands[0].Text
		d.expectRefusal(command, fmt.Sprintf(refusal, offline+" and "+slow))
		d.expectRefusal(command+" --leave-behind offline", fmt.Sprintf(refusal, slow))
		d.shell.Exec(d.t, command+" --leave-behind offline,slow")
	}
	d.shell.Exec(d.t, "diff <(meshwright admin ca roots) <(openssl x509 -in new-root.pem)")
}

// block returns the first block of the documentation that contains text.
func (d *drill) block(text string) *doctest.Block {
	d.t.Helper()
	i := slices.IndexFunc(d.blocks, func(b *doctest.Block) bool { return strings.Contains(b.Content(), text) })
	if i < 0 {
		d.t.Fatalf("no block of the documentation contains %q", text)
	}
	return d.blocks[i]
}

func (d *drill) follow(text string) {
	d.t.Helper()
	d.shell.Run(d.t, d.block(text).Commands...)
}

// expectRefusal waits until command fails with the message want. The command must never succeed.
func (d *drill) expectRefusal(command, want string) {
	d.t.Helper()
	awaitRarely(d.t, command+" to be refused", func() error {
		output, code := d.shell.Try(d.t, command)
		if code == 0 {
			d.t.Fatalf("%s has succeeded:\n%s", command, output)
		}
		if !strings.Contains(output, ": "+want+"\n") {
			return fmt.Errorf("it prints %q, want the error %q", output, want)
		}
		return nil
	})
}

func (d *drill) launchHub(program string) {
	for _, node := range d.nodes {
		node.Program = program
		node.Launch(d.t)
	}
	for _, node := range d.nodes {
		node.WaitReady(d.t)
	}
}

// restart restarts nodes one at a time.
func (d *drill) restart(nodes ...meshwright.SecureNode) {
	for _, node := range nodes {
		node.Stop(d.t)
		node.Launch(d.t)
		node.WaitReady(d.t)
	}
}

// copyFiles copies the admin's files to the nodes, except for the keys of the CAs and of the admin.
func (d *drill) copyFiles() {
	for _, node := range d.nodes {
		d.shell.Exec(d.t, "cp hub/{keys,*ca.crt,server.*,members.*} "+node.KeyDir)
	}
}

// reloadCertificates copies the files, and waits until the running nodes use them.
func (d *drill) reloadCertificates() {
	d.copyFiles()
	for _, node := range d.nodes {
		d.awaitCertificate(node.IP+":9018", node.KeyDir+"/server.crt", node.KeyDir+"/ca.crt")
		d.awaitCertificate(node.RaftAddr(), node.KeyDir+"/members.crt", node.KeyDir+"/members-ca.crt")
	}
}

// awaitCertificate waits until a listener presents the certificate in certFile, and accepts as many CAs as caFile contains.
func (d *drill) awaitCertificate(addr, certFile, caFile string) {
	want, wantCAs := meshca.Certificates(testfile.Read(d.t, certFile))[0], len(meshca.Certificates(testfile.Read(d.t, caFile)))
	mesh.Await(d.t, addr+" to reload its files", func() error {
		var gotCAs int
		conn, err := tls.Dial("tcp", addr, &tls.Config{
			InsecureSkipVerify: true, // The whole certificate is compared below.
			GetClientCertificate: func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
				gotCAs = len(request.AcceptableCAs)
				return &tls.Certificate{}, nil
			},
		})
		if err != nil {
			return err
		}
		defer conn.Close()
		if got := conn.ConnectionState().PeerCertificates[0]; !got.Equal(want) || gotCAs != wantCAs {
			return fmt.Errorf("it has the certificate %x and %d CAs, want %x and %d", got.SerialNumber, gotCAs, want.SerialNumber, wantCAs)
		}
		return nil
	})
}

// readCA returns the certificate chain in a shop's Secret cacerts.
func (d *drill) readCA(c *mesh.Cluster) string {
	return c.Kubectl(d.t, `get secret cacerts --namespace istio-system -o jsonpath='{.data.cert-chain\.pem}' | base64 -d`)
}

// awaitNewRoot waits until the istiod of a shop signs with a CA below the new root.
func (d *drill) awaitNewRoot(c *mesh.Cluster) {
	want := meshca.Root(d.shell.Exec(d.t, "meshwright admin ca roots"))
	awaitRarely(d.t, "a CA below the new root", func() error {
		if got := meshca.Root(d.readCA(c)); !got.Equal(want) {
			return fmt.Errorf("its root is %s, want %s", meshca.Fingerprint(got), meshca.Fingerprint(want))
		}
		// A pending renewal is only a warning, so the shop's health would not show it.
		if findings, _ := d.shell.Try(d.t, "meshwright doctor "+c.Name); strings.Contains(findings, "MeshCA") {
			return fmt.Errorf("the findings are:\n%s", findings)
		}
		return nil
	})
}

// callFromNewPod checks that the running catalog accepts the certificates that istiod issues now.
func (d *drill) callFromNewPod(c *mesh.Cluster) {
	d.t.Helper()
	expectCases(d.t, []callCase{{c.Pod(d.t, mesh.PodConfig{App: "frontend"}), drillCall, http.StatusOK}})
}

func (d *drill) expectHealth(c *mesh.Cluster, state response.State, reason string) {
	d.t.Helper()
	awaitRarely(d.t, fmt.Sprintf("the %s shop to be %s %s", c.Name, state, reason), func() error {
		var got response.ClusterStatus
		d.mesh.Hub.Get(d.t, "/v2/clusters/"+c.Name+"/status", &got)
		isExpected := got.Health.State == state && got.Health.Reason == reason
		if got.Sync.State != response.StateInSync || !isExpected {
			return fmt.Errorf("sync is %+v, and health is %+v", got.Sync, got.Health)
		}
		return nil
	})
}
