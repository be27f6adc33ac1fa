package agent

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A clinic is a cluster whose service has a client for a week, and another for a month. Its agent has a clock that the test sets.
type clinic struct {
	*fleet
	hub         *hub
	config      Config
	skew        atomic.Int64
	week, month intent.Until
}

func newClinic(t *testing.T) *clinic {
	t.Parallel()
	c := &clinic{week: intent.UntilOf(time.Now().Add(7 * day)), month: intent.UntilOf(time.Now().Add(30 * day))}
	store := fleettest.NewMemoryStore()
	for _, ops := range fleettest.ParseWrites(t, fleettest.FormatDocument("Cluster", "name: clinic", "")+
		fleettest.FormatDocument("Group", "name: default", "namespace: emr, placements: [{apps: [records, ward, vendor, auditor], clusters: [clinic]}]")+
		fleettest.FormatDocument("Service", "name: records", "labels: {app: records}, port: 80, targetPort: 80, protocol: HTTP",
			"clients: [{name: auditor, until: '"+string(c.month)+"'}, {name: vendor, until: '"+string(c.week)+"'}, ward]")) {
		store.MustApply(t, ops...)
	}
	c.fleet = newFleet(t, store)
	c.hub = c.startHub("")
	c.config = c.fleet.config(intent.ClusterPath("edge", "clinic"), c.hub)
	c.config.now = func() time.Time { return time.Now().Add(time.Duration(c.skew.Load())) }
	return c
}

// admitted returns the clients that the agent's istiods admit.
func admitted(a *Agent) (apps []string) {
	snap := a.mirror.Snapshot(a.link.Load().configuration.cluster)
	for _, app := range []string{"auditor", "vendor", "ward"} {
		for o := range snap.Resources(resource.AuthorizationPolicy).All() {
			if strings.Contains(string(o.Encoded), "sa/"+app) {
				apps = append(apps, app)
			}
		}
	}
	return apps
}

func (c *clinic) awaitAdmitted(a *Agent, want string) {
	c.t.Helper()
	wait.True(c.t, "the agent admits "+want, func() bool { return a.mirror.IsReady() && strings.Join(admitted(a), " ") == want })
}

func (c *clinic) awaitStored(text string) {
	c.t.Helper()
	wait.ForText(c.t, wait.Limit, text, func() string {
		data, _ := os.ReadFile(filepath.Join(c.config.DataDir, "access-clock.json"))
		return string(data)
	})
}

// stopHub returns once the agent has handled the hub's last reading of the time, which would undo a later jump of its clock.
func (c *clinic) stopHub(a *Agent) {
	c.hub.stop()
	for range cap(a.renewer.wake) + 1 { // the last send waits until the renewer is between two checks
		a.renewer.wake <- struct{}{}
	}
}

// restart starts the agent again with another clock, and checks the first configuration that it serves.
func (c *clinic) restart(a *Agent, skew time.Duration, want string) *Agent {
	c.t.Helper()
	mustStop(c.t, a)
	c.skew.Store(int64(skew))
	a = startAgent(c.t, c.config)
	if got := strings.Join(admitted(a), " "); got != want {
		c.t.Errorf("with a clock that is %s ahead, the restarted agent admits %q, want %q", skew, got, want)
	}
	return a
}

func TestAccessEndsOffline(t *testing.T) {
	c := newClinic(t)
	a := c.startInSync(c.config, c.hub)
	c.hub.stop()
	a = c.restart(a, 6*day, "auditor vendor ward")
	c.skew.Store(int64(8 * day))
	c.awaitAdmitted(a, "auditor ward")
	c.awaitStored(string(c.week))

	// The hub generates the same policy, so the return of the link closes no connection.
	c.store.MustApply(t, intent.DeadlineOp(c.week))
	cluster := intent.ClusterPath("edge", "clinic")
	if diff := cmp.Diff(versions(c.hub.snapshots.Build(c.store.State(), cluster)), versions(a.mirror.Snapshot(cluster))); diff != "" {
		t.Errorf("the objects (-hub +agent):\n%s", diff)
	}

	a = c.restart(a, day, "auditor ward")
	a = c.restart(a, -50*365*day, "ward") // as after a boot without a battery
	a = c.restart(a, 9*day, "auditor ward")
	c.restart(a, 31*day, "ward")
}

// TestAccessEndsByHubClock runs agents whose clocks are months off from the start.
func TestAccessEndsByHubClock(t *testing.T) {
	for name, skew := range map[string]time.Duration{"ahead": 200 * day, "behind": -200 * day} {
		t.Run(name, func(t *testing.T) {
			c := newClinic(t)
			c.skew.Store(int64(skew))
			a := c.startInSync(c.config, c.hub)
			c.awaitStored(map[string]string{"ahead": `:1728000`, "behind": `:-1727999`}[name]) // the last digit varies with the latency
			if name == "ahead" {
				c.awaitStored(`"passed":[]`)
			}
			c.stopHub(a)
			c.awaitAdmitted(a, "auditor vendor ward")
			c.skew.Store(int64(skew + 8*day))
			c.awaitAdmitted(a, "auditor ward")
			c.awaitStored(string(c.week))

			// A clock that is far behind may start at the same date after each boot.
			a = c.restart(a, skew+8*day, map[string]string{"ahead": "auditor ward", "behind": "ward"}[name])
			c.startHub(c.hub.addr)
			c.awaitAdmitted(a, "auditor vendor ward") // by the hub's clock, no week has passed
		})
	}
}

// TestClockJumpsAhead checks that access which only seemed to have ended returns with the link.
func TestClockJumpsAhead(t *testing.T) {
	c := newClinic(t)
	a := c.startInSync(c.config, c.hub)
	c.hub.stop()
	a = c.restart(a, 200*day, "ward")
	c.awaitStored(string(c.month))
	c.startHub(c.hub.addr)
	c.awaitAdmitted(a, "auditor vendor ward")
}

func TestInstallerGetsEndedPolicy(t *testing.T) {
	c := newClinic(t)
	a := c.startInSync(withKubernetes(t, c.config), c.hub)
	c.stopHub(a)
	in := &installation{changed: make(chan struct{}), desired: ownVersion(a)}
	first, err := in.Fetch(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	c.skew.Store(int64(8 * day))
	c.awaitAdmitted(a, "auditor ward")
	in.publish(ownVersion(a))
	second, err := in.Fetch(t.Context(), first.ETag)
	if err != nil {
		t.Fatal(err)
	}
	hasVendor := func(o *unstructured.Unstructured) bool { return strings.Contains(fmt.Sprint(o.Object), "sa/vendor") }
	if before, after := slices.ContainsFunc(first.Objects, hasVendor), slices.ContainsFunc(second.Objects, hasVendor); !before || after {
		t.Errorf("a policy admits the vendor: %t before the end, and %t after it", before, after)
	}
}
