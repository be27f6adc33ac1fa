package intentapi_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/raftstore"
)

const (
	registrationRemedy = ": an admin can update the cluster record, or make the fields writable in the installer's role binding"
	edge1Gateways      = `"gateways":[{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]}]`
)

// registrations holds an admin, edge-1's installer, and a clock that the test controls.
type registrations struct {
	root, installer *server
	issuer          *accesstest.Issuer
	passed          *atomic.Int64
}

func startRegistrations(t *testing.T) registrations {
	t.Helper()
	begin, passed := time.Now().Add(-100*time.Hour), &atomic.Int64{} // the leader does not accept times that are ahead of its own clock
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) {
		c.Now = func() time.Time { return begin.Add(time.Duration(passed.Load())) }
	})
	return registrations{s.withToken(issuer.Token("root")), s.withToken(issuer.Token("installer")), issuer, passed}
}

// registration returns edge-1's cluster record, with the given spec fields overridden.
func (c registrations) registration(fields string) string {
	spec := parse(c.root.t, `{"network":"n1",`+edge1Gateways+`}`).(map[string]any)
	parseInto(c.root.t, "{"+fields+"}", &spec)
	return encode(c.root.t, map[string]any{"spec": spec})
}

// send sends a registration an hour after the last one, and returns the ignored fields.
func (c registrations) send(fields string) []string {
	c.root.t.Helper()
	c.passed.Add(int64(time.Hour))
	c.installer.must(200, "POST", edge1URL+"/bundle?confirm=true", c.registration(fields))
	return c.ignored()
}

func (c registrations) ignored() []string {
	c.root.t.Helper()
	var status response.ClusterStatus
	parseInto(c.root.t, c.root.must(200, "GET", edge1URL+"/status", "").body, &status)
	return status.IgnoredFields
}

func (c registrations) record() any { return c.root.must(200, "GET", edge1URL, "").decoded(c.root.t) }

// allow sets the writable fields of edge-1's installer.
func (c registrations) allow(status int, writable string) {
	c.root.t.Helper()
	c.root.must(status, "PUT", "/v2/role-bindings/installer", `{"metadata":{"name":"installer"},"spec":{"role":"installer","cluster":"acme/edge-1",
		"subjects":[{"user":"`+c.issuer.URL+`#installer"}],"allow":{`+writable+`}}}`)
}

func withAddresses(addresses string) string {
	return strings.Replace(edge1Gateways, `"192.0.2.1"`, addresses, 1)
}

// TestDisallowedFieldsAreIgnored has an installer send each field that could affect another cluster.
func TestDisallowedFieldsAreIgnored(t *testing.T) {
	c := startRegistrations(t)
	record, bundles, revision := c.record(), c.root.bundles(""), c.root.store.State().Revision()
	for fields, want := range map[string][]string{
		`"region":"north","zone":"n-1"`:          {"region", "zone"},
		`"allowUnauthenticated":true`:            {"allowUnauthenticated"},
		`"probes":"disabled"`:                    {"probes"},
		`"reportFailedCalls":true`:               {"reportFailedCalls"},
		`"failedCallsAddress":"spy.example:80"`:  {"failedCallsAddress"},
		`"network":"n2"`:                         {"network"},
		`"trustDomain":"bank.example"`:           {"trustDomain"},
		`"clusterDomain":"k8s.local"`:            {"clusterDomain"},
		`"dns":{}`:                               {"dns"},
		`"configSourceHosts":["hub.example"]`:    {"configSourceHosts"},
		`"dataPlane":"ambient","delivery":"xds"`: {"dataPlane", "delivery"},
		`"istio":{"version":"1.10.0"}`:           {"istio.version"},
		`"istio":{"rootNamespace":"shop"}`:       {"istio.rootNamespace"},
		withAddresses(`"203.0.113.66"`):          {"gateways"},
		``:                                       nil,
	} {
		diff(t, "the ignored fields for "+fields, want, c.send(fields))
	}
	answer := c.installer.must(200, "POST", edge1URL+"/bundle", c.registration(`"region":"north","zone":"n-1"`))
	diff(t, "warning", []string{"ignored the installer's change to region, zone" + registrationRemedy}, headerWarnings(t, answer))
	diff(t, "the installer's bundle", c.installer.must(200, "GET", edge1URL+"/bundle", "").body, answer.body)
	diff(t, "record", record, c.record())
	diff(t, "bundles", bundles, c.root.bundles(""))
	diff(t, "revision", revision, c.root.store.State().Revision())

	diff(t, "beside local fields", []string{"region"}, c.send(`"region":"north","ipFamilies":["IPv4"],"istio":{"revision":"canary"}`))
	spec := record.(map[string]any)["spec"].(map[string]any)
	spec["ipFamilies"], spec["istio"] = []any{"IPv4"}, map[string]any{"revision": "canary"}
	diff(t, "the record with local fields", spec, c.record().(map[string]any)["spec"])
}

// TestInstallerHasNoOtherWayToItsRecord has an installer try to write its cluster record, its labels and its
// writable fields through all other routes.
func TestInstallerHasNoOtherWayToItsRecord(t *testing.T) {
	c := startRegistrations(t)
	c.send(`"region":"north"`)
	c.root.must(201, "PUT", "/v2/role-bindings/both", `{"spec":{"role":"editor","project":"*","subjects":[{"user":"`+c.issuer.URL+`#installer"}]}}`)
	before := c.root.store.State()
	const cluster = `{"metadata":{"labels":{"tier":"core"}},"spec":{"region":"north"}}`
	const binding = `{"metadata":{"name":"more"},"spec":{"role":"installer","cluster":"acme/edge-1","subjects":[{"user":"x"}],"allow":{"fields":["region"]}}}`
	for _, r := range [][3]string{
		{"POST", edge1URL + "/bundle", cluster},
		{"PUT", edge1URL, documentAt(edge1, `{"spec":{"region":"north"}}`)},
		{"POST", edge1URL + "/rollback", `{"to":"1"}`},
		{"POST", edge1URL + "/add", `{"cluster":` + cluster + `}`},
		{"POST", "/v2/apply", documentAt(edge1, `{"spec":{"region":"north"}}`)},
		{"PUT", "/v2/role-bindings/installer", binding},
	} {
		c.installer.must(403, r[0], r[1], r[2])
	}
	c.installer.must(403, "PATCH", edge1URL, `{"spec":{"region":"north"}}`, mergePatchHeader)
	c.installer.must(200, "POST", edge1URL+"/bundle", c.registration(`"region":"north"`)) // an editor of all projects is not an admin
	if c.root.store.State() != before {
		t.Error("the store has changed")
	}
}

// TestIgnoredFieldsInStatus checks that an ignored field is listed until the cluster record has the value that
// the installer sent, or is deleted.
func TestIgnoredFieldsInStatus(t *testing.T) {
	c := startRegistrations(t)
	c.send(`"region":"north","zone":"n-1"`)
	c.root.must(200, "PATCH", edge1URL, `{"spec":{"region":"north","zone":"other"}}`, mergePatchHeader)
	diff(t, "after an admin's write", []string{"zone"}, c.ignored())

	c.send(`"zone":"z"`)
	c.root.must(200, "DELETE", groupPath+"?cascade=true", "")
	c.root.must(200, "DELETE", edge1URL, "")
	c.root.must(201, "PUT", edge1URL, emptySpec)
	diff(t, "ignored for a new cluster of the same name", []string(nil), c.ignored())
}

// TestIgnoredFieldsSurviveRestore restores a backup into a new store.
func TestIgnoredFieldsSurviveRestore(t *testing.T) {
	c, restored := startRegistrations(t), registrations{root: start(t)}
	c.send(`"region":"north"`)
	restored.root.must(200, "POST", "/v2/backup?store="+restored.root.store.State().StoreID(), c.root.must(200, "GET", "/v2/backup", "").body, "Content-Type: application/octet-stream")
	diff(t, "ignored", []string{"region"}, restored.ignored())
}

// TestRegistrationCantChangeQuarantine checks that an installer can neither start nor end a quarantine.
func TestRegistrationCantChangeQuarantine(t *testing.T) {
	c := startRegistrations(t)
	c.installer.must(200, "POST", edge1URL+"/bundle", `{"metadata":{"description":"x","quarantinedAt":"2026-01-01T00:00:00Z"},"spec":{}}`)
	diff(t, "quarantined by its installer", false, c.root.store.State().IsShutOut(edge1))
	c.root.must(200, "PUT", edge1URL+"/quarantine", "")
	c.installer.must(403, "POST", edge1URL+"/bundle", c.registration(""))
}

// TestWritableFields checks which registrations the writable fields allow.
func TestWritableFields(t *testing.T) {
	c := startRegistrations(t)
	const ranges, version = `"gatewayCIDRs":["198.51.100.0/28"]`, `"fields":["istio.version"]`
	second := func(address string) string {
		return strings.Replace(edge1Gateways, `}]`, `},{"name":"in","role":"ingress","addresses":["`+address+`"]}]`, 1)
	}
	for _, test := range []struct {
		writable, record, registration string
		ignored                        []string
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
		c.allow(200, test.writable)
		c.root.must(200, "PUT", edge1URL+"?confirm=true", `{`+c.registration(test.record)[1:])
		diff(t, fmt.Sprint("the ignored fields with ", test), test.ignored, c.send(test.registration))
	}
	c.allow(422, `"fields":["labels"]`)
	c.allow(422, `"gatewayCIDRs":["198.51.100.1/8"]`)
}

// TestClusterRegistersWithDefaults has a new cluster's installer send the first cluster record.
func TestClusterRegistersWithDefaults(t *testing.T) {
	c := startRegistrations(t)
	c.root.must(201, "PUT", "/v2/role-bindings/new", `{"spec":{"role":"installer","cluster":"acme/new",
		"subjects":[{"user":"`+c.issuer.URL+`#installer"}],"allow":{"fields":["network","region"]}}}`)
	r := c.installer.must(201, "POST", "/v2/clusters/acme~new/bundle", `{"spec":{"network":"n3","trustDomain":"bank.example"}}`)
	diff(t, "warning", `299 - "ignored the installer's change to trustDomain`+registrationRemedy+`"`, r.header.Get("Warning"))
	diff(t, "record", parse(t, `{"network":"n3","trustDomain":"cluster.local","reportFailedCalls":false}`),
		c.root.must(200, "GET", acmePrefix+"new", "").member(t, "spec"))
	diff(t, "with the allowance of another cluster", []string{"region"}, c.send(`"region":"north"`))
}

// TestClaimedReleaseRefusesNoWrite has an installer report an Istio version that does not support a field in an
// admin's DENY policy.
func TestClaimedReleaseRefusesNoWrite(t *testing.T) {
	c := startRegistrations(t)
	c.allow(200, `"fields":["istio.version"]`)
	c.send(`"istio":{"version":"1.29.0"}`)
	c.root.must(201, "PUT", groupPath+"/istio-resources/x", istioResource("AuthorizationPolicy", "shop", `{"action":"DENY","rules":[{"from":[{"source":{"trustDomains":["old.example"]}}]}]}`))
	if bundle := c.installer.must(200, "GET", edge1URL+"/bundle", "").body; !strings.Contains(bundle, "old.example") {
		t.Errorf("the bundle lacks the DENY: %s", bundle)
	}
}

// TestRegistrationsCantFloodTheStore repeats a registration, and then keeps changing it.
func TestRegistrationsCantFloodTheStore(t *testing.T) {
	c := startRegistrations(t)
	send := func(i int) int {
		fields := fmt.Sprintf(`"region":"r%d"`, i/2) + fmt.Sprintf(`,"istio":{"revision":"r%d"}`, (i+1)/2) // the two fields change alternately
		return c.installer.do("POST", edge1URL+"/bundle?confirm=true", c.registration(fields), fmt.Sprint("Idempotency-Key: ", time.Now().UnixNano())).status
	}
	var got []int
	for i := range 12 {
		got = append(got, send(i))
	}
	diff(t, "statuses", []int{200, 200, 200, 200, 200, 200, 200, 200, 200, 200, 409, 409}, got)
	before := c.root.store.State()
	diff(t, "the last claim again", 200, send(9))
	if c.root.store.State() != before {
		t.Error("a claim without news was stored")
	}
	c.passed.Add(int64(6 * time.Minute))
	diff(t, "after an interval", []int{200, 409}, []int{send(10), send(11)})
}

// TestRegistrationKeepsOmittedFields sends part of a record in each form, as an admin and as an installer that may
// write all of the fields involved.
func TestRegistrationKeepsOmittedFields(t *testing.T) {
	const (
		stored = `{"metadata":{"description":"d","labels":{"tier":"edge"}},"spec":{"network":"n1","zone":"z","delivery":"xds",
			"trustDomain":"cluster.local","reportFailedCalls":false,
			"configSourceHosts":["edge-1.example"],"allowUnauthenticated":true,"istio":{"version":"1.31.0"},` + edge1Gateways + `}}`
		fields = `"spec":{"region":"eu","zone":null,"istio":{"revision":"canary"}}}`
	)
	c := startRegistrations(t)
	c.allow(200, `"fields":["region","zone","gateways","configSourceHosts"]`)
	content := func() map[string]any {
		record := asMap(c.record())
		metadata := asMap(record["metadata"])
		return map[string]any{"description": metadata["description"], "labels": metadata["labels"], "spec": record["spec"]}
	}
	for role, s := range map[string]*server{"admin": c.root, "installer": c.installer} {
		for _, body := range []string{
			`{` + fields,
			`{"metadata":{"name":"edge-1"},` + fields,
			`{"apiVersion":"meshwright.io/v1","kind":"Cluster","metadata":{"name":"acme/edge-1"},` + fields,
		} {
			c.root.must(200, "PUT", edge1URL+"?confirm=true", stored)
			want := content()
			spec := asMap(want["spec"])
			spec["region"], asMap(spec["istio"])["revision"] = "eu", "canary"
			delete(spec, "zone")

			diff(t, role+": warnings", []string(nil), headerWarnings(t, s.must(200, "POST", edge1URL+"/bundle", body)))
			diff(t, role+" sends "+body, want, content())
		}
	}
}

// TestRegistrationKeepsKeptPolicies lets an installer omit the list, and then replace it, with and without the right to write gateways.
func TestRegistrationKeepsKeptPolicies(t *testing.T) {
	record := func(address, kept string) string {
		return `{"spec":{"gateways":[{"name":"in","role":"ingress","addresses":["` + address + `"]` + kept + `}]}}`
	}
	const own, claimed = `,"keptPolicies":[{"name":"own","action":"DENY"}]`, `,"keptPolicies":[{"name":"claimed","action":"ALLOW"}]`
	c := startRegistrations(t)
	gatewaysAfter := func(s *server, method, url, body string) any {
		diff(t, "the warnings for "+body, []string(nil), headerWarnings(t, s.must(200, method, url, body)))
		return asMap(asMap(c.record())["spec"])["gateways"]
	}
	moved := gatewaysAfter(c.root, "PUT", edge1URL+"?confirm=true", record("192.0.2.2", own))
	original := gatewaysAfter(c.root, "PUT", edge1URL+"?confirm=true", record("192.0.2.1", own))

	for _, kept := range []string{"", claimed} {
		diff(t, "the gateways", original, gatewaysAfter(c.installer, "POST", edge1URL+"/bundle", record("192.0.2.1", kept)))
	}
	c.allow(200, `"fields":["gateways"]`)
	diff(t, "the moved gateways", moved, gatewaysAfter(c.installer, "POST", edge1URL+"/bundle", record("192.0.2.2", claimed)))
}

// TestRegistrationWithDocument sends back the document that the hub prints, and then documents that are not allowed.
func TestRegistrationWithDocument(t *testing.T) {
	const yaml = "Content-Type: application/yaml"
	c := startRegistrations(t)
	c.root.must(200, "PATCH", edge1URL, `{"metadata":{"labels":{"tier":"edge"}}}`, mergePatchHeader)
	printed, record := c.root.must(200, "GET", edge1URL, "", "Accept: application/yaml").body, c.record()
	c.root.must(200, "POST", edge1URL+"/bundle", printed, yaml)
	c.installer.must(200, "POST", edge1URL+"/bundle", printed, yaml)
	diff(t, "ignored", []string(nil), c.ignored())

	for _, test := range []struct {
		old, next string
		status    int
	}{
		{"network: n1", "network: n2", 200},
		{"tier: edge", "tier: core", 403},
		{"tier: edge", "tier: null", 403},
		{"acme/edge-1", "acme/edge-2", 422},
		{"acme/edge-1", "other/edge-1", 422},
		{"kind: Cluster", "kind: Project", 400},
		{"network:", "networks:", 400},
		{"spec:", "state: {a: b}\nspec:", 400},
	} {
		c.installer.must(test.status, "POST", edge1URL+"/bundle", strings.Replace(printed, test.old, test.next, 1), yaml)
	}
	diff(t, "ignored", []string{"network"}, c.ignored())
	diff(t, "record", record, c.record())
}

// TestRegistrationReturnsWarnings compares the warnings of a registration with those of its dry run.
func TestRegistrationReturnsWarnings(t *testing.T) {
	c := startRegistrations(t)
	const body = `{"spec":{"gateways":[]}}`
	var preview response.Preview
	parseInto(t, c.root.must(200, "POST", edge1URL+"/bundle?dryRun=true", body).body, &preview)
	if len(preview.Warnings) == 0 {
		t.Fatal("removing the gateway causes no warning")
	}
	diff(t, "warnings", warning.Strings(preview.Warnings), headerWarnings(t, c.root.must(200, "POST", edge1URL+"/bundle?confirm=true", body)))
}
