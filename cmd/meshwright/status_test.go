package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// TestAgentStatus prints the objects that istiods do not use, for the fleet and for one cluster.
func TestAgentStatus(t *testing.T) {
	fleet := startServer(t, 200, "application/json", `{"revision":7,"builtRevision":7,"clusters":{"total":3,"connected":3,"needsAttention":3},"needsAttention":[
		{"cluster":"edge/a","sync":{"state":"Rejected","message":"istiod is not using 3 of 40 objects"},"health":{"state":"Degraded","message":"DNS capture is disabled"}},{"cluster":"edge/b","sync":{"state":"Pending"},"health":{"state":"Unknown","message":"no agent is reporting for the cluster"},"lag":{"types":1,"oldestRevision":6}}]}`)
	cluster := startServer(t, 200, "application/json", `{"cluster":"edge/a","sync":{"state":"Rejected","message":"istiod is not using 3 of 40 objects"},"health":{"state":"Degraded","message":"DNS capture is disabled"},"revision":7,"delivery":"xds","connectivity":"Connected","since":"2026-01-02T03:04:05Z","agent":{
		"version":"1.4.0","revision":7,"at":"2026-01-02T03:04:06Z","istiods":[{"name":"10.0.0.7:15014","version":"1.29.6","proxies":9,"syncedProxies":8}],"objects":40,"used":37,
		"unused":[{"kind":"Gateway","namespace":"shop","name":"web","state":"Shadowed","message":"another one is there"}]}}`)
	for url, want := range map[string]string{
		fleet: `
CLUSTERS   CONNECTED   DISCONNECTED   NEVER SEEN   BEHIND   WITH PROBLEMS   REVISION   BUILT
3          3           0              0            0        0               7          7

NEEDS ATTENTION   SYNC       HEALTH     BEHIND SINCE REVISION   MESSAGE
a                 Rejected   Degraded   -                       istiod is not using 3 of 40 objects; DNS capture is disabled
b                 Pending    Unknown    6                       -
and 1 more
`,
		cluster: `
CLUSTER   CONNECTIVITY   SINCE                  DELIVERY   REVISION   SYNC       HEALTH     MESSAGE
a         Connected      2026-01-02T03:04:05Z   xds        7          Rejected   Degraded   istiod is not using 3 of 40 objects; DNS capture is disabled

AGENT   REVISION   REPORTED               OBJECTS   USED   UPDATES PAUSED
1.4.0   7          2026-01-02T03:04:06Z   40        37     -

ISTIOD           RELEASE   PROXIES   UP TO DATE
10.0.0.7:15014   1.29.6    9         8

UNUSED     KIND      NAMESPACE   NAME   REASON
Shadowed   Gateway   shop        web    another one is there
and 2 more
`,
	} {
		args := []string{"status", "--server", url}
		if url == cluster {
			args = append(args, "edge/a")
		}
		got := meshwright("", nil, args...)
		if diff := cmp.Diff(result{cli.ExitOK, want[1:], ""}, got); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
}
