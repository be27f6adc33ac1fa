package pods

import (
	"crypto/rand"
	"embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"text/template"
	"time"

	"github.com/meshwright/meshwright/internal/testing/wait"
)

const (
	nodeIP       = "10.244.0.1"
	podRange     = "10.244.0.0/24"
	serviceRange = "10.96.0.0/16"

	// volumeCount is the number of volumes in the default storage class. None is used twice.
	volumeCount = 16
	// patience is the limit of each wait. It is long, because the machine may be busy.
	patience = 4 * time.Minute
)

// configFiles are the templates of the files that the node's programs read.
//
//go:embed config
var configFiles embed.FS

// Node is a one-node Kubernetes.
type Node struct {
	dir string
}

// StartNode starts the node, and waits until it can run pods. A process has one node, which
// ends with it. The process's kubectl and helm then act as the administrator.
//
// pauseImage is the archive of the image localhost/pause:1. aliases are host names with the
// names of the Services that they lead to, as a user's DNS and load balancer would have it.
func StartNode(t *testing.T, pauseImage string, aliases map[string]string) *Node {
	t.Helper()
	n := &Node{dir: os.Getenv(dirVariable)}
	if n.dir == "" {
		t.Fatal("the tests are not in the node's namespaces: TestMain must call Main")
	}
	n.writeConfig(t, aliases)
	t.Setenv("KUBECONFIG", n.file("kubeconfig.yaml"))
	for _, name := range []string{"KUBECACHEDIR", "HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DATA_HOME"} {
		t.Setenv(name, n.file(name))
	}
	for _, name := range []string{"http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"} {
		t.Setenv(name, "") // There is no route to a proxy.
	}
	t.Cleanup(func() {
		if t.Failed() {
			n.logState(t)
		}
	})

	n.start(t, "containerd --config containerd.toml")
	n.start(t, "etcd --data-dir /run/etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379")
	n.Run(t, "openssl genrsa -out service-accounts.key 2048")
	n.start(t, `kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address `+nodeIP+` --cert-dir certificates
		--service-cluster-ip-range `+serviceRange+` --token-auth-file tokens.csv --authorization-mode RBAC
		--service-account-key-file service-accounts.key --service-account-signing-key-file service-accounts.key
		--service-account-issuer https://kubernetes.default.svc.cluster.local --kubelet-preferred-address-types InternalIP`)
	n.Await(t, "ctr --namespace k8s.io images import "+pauseImage)
	n.Await(t, "kubectl get --raw /readyz")

	n.start(t, `kube-controller-manager --kubeconfig kubeconfig.yaml --leader-elect=false --secure-port 0 --flex-volume-plugin-dir plugins
		--root-ca-file certificates/apiserver.crt --service-account-private-key-file service-accounts.key`)
	n.start(t, "kube-scheduler --kubeconfig kubeconfig.yaml --leader-elect=false --secure-port 0")
	n.start(t, "kubelet --kubeconfig kubeconfig.yaml --config kubelet.yaml --node-ip "+nodeIP)
	n.start(t, `kube-proxy --kubeconfig kubeconfig.yaml --proxy-mode iptables --cluster-cidr `+podRange+` --oom-score-adj 0
		--conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0`)
	n.start(t, "coredns -conf Corefile")
	n.Run(t, "kubectl create -f storageclass.yaml")
	n.AddVolumes(t, "local", volumeCount)
	n.Await(t, "kubectl wait --for=condition=Ready node/node && kubectl get serviceaccount default")
	return n
}

func (n *Node) file(name string) string { return filepath.Join(n.dir, name) }

// writeConfig writes the files of the folder config into the node's directory.
func (n *Node) writeConfig(t *testing.T, aliases map[string]string) {
	t.Helper()
	var openFiles syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &openFiles); err != nil {
		t.Fatal(err)
	}
	values := map[string]any{
		"Dir": n.dir, "NodeIP": nodeIP, "PodRange": podRange, "Token": rand.Text(),
		"NetworkPlugins": findNetworkPlugins(), "OpenFiles": openFiles.Max, "Aliases": aliases,
	}
	for _, file := range template.Must(template.ParseFS(configFiles, "config/*")).Templates() {
		var text strings.Builder
		if err := file.Execute(&text, values); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(n.file(file.Name()), []byte(text.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// start starts a server, whose output goes to a file in the folder log.
func (n *Node) start(t *testing.T, command string) {
	t.Helper()
	args := strings.Fields(command)
	log, err := os.Create(n.file("log/" + args[0] + ".log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = n.dir, log, log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
}

// AddVolumes creates empty volumes of a storage class. They are of the type local, because
// the kubelet does not give a hostPath to a pod's fsGroup.
func (n *Node) AddVolumes(t *testing.T, class string, count int) {
	t.Helper()
	var manifests strings.Builder
	for i := range count {
		name := class + "-" + strconv.Itoa(i)
		// A new file system has this directory, which only root may read.
		if err := os.MkdirAll(n.file("volumes/"+name+"/lost+found"), 0o700); err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&manifests, `---
apiVersion: v1
kind: PersistentVolume
metadata: { name: %s }
spec:
  storageClassName: %s
  capacity: { storage: 10Gi }
  accessModes: [ReadWriteOnce]
  local: { path: %q }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }] }] } }
`, name, class, n.file("volumes/"+name))
	}
	n.Run(t, "kubectl create -f - <<EOF\n"+manifests.String()+"EOF")
}

// Try runs a command with bash in the node's directory, and returns its output without the
// space around it. The error has the output, too.
func (n *Node) Try(command string) (string, error) {
	cmd := exec.Command("bash", "-o", "pipefail", "-ec", command)
	cmd.Dir = n.dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s", command, err, out)
	}
	return strings.TrimSpace(string(out)), err
}

// Run is like Try, and fails the test if the command fails.
func (n *Node) Run(t *testing.T, command string) string {
	t.Helper()
	out, err := n.Try(command)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// Await repeats a command until it succeeds.
func (n *Node) Await(t *testing.T, command string) {
	t.Helper()
	wait.Every(t, time.Second, patience, "a command to succeed", func() error {
		_, err := n.Try(command)
		return err
	})
}

// logState logs the pods, the events and the ends of all logs.
func (n *Node) logState(t *testing.T) {
	out, _ := n.Try(`set +e
		kubectl get pods,persistentvolumeclaims,endpointslices --all-namespaces -o wide
		kubectl events --all-namespaces --types=Warning | tail -n 20
		tail -n 5 log/*.log | cut -c-300
		tail -n 15 log/pods/*/*/*.log | cut -c-500`)
	t.Logf("the state of the node:\n%s", out)
}
