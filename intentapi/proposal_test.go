package intentapi_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/raftstore"
)

const (
	decisionsPath = "/v2/join-requests/acme/edge-1/"
	edge1Gateways = `"gateways":[{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]}]`
)

// claims has an admin and the installer of edge-1, and a clock that the test sets.
type claims struct {
	root, installer *server
	issuer          *accesstest.Issuer
	passed          *atomic.Int64
}

func startClaims(t *testing.T) claims {
	t.Helper()
	begin, passed := time.Now().Add(-100*time.Hour), &atomic.Int64{} // the leader takes no time that is ahead of its own
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) {
		c.Now = func() time.Time { return begin.Add(time.Duration(passed.Load())) }
	})
	return claims{s.withToken(issuer.Token("root")), s.withToken(issuer.Token("installer")), issuer, passed}
}

// claim returns the record of edge-1 with some other fields.
func (c claims) claim(fields string) string {
	spec := parse(c.root.t, `{"network":"n1",`+edge1Gateways+`}`).(map[string]any)
	parseInto(c.root.t, "{"+fields+"}", &spec)
	return encode(c.root.t, map[string]any{"spec": spec})
}

// send sends a claim an hour after the last one, and returns the changes that wait.
func (c claims) send(fields string) []string {
	c.root.t.Helper()
	c.passed.Add(int64(time.Hour))
	c.installer.must(200, "POST", edge1+"/bundle?confirm=true", c.claim(fields))
	return c.waiting()
}

func (c claims) proposal() *response.Proposal {
	c.root.t.Helper()
	var status response.ClusterStatus
	parseInto(c.root.t, c.root.must(200, "GET", edge1+"/status", "").body, &status)
	return status.Proposal
}

func (c claims) waiting() (out []string) {
	c.root.t.Helper()
	if p := c.proposal(); p != nil {
		for _, change := range p.Changes {
			out = append(out, change.Field+": "+change.From+" -> "+change.To)
		}
	}
	return out
}

func (c claims) record() any { return c.root.must(200, "GET", edge1, "").decoded(c.root.t) }

// allow gives the installer of edge-1 an allowance.
func (c claims) allow(status int, allowance string) {
	c.root.t.Helper()
	c.root.must(status, "PUT", "/v2/role-bindings/installer", `{"metadata":{"name":"installer"},"spec":{"role":"installer","cluster":"acme/edge-1",
		"subjects":[{"user":"`+c.issuer.URL+`#installer"}],"allow":{`+allowance+`}}}`)
}

func withAddresses(addresses string) string {
	return strings.Replace(edge1Gateways, `"192.0.2.1"`, addresses, 1)
}

// TestClaimsWaitForApproval lets an installer claim each field that could change another cluster.
func TestClaimsWaitForApproval(t *testing.T) {
	c := startClaims(t)
	record, bundles, revision := c.record(), c.root.bundles(""), c.root.store.Set().Revision()
	for fields, want := range map[string][]string{
		`"region":"north","zone":"n-1"`:          {`region:  -> "north"`, `zone:  -> "n-1"`},
		`"allowUnauthenticated":true`:            {`allowUnauthenticated:  -> true`},
		`"network":"n2"`:                         {`network: "n1" -> "n2"`},
		`"trustDomain":"bank.example"`:           {`trustDomain: "cluster.local" -> "bank.example"`},
		`"clusterDomain":"k8s.local"`:            {`clusterDomain: "cluster.local" -> "k8s.local"`},
		`"dns":{}`:                               {`dns:  -> {}`},
		`"authorities":["hub.example"]`:          {`authorities:  -> ["hub.example"]`},
		`"dataPlane":"ambient","delivery":"xds"`: {`dataPlane:  -> "ambient"`, `delivery: "both" -> "xds"`},
		`"istio":{"version":"1.10.0"}`:           {`istio.version:  -> "1.10.0"`},
		`"istio":{"rootNamespace":"shop"}`:       {`istio.rootNamespace:  -> "shop"`},
		withAddresses(`"203.0.113.66"`):          {`gateways[0].addresses: ["192.0.2.1"] -> ["203.0.113.66"]`},
		``:                                       nil,
	} {
		diff(t, "the proposal for "+fields, want, c.send(fields))
	}
	c.send(`"region":"north"`)
	pairs := c.installer.must(201, "POST", edge1+"/kv-pairs", `{"istioIngressGatewayAddress":"203.0.113.66"}`)
	diff(t, "warnings", []any{"the installer's change of gateways, region waits for an admin's approval"}, pairs.member(t, "warnings"))
	diff(t, "record", record, c.record())
	diff(t, "bundles", bundles, c.root.bundles(""))
	diff(t, "revision", revision, c.root.store.Set().Revision())

	diff(t, "beside local fields", []string{`region:  -> "north"`}, c.send(`"region":"north","ipFamilies":["IPv4"],"istio":{"revision":"canary"}`))
	spec := record.(map[string]any)["spec"].(map[string]any)
	spec["ipFamilies"], spec["istio"] = []any{"IPv4"}, map[string]any{"revision": "canary"}
	diff(t, "the record with local fields", spec, c.record().(map[string]any)["spec"])
}

// TestInstallerHasNoOtherWayToItsRecord tries to write the record, the labels and the allowance on all other routes.
func TestInstallerHasNoOtherWayToItsRecord(t *testing.T) {
	c := startClaims(t)
	c.send(`"region":"north"`)
	c.root.must(201, "POST", "/v2/role-bindings", `{"metadata":{"name":"both"},"spec":{"role":"editor","project":"*","subjects":[{"user":"`+c.issuer.URL+`#installer"}]}}`)
	before, key := c.root.store.Set(), c.proposal().Key
	const cluster = `{"metadata":{"name":"edge-1","labels":{"tier":"core"}},"spec":{"region":"north"}}`
	const binding = `{"metadata":{"name":"more"},"spec":{"role":"installer","cluster":"acme/edge-1","subjects":[{"user":"x"}],"allow":{"fields":["region"]}}}`
	for _, r := range [][3]string{
		{"POST", edge1 + "/bundle", cluster},
		{"PUT", edge1, cluster},
		{"PATCH", edge1, cluster},
		{"POST", clustersPath, cluster},
		{"POST", edge1 + "/rollback", `{"resourceVersion":"1"}`},
		{"POST", edge1 + "/add", `{"cluster":` + cluster + `}`},
		{"POST", edge1 + "/labels", `{"clusterLabel":"core"}`},
		{"POST", "/v2/transactions", tx(op("PUT", edge1, `,"body":`+cluster))},
		{"POST", "/v2/role-bindings", binding},
		{"POST", decisionsPath + key + "/approve", ""},
		{"POST", decisionsPath + key + "/deny", ""},
	} {
		c.installer.must(403, r[0], r[1], r[2])
	}
	c.installer.must(200, "POST", edge1+"/bundle", c.claim(`"region":"north"`)) // an editor of all projects is no admin
	if c.root.store.Set() != before {
		t.Error("the store has changed")
	}
}

// TestApprovalIsOfTheProposalThatTheAdminSaw lets the installer and another admin change things before a decision.
func TestApprovalIsOfTheProposalThatTheAdminSaw(t *testing.T) {
	c := startClaims(t)
	findings := func() (out []string) {
		var d response.Diagnosis
		parseInto(t, c.root.must(200, "GET", edge1+"/diagnosis", "").body, &d)
		for _, f := range d.Findings {
			if f.Check == "Proposal" {
				out = append(out, f.Message)
			}
		}
		return out
	}
	c.send(withAddresses(`"192.0.2.7"`))
	seen := c.proposal()
	var list response.JoinRequests
	parseInto(t, c.root.must(200, "GET", "/v2/join-requests", "").body, &list)
	diff(t, "list", response.JoinRequests{Requests: []response.JoinRequest{}, Proposals: []response.Proposal{*seen}, TotalProposals: 1}, list)
	diff(t, "findings", []string{"The record may be out of date: the installer's change of gateways waits for an admin's approval."}, findings())

	c.send(withAddresses(`"203.0.113.66"`))
	c.root.must(404, "POST", decisionsPath+seen.Key+"/approve", "")
	c.root.must(204, "POST", decisionsPath+c.proposal().Key+"/deny", "")
	again := c.installer.must(200, "POST", edge1+"/bundle", c.claim(withAddresses(`"203.0.113.66"`)))
	diff(t, "warning", `299 - "an admin has denied the installer's change of gateways"`, again.header.Get("Warning"))
	diff(t, "findings after the denial", []string(nil), findings())

	c.send(withAddresses(`"192.0.2.7"`))
	put := func(fields string) {
		c.root.must(200, "PUT", edge1, `{"metadata":{"name":"edge-1"},`+c.claim(fields)[1:])
	}
	put(withAddresses(`"192.0.2.8"`))
	c.root.must(404, "POST", decisionsPath+seen.Key+"/approve", "")
	put(`"region":"north"`)
	c.root.must(204, "POST", decisionsPath+seen.Key+"/approve", "")
	diff(t, "waiting", []string(nil), c.waiting())
	diff(t, "region", "north", c.record().(map[string]any)["spec"].(map[string]any)["region"])
	if bundle := c.root.must(200, "GET", clustersPath+"/edge-2/bundle", "").body; !strings.Contains(bundle, `"192.0.2.7"`) {
		t.Errorf("the other cluster lacks the approved address: %s", bundle)
	}

	c.send(`"zone":"z"`)
	c.root.must(204, "DELETE", groupPath+"?cascade=true", "")
	c.root.must(204, "DELETE", edge1, "")
	c.root.must(201, "PUT", edge1, `{"metadata":{"name":"edge-1"}}`)
	diff(t, "waiting for a new cluster of the same name", []string(nil), c.waiting())
}

// TestProposalSurvivesRestore restores a backup with a denied proposal into a new store.
func TestProposalSurvivesRestore(t *testing.T) {
	c, restored := startClaims(t), claims{root: start(t)}
	c.send(`"region":"north"`)
	c.root.must(204, "POST", decisionsPath+c.proposal().Key+"/deny", "")
	restored.root.must(200, "POST", "/v2/backup?store="+restored.root.store.Set().StoreID(), c.root.must(200, "GET", "/v2/backup", "").body, "Content-Type: application/octet-stream")
	diff(t, "proposal", c.proposal(), restored.proposal())
}

// TestQuarantinedClusterHasNoProposal checks that an installer can neither set nor end a quarantine, and that
// nobody can approve its proposal during one.
func TestQuarantinedClusterHasNoProposal(t *testing.T) {
	c := startClaims(t)
	c.installer.must(200, "POST", edge1+"/bundle", `{"metadata":{"description":"x","quarantinedAt":"2026-01-01T00:00:00Z"},"spec":{}}`)
	diff(t, "quarantined by its installer", false, c.root.store.Set().IsQuarantined(edge1))
	c.send(`"region":"north"`)
	key := c.proposal().Key
	c.root.must(200, "PUT", edge1+"/quarantine", "")
	c.installer.must(403, "POST", edge1+"/bundle", c.claim(""))
	c.root.must(404, "POST", decisionsPath+key+"/approve", "")
}

// TestAllowance checks which claims an admin's allowance lets pass.
func TestAllowance(t *testing.T) {
	c := startClaims(t)
	const ranges, version = `"gatewayCIDRs":["198.51.100.0/28"]`, `"fields":["istio.version"]`
	second := func(address string) string {
		return strings.Replace(edge1Gateways, `}]`, `},{"name":"in","role":"ingress","addresses":["`+address+`"]}]`, 1)
	}
	for _, test := range []struct {
		allowance, record, claim string
		waits                    []string
	}{
		{`"fields":["zone"]`, "", `"region":"r","zone":"z"`, []string{"region"}},
		{ranges, "", withAddresses(`"192.0.2.1","198.51.100.15"`), nil},
		{ranges, "", withAddresses(`"198.51.100.15","198.51.100.16"`), []string{"gateways"}},
		{ranges, "", withAddresses(`"::ffff:203.0.113.66"`), []string{"gateways"}},
		{ranges, "", withAddresses(`"gateway.example"`), []string{"gateways"}},
		{ranges, "", withAddresses(`"198.51.100.1"],"ports":{"tls":22},"tcpPorts":[`), []string{"gateways"}},
		{ranges, "", second("198.51.100.1"), []string{"gateways"}},
		{ranges + `,"fields":["gateways"]`, "", second("198.51.100.1"), nil},
		{ranges + `,"fields":["gateways"]`, "", second("192.0.2.1"), []string{"gateways"}},
		{`"fields":["gateways"]`, "", second("203.0.113.66"), nil},
		{version, `"istio":{"version":"1.30.0"}`, `"istio":{"version":"1.31.2"}`, nil},
		{version, `"istio":{"version":"1.30.0"}`, `"istio":{"version":"1.29.9"}`, []string{"istio.version"}},
		{version, "", `"istio":{"version":"1.29.9"}`, []string{"istio.version"}},
	} {
		c.allow(200, test.allowance)
		c.root.must(200, "PUT", edge1+"?confirm=true", `{"metadata":{"name":"edge-1"},`+c.claim(test.record)[1:])
		c.send(test.claim)
		diff(t, fmt.Sprint("the fields that wait with ", test), test.waits, c.root.store.Set().Acknowledgment(edge1, intent.ProposalType).Proposal.Fields)
	}
	c.allow(422, `"fields":["labels"]`)
	c.allow(422, `"gatewayCIDRs":["198.51.100.1/8"]`)
}

// TestClusterRegistersWithDefaults lets the installer of a new cluster send its first record.
func TestClusterRegistersWithDefaults(t *testing.T) {
	c := startClaims(t)
	c.root.must(201, "POST", "/v2/role-bindings", `{"metadata":{"name":"new"},"spec":{"role":"installer","cluster":"acme/new",
		"subjects":[{"user":"`+c.issuer.URL+`#installer"}],"allow":{"fields":["network","region"]}}}`)
	r := c.installer.must(201, "POST", clustersPath+"/new/bundle", `{"spec":{"network":"n3","trustDomain":"bank.example"}}`)
	diff(t, "warning", `299 - "the installer's change of trustDomain waits for an admin's approval"`, r.header.Get("Warning"))
	diff(t, "record", parse(t, `{"network":"n3","trustDomain":"cluster.local","clusterDomain":"cluster.local","delivery":"both"}`),
		c.root.must(200, "GET", clustersPath+"/new", "").member(t, "spec"))
	diff(t, "with the allowance of another cluster", []string{`region:  -> "north"`}, c.send(`"region":"north"`))
}

// TestClaimedReleaseRefusesNoWrite lets an installer claim an Istio that does not know a field of an admin's DENY.
func TestClaimedReleaseRefusesNoWrite(t *testing.T) {
	c := startClaims(t)
	c.allow(200, `"fields":["istio.version"]`)
	c.send(`"istio":{"version":"1.29.0"}`)
	r := c.root.must(201, "POST", tgPath+"/istio-resources", istioResource("AuthorizationPolicy", "shop", `{"action":"DENY","rules":[{"from":[{"source":{"trustDomains":["old.example"]}}]}]}`))
	const want = "AuthorizationPolicy.rules[0].from[0].source.trustDomains needs Istio 1.30 or later, and the cluster runs 1.29.0 according to its installer: it may have no effect there"
	if warnings := fmt.Sprint(r.member(t, "warnings")); !strings.Contains(warnings, "on acme/edge-1: "+want) {
		t.Errorf("the warnings are %s, want %s", warnings, want)
	}
	if bundle := c.installer.must(200, "GET", edge1+"/bundle", "").body; !strings.Contains(bundle, "old.example") {
		t.Errorf("the bundle lacks the DENY: %s", bundle)
	}
}

// TestClaimsCantFloodTheStore repeats a claim, and then changes it without end.
func TestClaimsCantFloodTheStore(t *testing.T) {
	c := startClaims(t)
	send := func(i int) int {
		fields := fmt.Sprintf(`"region":"r%d"`, i/2) + fmt.Sprintf(`,"istio":{"revision":"r%d"}`, (i+1)/2) // they change in turn
		return c.installer.do("POST", edge1+"/bundle?confirm=true", c.claim(fields), fmt.Sprint("Idempotency-Key: ", time.Now().UnixNano())).status
	}
	var got []int
	for i := range 12 {
		got = append(got, send(i))
	}
	diff(t, "statuses", []int{200, 200, 200, 200, 200, 200, 200, 200, 200, 200, 409, 409}, got)
	before := c.root.store.Set()
	diff(t, "the last claim again", 200, send(9))
	if c.root.store.Set() != before {
		t.Error("a claim without news was stored")
	}
	c.passed.Add(int64(6 * time.Minute))
	diff(t, "after an interval", []int{200, 409}, []int{send(10), send(11)})

	c.passed.Add(int64(time.Hour))
	var hosts []string
	for i := range 250 {
		hosts = append(hosts, fmt.Sprint(strings.Repeat("long.", 40), "h", i))
	}
	c.installer.must(422, "POST", edge1+"/bundle", c.claim(`"authorities":`+encode(t, hosts)))
}

// TestClaimLeavesRolloutAlone sends a local field while an admin rolls out a change of the same record.
func TestClaimLeavesRolloutAlone(t *testing.T) {
	c := startClaims(t)
	rollout := c.root.must(202, "PUT", edge1+withStrategy(`{"waves":[{"clusters":["acme/edge-2"]}]}`), `{"metadata":{"name":"edge-1"},`+c.claim(withAddresses(`"192.0.2.7"`))[1:]).header.Get("Location")
	diff(t, "waiting", []string{`istio.revision:  -> "canary"`}, c.send(`"istio":{"revision":"canary"}`))
	diff(t, "phase", "Progressing", c.root.must(200, "GET", rollout, "").member(t, "phase"))
}
