package meshwright

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/process"
)

// Relay is a relay at fixed addresses, running or not.
type Relay struct {
	program
	dir, xds, http string
	flags          []string
}

// NewRelay returns a relay that is not started yet. The flags say how it reaches its hubs.
func NewRelay(t testing.TB, flags ...string) *Relay {
	t.Helper()
	r := &Relay{dir: t.TempDir(), xds: process.FreeAddr(t), http: process.FreeAddr(t), flags: flags}
	r.Process = process.New(t)
	return r
}

// Launch starts the relay's process, with the same addresses and data as before. It does not
// wait until the relay is ready.
func (r *Relay) Launch(t testing.TB) {
	t.Helper()
	r.start(t, append([]string{Binary(t), "relay", "--data-dir", r.dir, "--xds-addr", r.xds, "--http-addr", r.http}, r.flags...))
}

// WaitReady waits until the relay has a configuration.
func (r *Relay) WaitReady(t testing.TB) {
	t.Helper()
	r.waitReady(t, "http://"+r.http)
}

// XDSAddr is the address for istiods.
func (r *Relay) XDSAddr() string { return r.xds }

// Metric returns the value of a metric without labels, or with those that its name has in the
// text format of Prometheus.
func (r *Relay) Metric(t testing.TB, name string) float64 {
	t.Helper()
	page, err := process.Get("http://" + r.http + "/metrics")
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

// RelayStatus is the status of a relay's link for its cluster.
type RelayStatus struct {
	Connected bool      `json:"connected"`
	Since     time.Time `json:"since"`
	Reason    string    `json:"reason"`
	HeldBack  string    `json:"heldBack"`
}

// Status returns the relay's own status.
func (r *Relay) Status(t testing.TB) RelayStatus {
	t.Helper()
	var status struct {
		Clusters []RelayStatus `json:"clusters"`
	}
	if err := process.GetJSON("http://"+r.http+"/status", &status); err != nil {
		t.Fatal(err)
	}
	return status.Clusters[0]
}

// JoinToken makes a join token for a cluster, written provider/cluster.
func (node *Node) JoinToken(t testing.TB, cluster string) string {
	t.Helper()
	return strings.TrimSpace(node.Run(t, "", "cluster", "token", cluster))
}
