package pods

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// randomIDs are the values with which a chart's pods run as they do on OpenShift.
const randomIDs = "podSecurityContext: {runAsUser: 1000680000, runAsGroup: 0, fsGroup: 1000680000}"

// TestIPFamiliesInPods follows the tutorial, with its defaults, on clusters that are unlike those of TestPods. shop-1 has both IP
// families, the CNI plugin and the Pod Security Standard restricted. shop-2 has only IPv6. The hub and the agents have random IDs.
func TestIPFamiliesInPods(t *testing.T) {
	skipIfShort(t)
	f := &fleet{dir: t.TempDir()}
	for _, name := range []string{"bin", "deploy"} {
		if err := os.Symlink(repository.Path(t, name), filepath.Join(f.dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	blocks := slices.Concat(doctest.ReadPage(t, "docs/tutorial/fleet.md").Blocks, doctest.ReadPage(t, "docs/tasks/deployment.md").Blocks, doctest.Blocks(t, "docs/tasks/platforms.md"))
	f.shop1 = newCluster(t, "shop-1", f.dir, blocks, IPv4, IPv6)
	f.shop2 = newCluster(t, "shop-2", f.dir, blocks, IPv6)
	f.hub = &hub{cluster: f.shop1}
	f.shop1.AddAddress(t, "2001:db8::10")
	for _, s := range f.clusters() {
		s.shell.Replace(nodeAddress, "[2001:db8::10]")
		s.shell.Exec(t, "export VALUES=values")
	}
	f.provideImage(t)

	h := f.hub
	h.shell.Exec(t, h.block(t, "--host $NODE").Commands[0].Text)
	h.shell.Exec(t, "echo '"+randomIDs+"' >>hub/values.yaml")
	h.follow(t, "--install meshwright")
	h.await(t, "meshwright auth whoami", "Name: +admin")

	h.shell.Save(t, "values/agent.yaml", randomIDs)
	h.follow(t, "ca init --root")
	h.Run(t, `kubectl create namespace istio-system
		kubectl label namespace istio-system pod-security.kubernetes.io/enforce=privileged`)
	h.shell.Exec(t, `ISTIO_OPTIONS="$ISTIO_OPTIONS --set global.proxy.seccompProfile.type=RuntimeDefault"`)
	h.shell.Exec(t, "export ISTIO_CNI=true")
	f.follow(t, "KUBE_CONTEXT=shop-1")
	h.shell.Retry(t, h.block(t, "...2 Healthy").Commands...)

	h.Run(t, `kubectl create namespace meshwright-sample
		kubectl label namespace meshwright-sample pod-security.kubernetes.io/enforce=restricted`)
	f.deploySample(t)
	h.await(t, "meshwright get cluster shop-2 -o json | tr -d ' \\n'", `"ipFamilies":\["IPv6"\]`)
	h.await(t, "kubectl get pods -A -l app.kubernetes.io/name -o jsonpath='{..spec.securityContext.runAsUser}'", "1000680000 1000680000")

	h.Run(t, "kubectl run stranger --image curlimages/curl:8.11.1 --command -- sleep infinity")
	h.Await(t, "kubectl wait pod/stranger --for=condition=Ready")
	t.Run("Stranger", f.refuseStranger)
	t.Run("NoUplink", f.callWithoutUplink)
	t.Run("WrongFamily", f.recordWrongFamily)
	t.Run("CaptureOff", f.turnOffCapture)
	t.Run("LinkLocal", f.blockLinkLocalCalls) // the sidecar now captures only IPv4, as in an IPv4 cluster
}

const (
	inSample   = "kubectl -n meshwright-sample "
	asStranger = "kubectl exec stranger -- curl -sSg --max-time 5 "
	asFrontend = inSample + "exec deployment/frontend -- curl -sSf --max-time 20 "

	whyStranger = "meshwright why '*' catalog GET /items --cluster shop-1 -o json"
)

// catalogURLs returns a URL for each address of the catalog's pod.
func (f *fleet) catalogURLs(t *testing.T) (ipv4, ipv6 string) {
	t.Helper()
	addresses := strings.Fields(f.shop1.await(t, inSample+"get pods -l app=catalog -o jsonpath='{..podIPs[*].ip}'", `^\S+ \S+\s*$`))
	return "http://" + addresses[0] + ":8080/items", "http://[" + addresses[1] + "]:8080/items"
}

func (f *fleet) refuseStranger(t *testing.T) {
	ipv4, ipv6 := f.catalogURLs(t)
	for _, url := range []string{ipv4, ipv6, f.linkLocalURL(t)} {
		f.shop1.expectFailure(t, asStranger+url, "reset by peer|Empty reply")
	}
	f.shop1.await(t, whyStranger+" || true", `(?m)^  "verdict": "refused"`)
}

func (f *fleet) linkLocalURL(t *testing.T) string {
	table := f.shop1.Run(t, inSample+"exec deployment/catalog -- busybox ip -6 address show dev eth0")
	return "http://[" + regexp.MustCompile(`fe80:[\w:]+`).FindString(table) + "%25eth0]:8080/items"
}

func (f *fleet) blockLinkLocalCalls(t *testing.T) {
	s := f.shop1
	call := asStranger + f.linkLocalURL(t)
	s.await(t, call, "apples")

	s.follow(t, "fe80::/10")
	s.expectFailure(t, call, "[Tt]ime")
	s.await(t, asFrontend+"http://catalog:8080/items", "apples")
}

// callWithoutUplink calls an outside host with both kinds of address, of which only the IPv4 address can be reached.
func (f *fleet) callWithoutUplink(t *testing.T) {
	const url = "http://payments.example:8000"
	s := f.shop1
	runOnRouter(t, "ip address add 198.51.100.80 dev lo")
	AddHost(t, "payments.example", "198.51.100.80")
	AddHost(t, "payments.example", "fd00:80::80") // resolvers prefer an address that is of the same kind as the pod's
	listener, err := net.Listen("tcp", "198.51.100.80:8000")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "paid") }))

	s.shell.Exec(t, "sed 's/clusters: .shop-2/&, shop-1/' deploy/example/sample.yaml | meshwright apply -f -")
	s.shell.Exec(t, "kubectl apply -f deploy/example/app/frontend.yaml")
	s.awaitRollouts(t, "meshwright-sample")
	s.await(t, asStranger+url, "paid")
	s.await(t, asFrontend+url+" 2>&1 || true", "reset by peer|Empty reply")

	for _, protocol := range []string{"HTTP", "TCP, resolution: STATIC, endpoints: [198.51.100.80]"} {
		s.shell.Save(t, "payments.yaml", `{apiVersion: meshwright.io/v1, kind: ExternalService, metadata: {name: payments, group: sample},
			spec: {app: frontend, host: payments.example, port: 8000, protocol: `+protocol+`}}`)
		s.shell.Exec(t, "meshwright apply -f payments.yaml")
		s.await(t, "(for i in {1..10}; do "+asFrontend+url+" || exit; done)", "(paid){10}")
		s.shell.Exec(t, "meshwright delete -f payments.yaml")
		s.await(t, asFrontend+url+" 2>&1 || true", "reset by peer|Empty reply")
	}
}

func (f *fleet) recordWrongFamily(t *testing.T) {
	const write = `echo '{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: shop-2}, spec: {%s}}' | meshwright apply --confirm -f -`
	f.hub.shell.Exec(t, fmt.Sprintf(write, "ipFamilies: [IPv4]"))
	f.hub.await(t, "meshwright doctor shop-2 || true", "(?s)Error +IPFamily.*ipFamilies: .IPv6.")
	f.hub.shell.Exec(t, fmt.Sprintf(write, "ipFamilies: [IPv6]"))
	f.hub.shell.Exec(t, fmt.Sprintf(write, ""))
	f.checkSample(t)
}

// turnOffCapture gives shop-1 the default of an Istio that Meshwright has not installed.
func (f *fleet) turnOffCapture(t *testing.T) {
	s := f.shop1
	s.follow(t, "ISTIO_DUAL_STACK=false")
	s.awaitRollouts(t, "istio-system")
	s.Run(t, inSample+"rollout restart deployment/catalog")
	s.awaitRollouts(t, "meshwright-sample")

	_, ipv6 := f.catalogURLs(t)
	s.await(t, asStranger+ipv6, "apples")
	s.await(t, "meshwright doctor shop-1 || true", "Error +Capture")
	s.await(t, whyStranger+" || true", `(?m)^  "verdict": "unknown"`)
}
