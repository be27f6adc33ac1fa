package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/doctest"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

// startSite starts an agent that knows only the hub's address, and perhaps a token.
func (h *testHub) startSite(dir, token string) agentProcess {
	h.t.Helper()
	return h.startAgent(dir, nil, "--join-token="+token)
}

// tokenOf returns the join token of a script for a site.
func tokenOf(script, site string) string {
	return strings.Replace(regexp.MustCompile(`token: "(.*)"`).FindStringSubmatch(script)[1], "${CLUSTER}", site, 1)
}

// waitForKey returns the key that the log of an agent shows while it waits for approval.
func (r agentProcess) waitForKey() string {
	r.t.Helper()
	return regexp.MustCompile(`[0-9a-f]{32}`).FindString(r.waitForLog("meshwright cluster approve")["error"].(string))
}

func (h *testHub) mustGet(answer any, args ...string) {
	h.t.Helper()
	if err := json.Unmarshal([]byte(h.mustRun("", append(args, "-o", "json")...)), answer); err != nil {
		h.t.Fatal(err)
	}
}

func (h *testHub) mustFail(want string, args ...string) {
	h.t.Helper()
	checkFailure(h.t, meshwright("", cli.Environment{"MESHWRIGHT_SERVER": h.url()}, args...), cli.ExitRefused, want)
}

func (h *testHub) checkRequests(want ...response.JoinRequest) {
	h.t.Helper()
	var got response.JoinRequests
	h.mustGet(&got, "cluster", "requests")
	for i, r := range got.Requests {
		got.Requests[i].Reason = variableText.ReplaceAllString(r.Reason, "*")
	}
	ignored := cmpopts.IgnoreFields(response.JoinRequest{}, "Address", "Since")
	if diff := cmp.Diff(response.JoinRequests{Requests: want, Total: len(want)}, got, ignored, cmpopts.EquateEmpty()); diff != "" {
		h.t.Errorf("the join requests (-want +got):\n%s", diff)
	}
}

// checkScript compares a script with its golden file.
func (h *testHub) checkScript(file, script string) {
	h.t.Helper()
	script = regexp.MustCompile(`/[A-Z2-7]{26}:`).ReplaceAllString(strings.ReplaceAll(script, h.addr, "HUB"), "/SECRET:")
	golden.Check(h.t, filepath.Join("testdata", "join", file), variableText.ReplaceAllString(script, "*"))
}

// TestAddCluster adds a cluster, and joins with the token of its script. TestPods runs the script.
func TestAddCluster(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	script := h.mustRun("", "cluster", "add", "edge/depot", "--label", "tier=depot", "--region", "north", "--zone", "north-1",
		"--trust-domain", "depot.example", "--gateway-address", "192.0.2.99")
	h.checkScript("depot.sh", script)
	h.startSite(t.TempDir(), tokenOf(script, "")).waitUntilConnected("edge/depot")
	waitForPage(t, h.url()+"/v2/cluster-providers/edge/clusters/depot", `"labels":{"tier":"depot"}`)

	h.mustFail("the cluster edge/depot is registered already", "cluster", "add", "edge/depot", "--region", "south")
	h.checkScript("depot.sh", h.mustRun("", "cluster", "add", "depot", "--replace"))
	h.mustFail("/spec/trustDomain", "cluster", "add", "edge/other", "--trust-domain", "$(id)")
	h.mustFail("cluster edge/other not found", "status", "edge/other")
}

// TestPinnedHub checks that an agent sends its token to no hub but the one that made it.
func TestPinnedHub(t *testing.T) {
	t.Parallel()
	h, other := startHub(t), startHub(t)
	other.newToken("edge/shop-1")
	other.startSite(t.TempDir(), h.newToken("edge/shop-1")).waitForLog("the agent can't join yet", "the hub does not have the agent authority")
	waitForPage(t, other.url()+"/metrics", `meshwright_agent_enrollments_total{request="join",result="refused"} 0`)
}

// TestSharedToken lets sites join with one token: one is approved after a restart, one is denied,
// one has the name of a registered cluster, and one still waits when the token is revoked.
func TestSharedToken(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	script := h.mustRun("", "cluster", "shared-tokens", "create", "edge", "--label", "tier=shop", "--trust-domain-suffix", "shops.example")
	h.checkScript("shared.sh", script)
	var tokens []response.SharedToken
	h.mustGet(&tokens, "cluster", "shared-tokens")
	id := tokens[0].ID
	const reason = "the join token is shared by many sites"

	dir := t.TempDir()
	site := h.startSite(dir, tokenOf(script, "shop-7"))
	key := site.waitForKey()
	site.stop()
	h.checkRequests(response.JoinRequest{Cluster: "edge/shop-7", Key: key, Reason: reason, SharedToken: id})
	h.mustFail("cluster edge/shop-7 not found", "status", "edge/shop-7")
	h.mustFail("no agent of cluster edge/shop-7 waits with the key", "cluster", "approve", "edge/shop-7", strings.Repeat("0", 32))
	h.mustRun("", "cluster", "approve", "edge/shop-7", key)
	site = h.startSite(dir, tokenOf(script, "shop-7"))
	site.waitUntilConnected("edge/shop-7")
	waitForPage(t, h.url()+"/v2/cluster-providers/edge/clusters/shop-7", `"labels":{"tier":"shop"}`, `"network":"shop-7"`, `"trustDomain":"shop-7.shops.example"`)

	denied := h.startSite(t.TempDir(), tokenOf(script, "shop-8"))
	deniedKey := denied.waitForKey()
	h.mustRun("", "cluster", "deny", "edge/shop-8", deniedKey)
	namesake := h.startSite(t.TempDir(), tokenOf(script, "shop-7"))
	key = namesake.waitForKey()
	h.checkRequests(
		response.JoinRequest{Cluster: "edge/shop-7", Key: key, Reason: reason, SharedToken: id, NameTaken: true},
		response.JoinRequest{Cluster: "edge/shop-8", Key: deniedKey, Reason: reason, SharedToken: id, Denied: true})
	h.mustFail("the cluster edge/shop-7 is registered already", "cluster", "approve", "edge/shop-7", key)
	h.mustRun("", "cluster", "approve", "edge/shop-7", key, "--replace")
	namesake.waitUntilConnected("edge/shop-7")
	waitForPage(t, site.url+"/status", `"connected":false`, "revoked")
	checkFailure(t, denied.wait(), cli.ExitRefused, "an admin has denied the agent's key")

	backup := filepath.Join(t.TempDir(), "backup")
	late := h.startSite(t.TempDir(), tokenOf(script, "shop-9"))
	key = late.waitForKey()
	h.mustRun("", "backup", "-o", backup)
	h.mustRun("", "cluster", "shared-tokens", "revoke", id)
	store, err := storeID(h.url())
	if err != nil {
		t.Fatal(err)
	}
	h.mustRun("", "restore", backup, "--store", store)
	h.mustFail("no agent of cluster edge/shop-9 waits", "cluster", "approve", "edge/shop-9", key)
	checkFailure(t, late.wait(), cli.ExitRefused, "the join token is not known")
	namesake.waitUntilConnected("edge/shop-7")
}

// TestRefusedAgent approves an agent that has lost its volume, and then the same one after it
// was revoked. The status of its cluster has the reason each time, also after the hub's restart.
func TestRefusedAgent(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	token, status := h.newToken("edge/shop-1"), func() string { return h.url() + "/v2/status/clusters/edge/shop-1" }
	site := h.startSite(t.TempDir(), token)
	site.waitUntilConnected("edge/shop-1")
	site.stop()

	dir := t.TempDir()
	site = h.startSite(dir, token)
	key := site.waitForKey()
	site.stop()
	h.stop()
	h.start()
	waitForPage(t, status(), "the hub refuses its agent: the join token was used at ", `"key":"`+key+`"`)
	waitForPage(t, h.url()+"/v2/status", "the hub refuses its agent: the join token was used at ")
	h.mustRun("", "cluster", "approve", "edge/shop-1", key)
	site = h.startSite(dir, token)
	site.waitUntilConnected("edge/shop-1")
	h.checkRequests()

	h.mustRun("", "cluster", "quarantine", "edge/shop-1")
	site.waitForLog("the agent's certificate could not be renewed", "the cluster edge/shop-1 is quarantined")
	h.checkRequests()
	h.mustRun("", "cluster", "release", "edge/shop-1")
	key = site.waitForKey()
	waitForPage(t, status(), "the hub refuses its agent: the agent's certificate was revoked")
	h.checkRequests(response.JoinRequest{Cluster: "edge/shop-1", Key: key, Reason: "the agent's certificate was revoked"})
	h.mustRun("", "cluster", "approve", "edge/shop-1", key)
	site.waitUntilConnected("edge/shop-1")
	h.checkRequests()
}

// TestRotation changes the hub's certificate and CA, and rotates the agent authority by the
// commands of the documentation, while two agents are away. One returns before the old authority
// is removed, and the other after that.
func TestRotation(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	early, late := h.joinAgent(), t.TempDir()
	site := h.startSite(late, tokenOf(h.mustRun("", "cluster", "add", "edge/shop-2"), ""))
	site.waitUntilConnected("edge/shop-2")
	site.stop()
	h.stop()
	h.authority = accesstest.NewCA(t)
	h.start()
	blocks := doctest.Blocks(t, "docs/reference/security.md")
	shell := doctest.NewSession(t, doctest.Config{Env: []string{"MESHWRIGHT_SERVER=" + h.url(), "PATH=" + os.Getenv("PATH")}})
	shell.Run(t, blocks[0].Commands...)

	site = h.startSite(early, "")
	site.waitForLog("the agent's certificate is renewed")
	site.waitUntilConnected("edge/shop-1")
	site.stop()

	shell.Run(t, blocks[1].Commands...)
	site = h.startSite(early, "")
	site.waitUntilConnected("edge/shop-1")
	site.waitForLog("the agent's certificate is renewed") // and it forgets the old authority
	site.stop()

	site = h.startSite(late, "")
	site.waitUntilReady()
	waitForPage(t, site.url+"/status", "the hub does not have the agent authority")
	site.stop()
	h.startSite(late, h.newToken("edge/shop-2")).waitUntilConnected("edge/shop-2")
}

// TestRestoredAuthority restores a backup into a new store that has an agent authority already.
// The hub then identifies itself to the agents of both.
func TestRestoredAuthority(t *testing.T) {
	t.Parallel()
	h, backup := startHub(t), filepath.Join(t.TempDir(), "backup")
	old := h.joinAgent()
	h.mustRun("", "backup", "-o", backup)
	h.stop()
	h.dataDir = t.TempDir()
	h.start()
	fresh := t.TempDir()
	site := h.startSite(fresh, tokenOf(h.mustRun("", "cluster", "add", "edge/shop-2"), ""))
	site.waitUntilConnected("edge/shop-2")
	site.stop()
	store, err := storeID(h.url())
	if err != nil {
		t.Fatal(err)
	}
	h.mustRun("", "restore", backup, "--store", store, "--confirm")
	h.startSite(old, "").waitUntilConnected("edge/shop-1")
	h.startSite(fresh, "").waitUntilConnected("edge/shop-2")
}

// TestReplacedAgent replaces the machine of a cluster while the old one is still running.
func TestReplacedAgent(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	old := h.startSite(h.joinAgent(), "")
	old.waitUntilConnected("edge/shop-1")
	for _, command := range []string{"token", "add"} {
		h.mustFail("an agent of cluster edge/shop-1 is connected", "cluster", command, "edge/shop-1")
	}

	token := tokenOf(h.mustRun("", "cluster", "add", "edge/shop-1", "--replace"), "")
	h.startSite(t.TempDir(), token).waitUntilConnected("edge/shop-1")
	key := old.waitForKey()
	h.checkRequests(response.JoinRequest{Cluster: "edge/shop-1", Key: key, Reason: "the agent's certificate was revoked"})
	h.mustFail("an agent of cluster edge/shop-1 is connected", "cluster", "approve", "edge/shop-1", key)
}
