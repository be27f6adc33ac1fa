package mesh

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	"google.golang.org/protobuf/proto"
	"istio.io/istio/pkg/zdsapi"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// ztunnel is the node proxy of an ambient cluster. The harness takes the role of istio-cni: it
// redirects the traffic of each pod, and passes the pod's network namespace to ztunnel over ZDS.
type ztunnel struct {
	pod *Pod

	mu  sync.Mutex // allows one request at a time
	zds *net.UnixConn
}

// startZtunnel starts the ztunnel found in PATH, configured as Istio's chart would configure it, and waits
// until it is ready.
func (c *Cluster) startZtunnel(t testing.TB) {
	t.Helper()
	chart := renderChart(t, "ztunnel", c.istioValues(t), nil, "daemonset.yaml")
	template := podTemplate(t, chart["DaemonSet"])
	container := template.Spec.Containers[0]
	p := c.createPod(t, PodConfig{Namespace: "istio-system", App: "ztunnel", ServiceAccount: template.Spec.ServiceAccountName, Labels: template.Labels, NoSidecar: true})

	socket := filepath.Join(p.Dir, "zds")
	listener, err := net.ListenUnix("unixpacket", &net.UnixAddr{Name: socket})
	check(t, err)
	defer listener.Close()
	// A debug build of ztunnel overflows Rust's default stack, and is slow to collect backtraces.
	env := append(literalEnv(container), "NODE_NAME=node", "INPOD_UDS="+socket, "RUST_MIN_STACK=16777216", "RUST_BACKTRACE=0")
	p.agent = p.start(t, "ztunnel "+strings.Join(container.Args, " "), append(env, p.mountIdentity(t)...)...)

	check(t, listener.SetDeadline(time.Now().Add(patience)))
	z := &ztunnel{pod: p}
	if z.zds, err = listener.AcceptUnix(); err != nil {
		t.Fatalf("ztunnel has not connected: %v\n%s", err, p.logTail())
	}
	t.Cleanup(func() { z.zds.Close() })
	z.receive(t, &zdsapi.ZdsHello{})
	z.send(t, &zdsapi.WorkloadRequest{Payload: &zdsapi.WorkloadRequest_SnapshotSent{SnapshotSent: &zdsapi.SnapshotSent{}}}, nil)
	poll(t, "ztunnel to be ready", func() error {
		_, err := p.get(15021, "healthz/ready")
		return err
	})
	p.SetReady(t, true)
	c.ztunnel = z
}

// ZtunnelPID returns the process ID of the cluster's ztunnel.
func (c *Cluster) ZtunnelPID() int { return c.ztunnel.pod.AgentPID() }

// add puts a pod into the ambient mesh.
func (z *ztunnel) add(t testing.TB, p *Pod) {
	t.Helper()
	// Take the in-pod rules that istio-cni installs from a golden file in Istio's tests.
	_, rules, _ := strings.Cut(testfile.Read(t, IstioFile(t, "cni/pkg/iptables/testdata/default.golden")), "ip6tables-save\n")
	p.writeFile(t, "rules", strings.ReplaceAll(rules, "* ", "*")+"\n")
	p.Run(t, `ip rule add fwmark 0x111/0xfff pref 32764 lookup 100; ip route add local default dev lo table 100
		iptables-restore --noflush <rules`)

	netns, err := os.Open("/run/netns/" + p.netns)
	check(t, err)
	defer netns.Close()
	workload := &zdsapi.AddWorkload{Uid: p.Name, WorkloadInfo: &zdsapi.WorkloadInfo{Name: p.Name, Namespace: p.Namespace, ServiceAccount: p.ServiceAccount}}
	z.send(t, &zdsapi.WorkloadRequest{Payload: &zdsapi.WorkloadRequest_Add{Add: workload}}, unix.UnixRights(int(netns.Fd())))
}

func (z *ztunnel) remove(t testing.TB, p *Pod) {
	t.Helper()
	z.send(t, &zdsapi.WorkloadRequest{Payload: &zdsapi.WorkloadRequest_Del{Del: &zdsapi.DelWorkload{Uid: p.Name}}}, nil)
}

// send sends a request with optional file descriptors, and waits for the acknowledgment.
func (z *ztunnel) send(t testing.TB, request *zdsapi.WorkloadRequest, rights []byte) {
	t.Helper()
	z.mu.Lock()
	defer z.mu.Unlock()
	data, err := proto.Marshal(request)
	check(t, err)
	_, _, err = z.zds.WriteMsgUnix(data, rights, nil)
	check(t, err)

	var response zdsapi.WorkloadResponse
	z.receive(t, &response)
	if reason := response.GetAck().GetError(); reason != "" {
		t.Fatalf("ztunnel has rejected %v: %s", request, reason)
	}
}

func (z *ztunnel) receive(t testing.TB, message proto.Message) {
	t.Helper()
	check(t, z.zds.SetReadDeadline(time.Now().Add(patience)))
	data := make([]byte, 4096)
	n, err := z.zds.Read(data)
	check(t, err)
	check(t, proto.Unmarshal(data[:n], message))
}

// logErrors shows ztunnel's last errors that involve a pod.
func (z *ztunnel) logErrors(t testing.TB, p *Pod) {
	var lines []string
	for line := range strings.Lines(z.pod.Logs()) {
		if strings.Contains(line, `"`+p.Name+`"`) && strings.Contains(line, "error") {
			lines = append(lines, line)
		}
	}
	t.Logf("ztunnel's last errors for %s:\n%s", p.Name, strings.Join(lines[max(0, len(lines)-2):], ""))
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
