//go:build manual

package ambient

import (
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/mesh"
)

// lightShopIntents takes the data plane of the apps that can do without a sidecar.
const lightShopIntents = `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: "${NS}"}
spec:
  dataPlane: sidecar
  apps:
    orders: {labels: {app: orders}}
    office: {labels: {app: office}}
    till: {labels: {app: till}}
    printer: {labels: {app: printer}}
    menu: {labels: {app: menu}}
    screen: {labels: {app: screen}}
    guest: {labels: {app: guest}, serviceAccount: "*"}
  placements:
  - {apps: [orders, office], clusters: [dc]}
  - {apps: [till, printer], clusters: [shop]}
  - {apps: [menu, screen, guest], clusters: [shop], dataPlane: %s}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders, project: "${NS}", group: prod}
spec: {port: 80, targetPort: 8080, protocol: HTTP, clients: [till]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: printer, project: "${NS}", group: prod}
spec: {port: 80, targetPort: 8080, protocol: HTTP, clients: [office, screen, {name: guest, namespaces: ["${NS}"]}]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: menu, project: "${NS}", group: prod}
spec: {port: 80, targetPort: 8080, protocol: HTTP, clients: [screen, till, {name: guest, namespaces: ["${NS}"]}]}
`

// A lightShop is a shop with a CA from the hub. It calls a data center, and is called from it.
type lightShop struct {
	t        *testing.T
	mesh     *mesh.Mesh
	dc, shop *mesh.Cluster
	pods     map[string]*mesh.Pod // by app
}

func startLightShop(t *testing.T, shopPlane, appPlane string) *lightShop {
	m := mesh.NewWithHubCA(t)
	s := &lightShop{t: t, mesh: m, pods: map[string]*mesh.Pod{}}
	s.dc = m.AddCluster(t, mesh.ClusterConfig{Name: "dc", TrustDomain: "dc.example", Fields: "meshCA: hub"})
	s.shop = m.AddCluster(t, mesh.ClusterConfig{Name: "shop", TrustDomain: "shop.example", Fields: "meshCA: hub, dataPlane: " + shopPlane})
	s.dc.Service(t, "orders", httpPort)
	s.shop.Service(t, "printer", httpPort)
	s.shop.Service(t, "menu", httpPort)
	m.Apply(t, fmt.Sprintf(lightShopIntents, appPlane))
	for _, app := range []string{"orders", "office"} {
		s.pods[app] = s.dc.Pod(t, mesh.PodConfig{App: app})
	}
	s.startShopPods(appPlane == "ambient")
	return s
}

func (s *lightShop) startShopPods(isLight bool) {
	for app, isAmbient := range map[string]bool{"till": false, "printer": false, "menu": isLight, "screen": isLight} {
		s.pods[app] = s.shop.Pod(s.t, mesh.PodConfig{App: app, IsAmbient: isAmbient})
	}
}

// probes returns a probe for each call, such as "till orders". A call that starts with "!" must be refused.
func (s *lightShop) probes(calls ...string) (all []probe) {
	for _, c := range calls {
		c, isRefused := strings.CutPrefix(c, "!")
		from, to, _ := strings.Cut(c, " ")
		url := mesh.Expand(s.t, "http://"+to+".${NS}.mesh.internal/")
		all = append(all, probe{from: s.pods[from].Host, method: "GET", url: url, isAllowed: !isRefused})
	}
	return all
}

// allCalls has calls between the clusters, and each pair of data planes within the shop.
var allCalls = []string{"till orders", "office printer", "screen menu", "screen printer", "till menu"}

// awaitCA waits until both agents have installed the latest CA, and both istiods have loaded it.
func (s *lightShop) awaitCA() {
	s.t.Helper()
	for _, c := range []*mesh.Cluster{s.dc, s.shop} {
		mesh.Await(s.t, "the CA of "+c.Name, func() (err error) {
			var d response.Diagnosis
			s.mesh.Hub.Get(s.t, "/v2/clusters/"+c.Name+"/diagnosis", &d)
			for _, f := range d.Findings {
				if regexp.MustCompile(`^(Facts|MeshCA|Twin|RootCA)$`).MatchString(f.Check) {
					err = errors.Join(err, errors.New(f.Message))
				}
			}
			return err
		})
	}
}

// secret returns a key of the shop's Secret cacerts.
func (s *lightShop) secret(key string) string {
	encoded := s.shop.Kubectl(s.t, "--namespace istio-system get secret cacerts -o 'jsonpath={.data."+strings.ReplaceAll(key, ".", `\.`)+"}'")
	value, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		s.t.Fatal(err)
	}
	return string(value)
}

func (s *lightShop) currentCA() *meshca.CA {
	ca, err := meshca.Parse(s.secret("cert-chain.pem"), s.secret("ca-key.pem"))
	if err != nil {
		s.t.Fatal(err)
	}
	return ca
}

// renewSidecars makes the sidecars renew their certificates, as they do within the 24 hours that a rotation waits. A sidecar does that
// whenever istiod pushes a root. ztunnel keeps its certificates.
func (s *lightShop) renewSidecars() {
	serials := func(app string) string {
		chains := regexp.MustCompile(`(?s)"cert_chain": \[.*?"serial_number": "(\w+)"`)
		var all []string
		for _, match := range chains.FindAllStringSubmatch(s.pods[app].Admin(s.t, "certs"), -1) {
			all = append(all, match[1])
		}
		slices.Sort(all)
		return fmt.Sprint(slices.Compact(all))
	}
	before := map[string]string{}
	for _, app := range []string{"orders", "office", "till", "printer"} {
		before[app] = serials(app)
	}

	root := meshca.EncodeCertificates(meshcatest.NewIssuingCA(s.t, time.Now()).Chain[1])
	patch := fmt.Sprintf(`{"data": {"extra-roots.pem": %q}}`, base64.StdEncoding.EncodeToString([]byte(root)))
	for _, c := range []*mesh.Cluster{s.dc, s.shop} {
		c.Kubectl(s.t, "--namespace istio-system patch secret cacerts --patch '"+patch+"'")
	}
	mesh.Await(s.t, "the sidecars' new certificates", func() error {
		for app, old := range before {
			if serials(app) == old {
				return fmt.Errorf("%s still has %s", app, old)
			}
		}
		return nil
	})
}

// TestGainAmbientMode adds ambient mode to a running shop with a CA from the hub, following docs/tasks/light-shop.md. No call may fail.
func TestGainAmbientMode(t *testing.T) {
	s := startLightShop(t, "sidecar", "sidecar")
	steadyProbes := s.probes("till orders", "office printer", "screen menu")
	awaitProbes(t, steadyProbes)
	remote, local := startSteadyCalls(t, steadyProbes[:2]), startSteadyCalls(t, steadyProbes[2:])
	replaceMenu := func(isAmbient bool) {
		old := s.pods["menu"]
		s.pods["menu"] = s.shop.Pod(t, mesh.PodConfig{App: "menu", IsAmbient: isAmbient})
		local.awaitRounds(t)
		old.SetReady(t, false)
		local.awaitRounds(t)
		old.Delete(t)
	}

	s.shop.Fields = "meshCA: hub, dataPlane: mixed"
	s.mesh.Apply(t, s.shop.Record())
	s.awaitCA()
	s.shop.ReinstallIstio(t)
	replaceMenu(false)
	s.mesh.Apply(t, fmt.Sprintf(lightShopIntents, "mixed"))
	waitForSync(t, s.mesh)

	s.pods["screen"] = ambientPod(t, s.shop, "screen")
	local.stop()
	local = startSteadyCalls(t, s.probes("screen menu"))
	replaceMenu(true)
	s.mesh.Apply(t, fmt.Sprintf(lightShopIntents, "ambient"))
	waitForSync(t, s.mesh)
	local.awaitRounds(t)
	remote.awaitRounds(t)
}

// TestLightShop starts a shop that mixes both modes. No call may fail while its CA is renewed and the root is rotated. The shop is then
// stolen, and recovered.
func TestLightShop(t *testing.T) {
	s := startLightShop(t, "mixed", "ambient")
	hub := s.mesh.Hub
	awaitProbes(t, s.probes(allCalls...))
	hub.Run(t, "", "wait", "project", mesh.Namespace(t), "--for=healthy", "--timeout=2m")
	steady := startSteadyCalls(t, s.probes(allCalls...))
	step := func(name string, change func()) {
		t.Log(name)
		before := s.secret("ca-cert.pem")
		change()
		mesh.Await(t, "a new CA", func() error {
			if s.secret("ca-cert.pem") == before {
				return errors.New("it has not changed")
			}
			return nil
		})
		s.awaitCA()
		steady.awaitRounds(t)

		// ztunnel keeps its certificates, so a pod with a new identity shows that old and new certificates work together.
		guest := fmt.Sprint("guest-", len(s.pods))
		s.pods[guest] = s.shop.Pod(t, mesh.PodConfig{App: "guest", ServiceAccount: guest, IsAmbient: true})
		awaitProbes(t, s.probes(guest+" menu", guest+" printer"))
		s.pods[guest].Delete(t)
	}
	step("renewing the CA", func() { s.shop.Kubectl(t, "--namespace istio-system annotate secret cacerts meshwright.io/renew-at-") })
	step("adding a root", func() { hub.Run(t, "", "admin", "ca", "rotate", "--root", t.TempDir()+"/root.pem") })
	step("activating the root", func() { hub.Run(t, "", "admin", "ca", "activate") })
	s.renewSidecars()
	step("removing the old root", func() { hub.Run(t, "", "admin", "ca", "finish", "--pods-restarted") })
	steady.stop()

	t.Log("quarantining the shop")
	stolen := s.currentCA()
	hub.Run(t, "", "cluster", "quarantine", "shop")
	awaitProbes(t, s.probes("!till orders", "!office printer", "screen menu"))

	t.Log("giving it a new trust domain")
	hub.Run(t, "", "cluster", "release", "shop", "--new-trust-domain")
	for _, app := range []string{"till", "printer", "menu", "screen"} {
		s.pods[app].Delete(t)
	}
	s.shop.RenewJoinToken(t)
	s.shop.RestartAgent(t)
	s.shop.ReinstallIstio(t)
	mesh.Await(t, "the old twin to be gone", func() error {
		twins := meshca.Certificates(s.secret("twins.pem"))
		if len(twins) != 1 || meshca.IsTwinOf(twins[0], stolen.Chain[0]) {
			return fmt.Errorf("the Secret has %d twins", len(twins))
		}
		return nil
	})
	s.awaitCA()
	s.startShopPods(true)
	awaitProbes(t, s.probes(allCalls...))

	// Within the shop, its own key can claim even the data center's identity. The stolen key no longer can.
	office := mesh.Expand(t, "URI:spiffe://dc.example/ns/${NS}/sa/office")
	thief := s.shop.Pod(t, mesh.PodConfig{App: "thief", NoSidecar: true})
	for ca, want := range map[*meshca.CA]int{s.currentCA(): http.StatusOK, stolen: mesh.NoAnswer} {
		certificate := meshcatest.Issue(t, ca, office)
		client := thief.Client()
		client.Transport.(*http.Transport).TLSClientConfig = &tls.Config{
			GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &certificate, nil },
			NextProtos:           []string{"istio-http/1.1", "istio", "http/1.1"},
			InsecureSkipVerify:   true, // The pod's certificate has no host name.
		}
		if got := mesh.Call(client, "GET", "https://"+s.pods["printer"].IP+":8080/"); got.Status != want {
			t.Errorf("with the CA for %s: got %v, want %d", ca.Chain[0].PermittedURIDomains, got, want)
		}
	}
}

// BenchmarkShopMemory measures the private memory of the proxies in a shop with 20 pods, each of which calls the next.
func BenchmarkShopMemory(b *testing.B) {
	const pods = 20
	for _, sidecars := range []int{pods, 5} {
		b.Run(fmt.Sprint(sidecars, "_sidecars"), func(b *testing.B) {
			name := func(i int) string { return fmt.Sprint("app-", i%pods) }
			plane := "mixed"
			if sidecars == pods {
				plane = "sidecar"
			}
			m := mesh.NewWithHubCA(b)
			shop := m.AddCluster(b, mesh.ClusterConfig{Name: "shop", TrustDomain: "shop.example", Fields: "meshCA: hub, dataPlane: " + plane})
			var apps, placements []string
			var services string
			for i := range pods {
				plane := "ambient"
				if i < sidecars {
					plane = "sidecar"
				}
				placements = append(placements, fmt.Sprintf("{apps: [%s], clusters: [shop], dataPlane: %s}", name(i), plane))
				apps = append(apps, name(i))
				services += serviceDoc(name(i+1), "clients: ["+name(i)+"]")
				shop.Service(b, name(i), httpPort)
			}
			m.Apply(b, document("Group", "prod", appsField(apps...)+", placements: ["+strings.Join(placements, ", ")+"]")+services)

			var all []*mesh.Pod
			for i := range pods {
				all = append(all, shop.Pod(b, mesh.PodConfig{App: name(i), IsAmbient: i >= sidecars}))
			}
			for range 100 {
				for i, pod := range all {
					pod.Expect(b, http.StatusOK, "GET", mesh.Expand(b, "http://"+name(i+1)+".${NS}.mesh.internal/"))
				}
			}

			var ofSidecars, ofZtunnel float64
			for _, pod := range all[:sidecars] {
				ofSidecars += privateMiB(b, pod.AgentPID())
			}
			if sidecars < pods {
				ofZtunnel = privateMiB(b, shop.ZtunnelPID())
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(ofSidecars, "sidecars-MiB")
			b.ReportMetric(ofZtunnel, "ztunnel-MiB")
		})
	}
}

// privateMiB returns the resident memory of a process and its children, without their memory-mapped binaries.
func privateMiB(b *testing.B, pid int) float64 {
	status := testfile.Read(b, fmt.Sprintf("/proc/%d/status", pid))
	kib, err := strconv.ParseFloat(regexp.MustCompile(`RssAnon:\s*(\d+)`).FindStringSubmatch(status)[1], 64)
	if err != nil {
		b.Fatal(err)
	}
	total := kib / 1024
	threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	if err != nil {
		b.Fatal(err)
	}
	for _, thread := range threads {
		for child := range strings.FieldsSeq(testfile.Read(b, fmt.Sprintf("/proc/%d/task/%s/children", pid, thread.Name()))) {
			childPID, _ := strconv.Atoi(child) // The kernel writes only numbers.
			total += privateMiB(b, childPID)
		}
	}
	return total
}
