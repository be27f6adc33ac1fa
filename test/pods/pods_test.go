package pods

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

func TestMain(m *testing.M) { os.Exit(Main(m)) }

// TestPods follows the documentation on a real Kubernetes, which is both the hub's cluster
// and the member cluster edge/shop-1. Each step builds on the previous ones.
func TestPods(t *testing.T) {
	s := newSite(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"Image", s.importImage},
		{"Hub", s.installHub},
		{"Agent", s.installAgent},
		{"Installation", s.checkInstallation},
		{"HandOver", s.handOver},
		{"Doctor", s.breakPrerequisites},
		{"LeaderDeleted", s.deleteLeader},
		{"Upgrade", s.upgrade},
		{"MemberCutOff", s.cutOffMember},
		{"LostVolume", s.loseVolume},
		{"LostMajority", s.loseMajority},
		{"OneNode", s.shrink},
		{"ScaledBeforeTheFirstNode", s.scaleEarly},
		{"SharedToken", s.joinWithSharedToken},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

// site is the node, with the terminal of somebody who reads the documentation.
type site struct {
	*Node
	repository string
	shell      *doctest.Session
	blocks     []*doctest.Block
	writer     *writer
	digest     string // of the image
}

func newSite(t *testing.T) *site {
	s := &site{repository: repository.Path(t, "")}
	for _, page := range []string{
		"docs/tasks/deployment.md", "docs/tasks/cluster.md", "docs/integrations/installer.md",
		"docs/tasks/import.md", "docs/integrations/gitops.md", "docs/tasks/troubleshooting.md",
	} {
		s.blocks = append(s.blocks, doctest.Blocks(t, page)...)
	}
	istio, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "istio.io/istio").Output()
	if err != nil {
		t.Fatalf("find Istio's charts: %v", err)
	}
	bin := filepath.Join(s.repository, "bin")
	s.Node = StartNode(t, filepath.Join(bin, "pause.tar"), map[string]string{
		"meshwright.example":     "meshwright.meshwright.svc",
		"xds.meshwright.example": "meshwright-xds.meshwright.svc",
	})
	s.Run(t, "ctr --namespace k8s.io images import "+filepath.Join(bin, "istiod.tar"))
	s.Run(t, "ctr --namespace k8s.io images import "+filepath.Join(bin, "idleproxy.tar"))
	s.shell = doctest.NewSession(t, doctest.Config{
		Timeout: patience,
		Env:     []string{"PATH=" + bin + ":" + os.Getenv("PATH"), "ISTIO=" + strings.TrimSpace(string(istio))},
	})
	s.shell.Exec(t, "set -o pipefail; ln -s "+bin+" bin")
	return s
}

// block returns the one block of the documentation that has a text.
func (s *site) block(t *testing.T, text string) *doctest.Block {
	t.Helper()
	found := slices.DeleteFunc(slices.Clone(s.blocks), func(b *doctest.Block) bool { return !strings.Contains(b.Content(), text) })
	if len(found) != 1 {
		t.Fatalf("the blocks with %q are %v, want one", text, found)
	}
	return found[0]
}

// follow runs the commands of the block that has a text.
func (s *site) follow(t *testing.T, text string) {
	t.Helper()
	s.shell.Run(t, s.block(t, text).Commands...)
}

// followForwarded is like follow, for a block whose first command forwards a port.
func (s *site) followForwarded(t *testing.T, text string, port int) {
	t.Helper()
	commands := s.block(t, text).Commands
	s.shell.Run(t, commands[0])
	s.await(t, fmt.Sprintf("ss --no-header --listening --tcp src 127.0.0.1:%d", port), "LISTEN")
	s.shell.Run(t, commands[1:]...)
	s.shell.Exec(t, "kill $!; wait")
}

// await repeats a command of the terminal until it succeeds and its output matches a pattern.
func (s *site) await(t *testing.T, command, pattern string) (output string) {
	t.Helper()
	wait.Every(t, time.Second, patience, command+" to print "+pattern, func() error {
		var code int
		if output, code = s.shell.Try(t, command); code != 0 || !regexp.MustCompile(pattern).MatchString(output) {
			return fmt.Errorf("exit code %d:\n%s", code, output)
		}
		return nil
	})
	return output
}

// awaitMembers waits until the store has a number of voters and their pods are ready. It
// returns the pod of the leader.
func (s *site) awaitMembers(t *testing.T, count int) (leader string) {
	t.Helper()
	table := s.await(t, "meshwright members", fmt.Sprintf(`^ADDRESS.*\n(\S+ +voter +(leader|ready) .*\n){%d}$`, count))
	s.await(t, "kubectl -n meshwright get pods --no-headers", fmt.Sprintf(`^(meshwright-\d +1/1 +Running .*\n){%d}$`, count))
	found := regexp.MustCompile(`(?m)^(meshwright-\d)\S+ +voter +leader`).FindStringSubmatch(table)
	if found == nil {
		t.Fatalf("no member leads:\n%s", table)
	}
	return found[1]
}

func (s *site) importImage(t *testing.T) {
	s.shell.Exec(t, "cd "+s.repository)
	s.follow(t, "make --silent image")
	s.follow(t, "images import")
	s.shell.Exec(t, "cd "+s.shell.Dir)
	s.digest = regexp.MustCompile(`meshwright@(\S+)`).FindStringSubmatch(s.Run(t, "ctr --namespace k8s.io images list --quiet"))[1]
}

func (s *site) installHub(t *testing.T) {
	s.follow(t, "create secret tls server")
	s.shell.Save(t, "values.yaml", s.block(t, "# values.yaml").Content())
	s.follow(t, "helm install meshwright ")
	s.follow(t, "export MESHWRIGHT_SERVER")
	s.awaitMembers(t, 3)
	s.writer = newWriter(t, s.shell.Dir)

	// A load balancer sends callers to the Service's node port.
	port := s.Run(t, "kubectl -n meshwright get service meshwright -o jsonpath='{.spec.ports[0].nodePort}'")
	s.shell.Exec(t, "openssl s_client -verify_return_error -CAfile ca.crt -verify_hostname meshwright.example -connect "+nodeIP+":"+port)
	// The root file system is read-only, also for these.
	s.shell.Exec(t, "meshwright backup -o first.backup && meshwright restore --dry-run first.backup")
}

// istiodConfig prints the configuration that the istiod pod uses.
const istiodConfig = "kubectl -n istio-system exec deployment/istiod -- istiod request GET /debug/configz"

// installAgent makes the empty cluster a member by the script that `cluster add` prints.
func (s *site) installAgent(t *testing.T) {
	s.follow(t, "ca.sh add shop-1")
	s.follow(t, "cluster add edge/shop-1")
	s.follow(t, "sh join.sh")
	s.follow(t, "apply -f deploy/example/fleet.yaml\n$ meshwright status")
	s.await(t, istiodConfig, `catalog\.shop\.svc\.cluster\.local`)
	s.allowPath(t, "/first")
	// The chart's defaults reach each replica of istiod.
	s.Run(t, "kubectl -n istio-system scale deployment/istiod --replicas=2")
	s.await(t, "meshwright status edge/shop-1", `(?s) (InSync|Misconfigured) .*\nISTIOD .*(\d:15014 .*){2}`)
	s.Run(t, "kubectl -n istio-system scale deployment/istiod --replicas=1")
}

// allowPath applies an intent, and waits until istiod uses it.
func (s *site) allowPath(t *testing.T, path string) {
	t.Helper()
	s.shell.Exec(t, "sed 's|\"/items\"|\""+path+"\"|' deploy/example/fleet.yaml | meshwright apply -f -")
	s.await(t, istiodConfig, `"`+path+`"`)
}

// checkInstallation checks the objects that the agent has applied to the API server.
func (s *site) checkInstallation(t *testing.T) {
	s.await(t, "meshwright status edge/shop-1", `REPORTED +FAILED\s+InSync`)
	s.follow(t, "applyset")
	s.await(t, "! meshwright install edge/shop-1 --once", "the agent of edge/shop-1 applies the objects")
	s.shell.Exec(t, "kubectl label namespace shop meshwright.io/applied-by-")
	s.await(t, "meshwright status edge/shop-1", `REPAIRED.*\nNamespace +\S* +shop `)
}

func (s *site) handOver(t *testing.T) {
	s.shell.Save(t, "mesh.yaml", `
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: { name: reviews, namespace: books }
spec: { hosts: [reviews], http: [{ route: [{ destination: { host: reviews } }] }] }`)
	s.shell.Exec(t, "kubectl create namespace books && kubectl create -f mesh.yaml && meshwright import edge/shop-1")
	s.shell.Exec(t, "meshwright wait projects/imported/composite-apps/edge/v1/deployment-intent-groups/shop-1 --timeout 3m")
	s.followForwarded(t, "import hand-over", 15014)
	s.await(t, "kubectl -n books get virtualservices", "No resources found")
	s.await(t, istiodConfig, `reviews\.books`)
}

func (s *site) deleteLeader(t *testing.T) {
	leader := s.awaitMembers(t, 3)
	s.writer.during(t, func() {
		s.Run(t, "kubectl -n meshwright delete pod "+leader)
		s.awaitMembers(t, 3)
	})
}

// upgrade replaces all pods. The new ones have the image by its digest, and accept the
// tokens of the cluster's service accounts.
func (s *site) upgrade(t *testing.T) {
	const helmUpgrade = "helm upgrade meshwright deploy/helm/meshwright --namespace meshwright --reset-then-reuse-values "
	if out, code := s.shell.Try(t, helmUpgrade+"--set settings.rate-limt=500"); code == 0 || !strings.Contains(out, "rate-limt") {
		t.Fatalf("an upgrade with a misspelled setting ends with %d:\n%s", code, out)
	}
	const issuer = "https://kubernetes.default.svc.cluster.local"
	s.shell.Exec(t, "kubectl get --raw /openid/v1/jwks >jwks && kubectl -n meshwright create configmap issuer --from-file=jwks")
	s.shell.Save(t, "upgrade.yaml", `
image: { tag: unknown, digest: "`+s.digest+`" }
settings: { oidc-issuer: "`+issuer+`", oidc-audience: meshwright, oidc-jwks: /etc/issuer/jwks }
volumes: [{ name: issuer, configMap: { name: issuer } }]
volumeMounts: [{ name: issuer, mountPath: /etc/issuer }]`)
	s.writer.during(t, func() {
		s.shell.Exec(t, helmUpgrade+"--values upgrade.yaml")
		s.follow(t, "settings.rate-limit")
		s.awaitMembers(t, 3)
	})
	s.shell.Exec(t, `echo '{ anchor: /v2/role-bindings/registry, spec: { role: installer, cluster: edge/shop-1,
		subjects: [{ user: "`+issuer+`#system:serviceaccount:default:default" }] } }' | meshwright apply -f -`)
	s.shell.Exec(t, "kubectl create token default --audience meshwright >token; export SSL_CERT_FILE=$PWD/ca.crt")
	s.follow(t, "helm registry login")
	s.shell.Exec(t, "helm pull oci://meshwright.example:9018/bundles/edge/shop-1 && unset SSL_CERT_FILE")
}

// cutOffMember drops the packets between a follower and the other members.
func (s *site) cutOffMember(t *testing.T) {
	pod, healthy := "meshwright-1", "meshwright-2"
	if s.awaitMembers(t, 3) == pod {
		pod, healthy = healthy, pod
	}
	address := s.Run(t, "kubectl -n meshwright get pod "+pod+" -o jsonpath='{.status.podIP}'")
	firewall := "iptables %[1]s FORWARD -s %[2]s -p tcp --dport 9019 -j DROP; iptables %[1]s FORWARD -d %[2]s -p tcp --dport 9019 -j DROP"
	s.Run(t, fmt.Sprintf(firewall, "--insert", address))

	// The rules of kube-proxy have a comment for each endpoint that gets connections.
	s.Await(t, "rules=$(iptables-save -t nat); [[ $rules != *'meshwright/meshwright:rest -> "+address+":'* ]]")
	s.Run(t, "rules=$(iptables-save -t nat); [[ $rules = *'meshwright/meshwright-xds:xds-tls -> "+address+":'* ]]")
	for range 30 {
		err := s.writer.write()
		// The kernel may still send a connection to a pod that the upgrade has replaced. The member that
		// is cut off has a route, so this hides no write that goes to it.
		for retries := 0; errors.Is(err, syscall.EHOSTUNREACH) && retries < 3; retries++ {
			err = s.writer.write()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	s.await(t, fmt.Sprintf(`! echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": %q}}' |
		kubectl create --raw '/api/v1/namespaces/meshwright/pods/%[1]s/eviction?dryRun=All' -f -`, healthy), "disruption budget")

	s.Run(t, fmt.Sprintf(firewall, "--delete", address))
	s.awaitMembers(t, 3)
	s.writer.check(t)
}

func (s *site) loseVolume(t *testing.T) {
	s.writer.during(t, func() {
		s.follow(t, "delete pod meshwright-0")
		s.awaitMembers(t, 3)
	})
}

// controlPlane selects the agent and istiod.
const controlPlane = "--selector 'app.kubernetes.io/instance in (agent, istiod)'"

// loseMajority recovers from one volume. While no hub runs, the agent and istiod restart together.
func (s *site) loseMajority(t *testing.T) {
	s.await(t, "meshwright members", `(?m)^meshwright-0\S+ +voter +\w+ +\d+ +0 `)
	s.Run(t, `kubectl -n meshwright delete persistentvolumeclaim data-meshwright-{1,2} --wait=false
		kubectl -n meshwright delete pod meshwright-{1,2}`)
	s.await(t, "kubectl -n meshwright get pods --no-headers", `^(meshwright-\d +0/1 +Running .*\n){3}$`)
	s.follow(t, "recovery.pod=meshwright-0")

	s.Run(t, "kubectl -n istio-system delete pods "+controlPlane)
	s.Await(t, "kubectl -n istio-system wait pods "+controlPlane+" --for=condition=Ready && test $(kubectl -n istio-system get pods "+controlPlane+" -o name | wc -l) = 2")
	s.await(t, istiodConfig, `"/first"`)

	s.follow(t, "recovery.confirm=true")
	s.awaitMembers(t, 3)
	s.writer.check(t)
	s.allowPath(t, "/second")
}

func (s *site) shrink(t *testing.T) {
	s.followForwarded(t, "--set replicas=1", 9018)
	s.awaitMembers(t, 1)
	s.writer.check(t)
}

// scaleEarly installs one node whose volume is late, and scales to three behind Helm's back.
// The two other pods must not start stores of their own, and join after an upgrade.
func (s *site) scaleEarly(t *testing.T) {
	s.shell.Exec(t, "helm uninstall meshwright --namespace meshwright && kubectl -n meshwright delete persistentvolumeclaim --all")
	s.Run(t, `kubectl -n meshwright create -f - <<EOF
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data-meshwright-0 }
spec: { storageClassName: late, accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
EOF`)
	s.shell.Exec(t, `helm install meshwright deploy/helm/meshwright --namespace meshwright --values values.yaml \
		--set image.repository=registry.example/meshwright,image.tag=1,replicas=1`)
	s.Run(t, "kubectl -n meshwright scale statefulset meshwright --replicas=3")
	for _, pod := range []string{"meshwright-1", "meshwright-2"} {
		s.await(t, "kubectl -n meshwright logs "+pod, "--join: must have this node's address")
	}
	s.AddVolumes(t, "late", 1)
	s.await(t, "meshwright members", `^ADDRESS.*\nmeshwright-0\S+ +voter +leader .*\n$`)
	s.writer = newWriter(t, s.shell.Dir)
	s.writer.during(t, func() {
		s.follow(t, "--set replicas=3")
		s.awaitMembers(t, 3)
	})
}

// joinWithSharedToken removes the agent, and joins as another site that an admin approves.
func (s *site) joinWithSharedToken(t *testing.T) {
	s.shell.Exec(t, "helm uninstall agent --namespace istio-system --wait && kubectl -n istio-system delete persistentvolumeclaim --all")
	s.follow(t, "shared-tokens create")
	s.shell.Start(t, s.block(t, "sh shops.sh").Commands[0])
	commands := s.block(t, "cluster approve").Commands
	s.shell.Retry(t, commands[0])
	s.shell.Run(t, commands[1])
	s.shell.Exec(t, "wait $!")
	s.await(t, "meshwright status edge/shop-17", `edge/shop-17 +Connected`)
	s.await(t, "kubectl -n istio-system get configmap istio -o jsonpath='{.data.mesh}'", `trustDomain: shop-17\.shops\.example`)
}
