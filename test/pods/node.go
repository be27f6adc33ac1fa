package pods

import (
	"crypto/rand"
	"embed"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"text/template"
	"time"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

const (
	// volumeCount is the number of volumes in the default storage class. Volumes are not reused.
	volumeCount = 20
	// patience is the timeout for each wait. It is long because the machine may be busy.
	patience = 4 * time.Minute
)

// configFiles are the templates of the files that the node's programs read.
//
//go:embed config
var configFiles embed.FS

// Node is a single-node Kubernetes cluster.
type Node struct {
	Name string

	dir      string
	families []IPFamily // the primary family comes first
	number   int        // counts the nodes of all tests, whose names may repeat
	pid      int        // PID of the node's init process, which is a shell
	console  io.Writer  // stdin of that shell
}

var nodeCount int

// id names the node's directory, its cgroups and its link.
func (n *Node) id() string { return fmt.Sprint("node-", n.number) }

// StartNode starts a node, imports the image archives in the directory images, and waits until the node can run
// pods. Its pods and Services have the given IP families, by default only IPv4. The node stops when the test ends.
func StartNode(t *testing.T, name, images string, families ...IPFamily) *Node {
	t.Helper()
	if os.Getenv(dirVariable) == "" {
		t.Fatal("the tests are not in their own namespaces: TestMain must call Main")
	}
	if len(families) == 0 {
		families = []IPFamily{IPv4}
	}
	nodeCount++
	n := &Node{Name: name, number: nodeCount, families: families}
	n.dir = filepath.Join(os.Getenv(dirVariable), n.id())
	if err := os.Mkdir(n.dir, 0o755); err != nil {
		t.Fatal(err)
	}
	n.writeConfig(t)
	n.boot(t)
	n.connect(t)
	t.Cleanup(func() {
		if t.Failed() {
			n.saveState(t)
		}
	})

	n.start(t, "containerd --config containerd.toml")
	n.start(t, "etcd --data-dir /run/etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379")
	n.Run(t, "openssl genrsa -out service-accounts.key 2048")
	n.start(t, `kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address `+families[0].NodeIP+` --cert-dir certificates
		--service-cluster-ip-range `+n.joinFamilies(func(f IPFamily) string { return f.ServiceRange })+`
		--token-auth-file tokens.csv --authorization-mode RBAC
		--service-account-key-file service-accounts.key --service-account-signing-key-file service-accounts.key
		--service-account-issuer https://kubernetes.default.svc.cluster.local --kubelet-preferred-address-types InternalIP`)
	n.Await(t, "for image in "+images+"/*.tar; do ctr --namespace k8s.io images import $image; done")
	n.Await(t, "kubectl get --raw /readyz")

	n.start(t, `kube-controller-manager --kubeconfig kubeconfig.yaml --leader-elect=false --secure-port 0 --flex-volume-plugin-dir plugins
		--root-ca-file certificates/apiserver.crt --service-account-private-key-file service-accounts.key`)
	// The scheduler can miss that a claim was bound, and by default retries the pod only after five minutes.
	n.start(t, "kube-scheduler --kubeconfig kubeconfig.yaml --leader-elect=false --secure-port 0 --pod-max-in-unschedulable-pods-duration 10s")
	n.startKubelet(t)
	n.start(t, `kube-proxy --kubeconfig kubeconfig.yaml --proxy-mode iptables --oom-score-adj 0
		--cluster-cidr `+n.joinFamilies(func(f IPFamily) string { return f.PodRange })+`
		--conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0`)
	n.start(t, "coredns -conf Corefile")
	n.Run(t, "kubectl create -f storageclass.yaml")
	n.AddVolumes(t, "local", "ReadWriteOnce", volumeCount)
	n.Await(t, "kubectl wait --for=condition=Ready node/node && kubectl get serviceaccount default")
	return n
}

func (n *Node) startKubelet(t *testing.T) {
	n.start(t, "kubelet --kubeconfig kubeconfig.yaml --config kubelet.yaml --node-ip "+n.joinFamilies(func(f IPFamily) string { return f.NodeIP }))
	n.send(t, "echo $! >kubelet.pid")
}

// PowerOff kills the kubelet and all containers. The control plane keeps running, which is the worst case of a reboot:
// it has all the time to act on the missing node.
func (n *Node) PowerOff(t *testing.T) (powerOn func()) {
	t.Helper()
	n.Run(t, `kill -KILL $(cat kubelet.pid)
		for task in $(ctr --namespace k8s.io tasks list --quiet); do ctr --namespace k8s.io tasks kill --signal KILL $task || true; done`)
	return func() { n.startKubelet(t) }
}

// machineScript sets up the file system and network in a node's namespaces. It runs in the node's directory.
const machineScript = mountScript + `
hostname node

# Kubernetes and containerd write to fixed paths.
mkdir -p lib log {etc,opt}/{upper,work} sysctl
mount --bind lib /var/lib
mount --bind log /var/log
mount -t overlay overlay -o lowerdir=/etc,upperdir=etc/upper,workdir=etc/work /etc
mount -t overlay overlay -o lowerdir=/opt,upperdir=opt/upper,workdir=opt/work /opt
rm -rf /etc/resolv.conf /etc/cni/net.d
install -D -t /etc/cni/net.d pods.conflist
install -D -t /opt/cni/bin $NETWORK_PLUGINS/{bridge,host-local,loopback}
echo "nameserver $NODE_IP" >/etc/resolv.conf
printf '127.0.0.1 localhost\n%s node\n' $NODE_IP >/etc/hosts

# Only the network's sysctls belong to the namespaces. The kubelet insists on values for six
# others, and reads these from plain files.
mount --bind /proc/sys /proc/sys
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,ro /proc/sys
mount --bind -o ro /proc/sys/net/netfilter /proc/sys/net/netfilter
for setting in vm.overcommit_memory=1 vm.panic_on_oom=0 kernel.panic=10 kernel.panic_on_oops=1 \
    kernel.keys.root_maxkeys=1000000 kernel.keys.root_maxbytes=25000000; do
  name=${setting%=*}
  echo ${setting#*=} >sysctl/$name
  mount --bind sysctl/$name /proc/sys/${name//.//}
done
mount --make-rshared /

echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad
# A bridge takes the lowest address of its ports unless it has one, and pods would lose it.
ip link set lo up
ip link add cni0 address 02:00:00:00:00:01 up type bridge
# Without a port, the bridge has no carrier, and its IPv6 address is unusable.
ip link add name port0 master cni0 up type veth peer name port0-peer
ip link set port0-peer up
echo 1 | tee /proc/sys/net/{ipv4/ip_forward,ipv6/conf/all/forwarding,bridge/bridge-nf-call-ip{,6}tables}
`

// boot starts the node's init process in new namespaces and cgroups. [Main] removes these cgroups when it
// removes its own.
func (n *Node) boot(t *testing.T) {
	t.Helper()
	groups, err := createCgroups(n.id())
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("bash", "-eu")
	cmd.Dir, cmd.Env = n.dir, append(os.Environ(), "NODE_IP="+n.families[0].NodeIP, "NETWORK_PLUGINS="+findNetworkPlugins())
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: newNamespaces}
	stdin, inErr := cmd.StdinPipe()
	stdout, outErr := cmd.StdoutPipe()
	cmd.Stderr = cmd.Stdout
	if err := errors.Join(inErr, outErr, groups.runInside(cmd.Start)); err != nil {
		t.Fatal(err)
	}
	n.pid, n.console = cmd.Process.Pid, stdin
	// When the init process of a PID namespace exits, the kernel kills all other processes in the namespace.
	t.Cleanup(func() { _ = cmd.Process.Kill() })

	n.send(t, machineScript+"echo booted; exec >log/console.log 2>&1")
	if out, err := io.ReadAll(stdout); err != nil || !strings.HasSuffix(string(out), "booted\n") {
		t.Fatalf("boot %s: %v\n%s", n.Name, err, out)
	}
}

// send sends a script to the node's init shell.
func (n *Node) send(t *testing.T, script string) {
	t.Helper()
	if _, err := fmt.Fprintln(n.console, script); err != nil {
		t.Fatal(err)
	}
}

// Prefix returns a command prefix that runs its arguments in dir on the node, with kubectl and helm configured
// as the administrator.
func (n *Node) Prefix(dir string) []string {
	args := []string{
		"nsenter", "--target", strconv.Itoa(n.pid), "--net", "--mount", "--pid", "--uts", "--ipc",
		"env", "--chdir", dir, "KUBECONFIG=" + n.file("kubeconfig.yaml"),
	}
	for _, name := range []string{"KUBECACHEDIR", "HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DATA_HOME"} {
		args = append(args, name+"="+n.file(name))
	}
	return args
}

func (n *Node) file(name string) string { return filepath.Join(n.dir, name) }

// writeConfig renders the templates in the config directory into the node's directory.
func (n *Node) writeConfig(t *testing.T) {
	t.Helper()
	var openFiles syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &openFiles); err != nil {
		t.Fatal(err)
	}
	values := map[string]any{
		"Name": n.Name, "Dir": n.dir, "NodeIP": n.families[0].NodeIP, "Families": n.families, "Token": rand.Text(),
		"APIServer": net.JoinHostPort(n.families[0].NodeIP, "6443"), "OpenFiles": openFiles.Max, "Hosts": n.file("../hosts"),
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

// start starts a server on the node. Its output goes to a file in the log directory.
func (n *Node) start(t *testing.T, command string) {
	t.Helper()
	args := strings.Fields(command)
	n.send(t, strings.Join(args, " ")+" </dev/null >log/"+args[0]+".log 2>&1 &")
}

// AddVolumes creates count empty volumes in a storage class. They are local volumes, because the kubelet does
// not apply a pod's fsGroup to hostPath volumes.
func (n *Node) AddVolumes(t *testing.T, class, accessMode string, count int) {
	t.Helper()
	var manifests strings.Builder
	for i := range count {
		name := class + "-" + strconv.Itoa(i)
		// Simulate a new file system, which contains a lost+found directory that only root can read.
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
  accessModes: [%s] # any mode works, because all pods run on one machine
  local: { path: %q }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }] }] } }
`, name, class, accessMode, n.file("volumes/"+name))
	}
	n.Apply(t, manifests.String())
}

// Apply creates or updates Kubernetes objects.
func (n *Node) Apply(t *testing.T, manifests string) {
	t.Helper()
	n.Run(t, "kubectl apply -f - <<'EOF'\n"+manifests+"\nEOF")
}

// Try runs a command with bash in the node's directory, and returns its output with surrounding white space
// trimmed. The error also includes the output. A command that hangs is ended after [patience].
func (n *Node) Try(command string) (string, error) {
	args := append(n.Prefix(n.dir), "timeout", "--verbose", fmt.Sprint(patience.Seconds()), "bash", "-o", "pipefail", "-ec", command)
	out, err := exec.Command(args[0], args[1:]...).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s", command, err, out)
	}
	return strings.TrimSpace(string(out)), err
}

// Run is like Try, but fails the test if the command fails.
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

// saveState writes the node's pods, its events and the tail of each log to a file in bin/pods. In the test's
// output, they would put hundreds of lines after the error.
func (n *Node) saveState(t *testing.T) {
	out, _ := n.Try(`set +e
		kubectl get pods,persistentvolumeclaims,endpointslices --all-namespaces -o wide
		kubectl events --all-namespaces --types=Warning | tail -n 20
		tail -n 5 log/*.log | cut -c-300
		tail -n 15 log/pods/*/*/*.log | cut -c-500`)
	file := filepath.Join(repository.Path(t, "bin/pods"), n.Name+".log")
	if err := os.WriteFile(file, []byte(out), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Logf("the state of %s is in %s", n.Name, file)
}
