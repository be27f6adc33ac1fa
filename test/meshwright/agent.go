package meshwright

import (
	"cmp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/process"
)

// Agent is an agent process with fixed addresses. It can be stopped and restarted.
type Agent struct {
	Program string // the binary for the next launch; default: [Binary]

	program
	dir, xds, http string
	flags          []string
}

// NewAgent returns an agent that has not been started. flags specify how it connects to its hubs.
func NewAgent(t testing.TB, flags ...string) *Agent {
	t.Helper()
	r := &Agent{dir: t.TempDir(), xds: process.FreeAddr(t), http: process.FreeAddr(t), flags: flags}
	r.Process = process.New(t)
	return r
}

// AddFlags adds flags for the next launch.
func (a *Agent) AddFlags(flags ...string) { a.flags = append(a.flags, flags...) }

// Launch starts the agent's process, with the same addresses and data as before. It does not
// wait until the agent is ready.
func (a *Agent) Launch(t testing.TB) {
	t.Helper()
	a.start(t, append([]string{cmp.Or(a.Program, Binary(t)), "agent", "--data-dir", a.dir, "--xds-addr", a.xds, "--http-addr", a.http}, a.flags...))
}

// WaitReady waits until the agent has a configuration.
func (a *Agent) WaitReady(t testing.TB) {
	t.Helper()
	a.waitReady(t, "http://"+a.http)
}

// XDSAddr returns the address that istiods connect to.
func (a *Agent) XDSAddr() string { return a.xds }

// Metric returns the value of a metric. If the metric has labels, name must include them in the Prometheus text
// format.
func (a *Agent) Metric(t testing.TB, name string) float64 {
	t.Helper()
	page, err := process.Get("http://" + a.http + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(page, "\n") {
		if value, ok := strings.CutPrefix(line, name+" "); ok {
			number, err := strconv.ParseFloat(value, 64)
			if err != nil {
				t.Fatal(err)
			}
			return number
		}
	}
	t.Fatalf("there is no metric %s", name)
	return 0
}

// AgentStatus is the status of an agent's connection to the hub.
type AgentStatus struct {
	Connected   bool      `json:"connected"`
	Since       time.Time `json:"since"`
	Reason      string    `json:"reason"`
	PauseReason string    `json:"pauseReason"`
}

// Status returns the agent's own status.
func (a *Agent) Status(t testing.TB) AgentStatus {
	t.Helper()
	var status AgentStatus
	if err := process.GetJSON("http://"+a.http+"/status", &status); err != nil {
		t.Fatal(err)
	}
	return status
}

// JoinToken creates a join token for cluster, which has the form provider/cluster.
func (node *Node) JoinToken(t testing.TB, cluster string) string {
	t.Helper()
	return strings.TrimSpace(node.Run(t, "", "cluster", "add", "--token-only", "--replace", cluster))
}
