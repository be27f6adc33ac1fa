package main

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/meshca"
)

// TestAgentStatus prints the objects that istiods do not use, for the fleet and for one cluster.
func TestAgentStatus(t *testing.T) {
	fleet := startServer(t, 200, "application/json", `{"revision":7,"builtRevision":7,"clusters":{"total":3,"connected":3,"needsAttention":3,"sync":{"Pending":2,"Failed":1},"health":{"Unknown":2,"Degraded":1}},"needsAttention":[
		{"cluster":"edge/a","sync":{"state":"Failed","reason":"Rejected","message":"istiod is not using 3 of 40 objects"},"health":{"state":"Degraded","message":"DNS capture is disabled"}},{"cluster":"edge/b","sync":{"state":"Pending","reason":"Behind"},"health":{"state":"Unknown","message":"no agent is reporting for the cluster"},"lag":{"types":1,"acknowledgedRevision":6}}]}`)
	cluster := startServer(t, 200, "application/json", `{"cluster":"edge/a","sync":{"state":"Failed","reason":"Rejected","message":"istiod is not using 3 of 40 objects"},"health":{"state":"Degraded","message":"DNS capture is disabled"},"revision":7,"delivery":"xds","connectivity":"Connected","since":"2026-01-02T03:04:05Z","agent":{
		"version":"1.4.0","revision":7,"at":"2026-01-02T03:04:06Z","istiods":[{"name":"10.0.0.7:15014","version":"1.29.6","proxies":9,"syncedProxies":8}],"objects":40,"used":37,
		"unused":[{"kind":"Gateway","namespace":"shop","name":"web","state":"Shadowed","message":"another one is there"}]}}`)
	for url, want := range map[string]string{
		fleet: `
0 of 3 clusters in sync; 1 Failed; 2 Pending
Health: 1 Degraded, 2 Unknown

CONNECTED   BEHIND   NEED ATTENTION   REVISION
3           0        3                7

NEEDS ATTENTION   SYNC                HEALTH     HAS REVISION   MESSAGE
a                 Failed (Rejected)   Degraded   -              istiod is not using 3 of 40 objects; DNS capture is disabled
b                 Pending (Behind)    Unknown    6              -
and 1 more
`,
		cluster: `
CLUSTER   SYNC                HEALTH     HAS REVISION   NEEDS   DELIVERY   MESSAGE
a         Failed (Rejected)   Degraded   -              7       xds        istiod is not using 3 of 40 objects; DNS capture is disabled

AGENT   REVISION   REPORTED               OBJECTS   USED   HUB ADDRESS   UPDATES PAUSED
1.4.0   7          2026-01-02T03:04:06Z   40        37     -             -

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

// TestStatusOfDistinctClusters checks that a long table keeps its worst rows and all problems.
func TestStatusOfDistinctClusters(t *testing.T) {
	status := response.IntentStatus{Path: group}
	for i := range 300 {
		status.Clusters = append(status.Clusters, response.IntentDelivery{
			Cluster: fmt.Sprint("edge/shop-", i), Sync: response.Condition{State: response.StateInSync}, Health: response.Condition{State: response.StateHealthy},
		})
	}
	status.Clusters[100].Sync = response.Condition{State: response.StatePending, Reason: response.ReasonBehind}
	status.Clusters[200].Sync = response.Condition{State: response.StateFailed, Reason: response.ReasonRejected, Message: "no such kind"}
	status.Clusters[250].Health = response.Condition{State: response.StateDegraded, Message: "no ready pod"}
	status.Clusters[299].Problems = []response.IntentProblem{{Intent: group, Message: "no gateway"}}
	url := serveJSON(t, status)
	want := `298 of 300 clusters in sync; 1 Failed; 1 Pending
Health: 1 Degraded, 299 Healthy

CLUSTER    SYNC                HEALTH     OBJECTS   MESSAGE
shop-200   Failed (Rejected)   Healthy    0         no such kind
shop-250   InSync              Degraded   0         no ready pod
shop-100   Pending (Behind)    Healthy    0         -
`
	for i := range 9 {
		want += fmt.Sprintf("shop-%d     InSync              Healthy    0         -\n", i)
	}
	want += "and 288 more rows; to list them, run `meshwright status group p/g -o wide`\n\nPROBLEM      INTENT\nno gateway   group p/g\n"
	if diff := cmp.Diff(result{cli.ExitOK, want, ""}, meshwright("", nil, "status", group, "--server", url)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if wide := mustRun(t, "", nil, "status", group, "-o", "wide", "--server", url); strings.Count(wide, "\nshop-") != 300 {
		t.Errorf("the wide status lacks rows:\n%s", wide)
	}
}

func TestExpiredCertificateInIntent(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	ca, err := access.NewCA(time.Date(2010, 1, 3, 0, 0, 0, 0, time.UTC))
	if err != nil {
		t.Fatal(err)
	}
	bank := fmt.Sprintf(`{apiVersion: meshwright.io/v1, kind: ExternalService, metadata: {name: bank, project: shop, group: prod},
  spec: {app: frontend, labels: {app: frontend}, host: bank.example, port: 80, protocol: HTTP, tls: {mode: SIMPLE, caCertificate: %q}}}`, base64.StdEncoding.EncodeToString([]byte(meshca.EncodeCertificates(ca.Certificates...))))
	if got := meshwright(bank, nil, "apply", "-f", "-", "--server", h.url()); got.Code != cli.ExitOK || !strings.Contains(got.Stderr, "a certificate expired on 2020-01-01") {
		t.Fatalf("apply: %+v", got)
	}
	if status := h.mustRun("", "status"); strings.Count(status, "shop/prod/bank is valid only until 2020-01-01") != 1 {
		t.Errorf("the status is\n%s", status)
	}
	waitForPage(t, h.url()+"/metrics", `meshwright_certificate_overdue_renewals{credential="intent"} 1`)

	h.mustRun("", "delete", "externalservice", "bank")
	if status := h.mustRun("", "status"); strings.Contains(status, "certificate") {
		t.Errorf("after the deletion, the status is\n%s", status)
	}
}

// TestStatusOfBrokenHub checks that each kind of status is still printed, with the reason not to trust it.
func TestStatusOfBrokenHub(t *testing.T) {
	const (
		silent  = `"silentMembers":["hub-1:9019"],"message":"printed"`
		warning = "warning: node hub-1:9019 is not responding, so clusters that are connected to it may appear disconnected\n"
	)
	for body, want := range map[string]int{"{" + silent + "}": 0, "{" + silent + `,"cutOff":"no contact with a leader since noon"}`: cli.ExitUnreachable} {
		for _, args := range [][]string{{}, {"-o", "json"}, {"/v2/clusters/a"}, {"/v2/projects/p/groups/g/services/s"}} {
			r := meshwright("", nil, append([]string{"status", "--server", startServer(t, 200, "application/json", body)}, args...)...)
			if r.Code != want || r.Stdout == "" || !strings.HasPrefix(r.Stderr, warning) || strings.Contains(r.Stderr, "since noon") != (want != 0) {
				t.Errorf("status %q of %s: %+v", args, body, r)
			}
		}
	}
}
