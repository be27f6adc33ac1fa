package intentapi_test

import (
	"bufio"
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore"
)

// quotaCallers are an admin, an honest editor of the project shop, and two editors of the project bank.
type quotaCallers struct{ root, shop, bank, alias *server }

// startWithQuota gives the project bank a quota, and a group with a traffic group.
func startWithQuota(t *testing.T, quota string, configure ...func(*intentapi.Config, *raftstore.Config)) (quotaCallers, *accesstest.Issuer) {
	t.Helper()
	s, issuer := startWithAccess(t, configure...)
	c := quotaCallers{
		root: s.withToken(issuer.Token("root")), shop: s.withToken(issuer.Token("editor")),
		bank: s.withToken(issuer.Token("editor-elsewhere")), alias: s.withToken(issuer.Token("alias")),
	}
	for name, role := range map[string]string{"alias": `"editor","project":"bank"`, "alias-views": `"viewer","project":"shop"`} {
		c.root.must(201, "POST", "/v2/role-bindings", `{"metadata":{"name":"`+name+`"},"spec":{"role":`+role+`,"subjects":[{"user":"`+issuer.URL+`#alias"}]}}`)
	}
	c.root.grant("bank", `"namespaces":["bank"],"resourceKinds":["AuthorizationPolicy"],"jwksHosts":["login.example"],"quota":{`+quota+`}`)
	c.bank.must(201, "POST", bankGroups, group("production", "bank"))
	c.bank.must(201, "PUT", bankTG, `{"metadata":{"name":"traffic"}}`)
	return c, issuer
}

// rejection returns the detail of a problem.
func (s *server) rejection(status int, method, path, body string, headers ...string) any {
	s.t.Helper()
	return s.must(status, method, path, body, headers...).member(s.t, "detail")
}

// bulkyResource returns the body of an Istio resource that has about so many bytes, and is for no cluster.
func bulkyResource(version, size int) string {
	return fmt.Sprintf(`{"metadata":{"name":"x"},"spec":{"clusters":{"selector":{"matchLabels":{"no":"such"}}},
		"resource":{"apiVersion":"security.istio.io/v1","kind":"AuthorizationPolicy","metadata":{"name":"x","namespace":"bank"},
		"spec":{"rules":[{"to":[{"operation":{"paths":["/%d/%s"]}}]}]}}}}`, version, strings.Repeat("x", size))
}

func bankService(name, members string) string {
	return `{"metadata":{"name":"` + name + `"},"spec":{"app":"ledger","appLabel":"app=` + name + `","serviceName":"` + name + `","port":8080,"protocol":"HTTP"` + members + `}}`
}

// TestFullHistory checks that the answers which need dropped entries say so.
func TestFullHistory(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	c, _ := startWithQuota(t, "")
	certificate, key, _ := keyPair(t)
	c.root.must(201, "PUT", bankTG+"/inbound-intents/basket", strings.Replace(exposed(certificate, key), `"app":"basket"`, `"app":"ledger"`, 1))
	before := c.root.store.State().Revision().String()
	for i := range 70 {
		if r := c.root.raw("PUT", bankResources+"/x", bulkyResource(i, 1_000_000)); r.status/100 != 2 {
			t.Fatalf("write %d: %d %.500s", i, r.status, r.body)
		}
	}
	horizon := c.root.store.State().HistoryHorizon()
	diff(t, "the warnings of the audit", []string{`299 - "the changes up to revision ` + horizon.String() + ` are no longer kept"`},
		c.shop.must(200, "GET", "/v2/audit", "").header.Values("Warning"))
	diff(t, "a diff", "the history goes back to revision "+(horizon+1).String()+" only", c.root.rejection(410, "GET", "/v2/diff?from="+before, ""))

	answer := c.root.quarantine()
	diff(t, "the keys", []response.ExposedKey{
		{Fingerprint: intent.KeyFingerprint(key), Intent: bankTG + "/inbound-intents/basket", UsedBy: []intent.Path{bankTG + "/inbound-intents/basket"}},
	}, answer.Keys)
	diff(t, "whether these are known to be all", false, answer.HasAllKeys)
}

func TestWatchQuota(t *testing.T) {
	c, issuer := startWithQuota(t, "", func(c *intentapi.Config, _ *raftstore.Config) { c.MaxWatchers = 256 + 16 + 1 })
	first, stop := context.WithCancel(t.Context())
	defer stop()
	open := func(ctx context.Context, s *server, path string) {
		resp, err := s.open(ctx, "GET", path, "")
		if err != nil || resp.StatusCode != 200 {
			t.Fatal(resp, err)
		}
		t.Cleanup(func() { resp.Body.Close() })
	}
	open(first, c.alias, "/v2/status/watch")
	for range 255 {
		open(t.Context(), c.bank, "/v2/watch")
	}
	full := "project bank already has 256 watches on this node, the limit of its quota.watches: close some, or ask another node"
	diff(t, "another watch", full, c.bank.rejection(429, "GET", "/v2/watch", ""))
	c.root.connect("edge-1", "sotw") // which never answers
	diff(t, "a wait for a project that it only views", full, c.alias.rejection(429, "GET", shortPath("status", servicePath)+"?wait=true", ""))

	installer := c.root.withToken(issuer.Token("installer"))
	held := edge1 + "/bundle?watch=true&etag=" + strings.Trim(installer.must(200, "GET", edge1+"/bundle", "").header.Get("ETag"), `"`)
	for range 16 {
		go func() {
			if resp, err := installer.open(t.Context(), "GET", held, ""); err == nil {
				resp.Body.Close()
			}
		}()
	}
	wait.True(t, "the held requests", func() bool {
		return strings.Contains(c.root.raw("GET", "/metrics", "").body, "meshwright_rest_watchers 272")
	})
	diff(t, "an installer", "cluster acme/edge-1 already has 16 watches on this node, the limit for a cluster: close some, or ask another node", installer.rejection(429, "GET", held, ""))

	open(t.Context(), c.shop, "/v2/watch")
	diff(t, "all tenants together", "this node already serves 273 watches, its limit: ask another node, or try again later", c.shop.rejection(429, "GET", "/v2/watch", ""))
	open(t.Context(), c.root, "/v2/watch")

	stop()
	wait.True(t, "a free place", func() bool { return c.bank.status("GET", "/v2/watch", "") == 200 })
	c.root.grant("shop", `"quota":{"watches":1}`)
	diff(t, "a stated quota", "project shop already has 1 watches on this node, the limit of its quota.watches: close some, or ask another node", c.shop.rejection(429, "GET", "/v2/watch", ""))
}

// TestQuotasOfStoredIntents fills each quota with two services.
func TestQuotasOfStoredIntents(t *testing.T) {
	const services = bankTG + "/inbound-intents"
	smallRange := func(_ *intentapi.Config, c *raftstore.Config) {
		c.Settings.VIPv4 = netip.MustParsePrefix("240.241.0.0/25")
	}
	for name, test := range map[string]struct{ quota, members, want string }{
		"addresses by default": {"", "", "3 intents with a virtual address, and its quota.addresses is 2"},
		"intents":              {`"addresses":9,"intents":4`, "", "5 intents, and its quota.intents is 4"},
		"key sets":             {`"addresses":9,"keySets":2`, `,"jwt":[{"issuer":"i","jwksUri":"https://login.example/keys"}]`, "3 jwt entries with a jwksUri, and its quota.keySets is 2"},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := startWithQuota(t, test.quota, smallRange)
			want := "project bank would have " + test.want + ": delete some intents, or ask an admin for a larger quota"
			c.bank.must(201, "POST", services, bankService("a", test.members))
			c.bank.must(202, "POST", services+withStrategy(`{"waves":[{"percent":100}]}`), bankService("b", test.members))
			for _, query := range []string{"", "?dryRun=true", withStrategy(`{"waves":[{"percent":100}]}`)} {
				diff(t, query, want, c.alias.rejection(422, "POST", services+query, bankService("c", test.members)))
			}
			c.shop.must(201, "POST", servicesPath, strings.NewReplacer(`"name":"basket"`, `"name":"cart"`, `"serviceName":"basket"`, `"serviceName":"cart"`).Replace(serviceBody))
			c.root.must(201, "POST", services, bankService("c", test.members))
			c.bank.must(200, "PUT", services+"/c", strings.Replace(bankService("c", test.members), "8080", "8081", 1))
			c.bank.must(204, "DELETE", services+"/c", "")
			c.bank.must(204, "DELETE", services+"/a", "")
			c.bank.must(201, "POST", services, bankService("c", test.members))
		})
	}
	t.Run("bytes", func(t *testing.T) {
		c, _ := startWithQuota(t, `"intentBytes":10000`)
		c.bank.must(201, "PUT", bankResources+"/x", bulkyResource(0, 9000))
		diff(t, "refusal", "project bank would have 10242 bytes of intents, and its quota.intentBytes is 10000: delete some intents, or ask an admin for a larger quota",
			c.bank.rejection(422, "PUT", bankResources+"/x", bulkyResource(0, 10000)))
	})
	t.Run("addresses of admins", func(t *testing.T) {
		c, _ := startWithQuota(t, `"addresses":100`, func(_ *intentapi.Config, c *raftstore.Config) {
			c.Settings.VIPv4 = netip.MustParsePrefix("240.241.0.0/29")
		})
		for _, name := range []string{"a", "b", "c", "d"} { // shop has one of the six
			c.bank.must(201, "POST", services, bankService(name, ""))
		}
		diff(t, "refusal", "the last 1 virtual addresses in 240.241.0.0/29 are reserved for admins: delete some intents, or ask an admin for a larger range",
			c.bank.rejection(422, "POST", services, bankService("e", "")))
		c.root.must(201, "POST", services, bankService("e", ""))
	})
}

func TestIdempotencyKeysOfTenants(t *testing.T) {
	c, _ := startWithQuota(t, "")
	const key, body = "Idempotency-Key: deploy-1", `{"metadata":{"name":"more"}}`
	c.bank.must(201, "POST", bankGroups+"/production/traffic-group-intents", body, key)
	c.shop.must(201, "POST", groupPath+"/traffic-group-intents", body, key)
	c.root.must(201, "POST", clustersPath, body, key)
	c.alias.must(201, "POST", bankGroups+"/production/traffic-group-intents", body, key)
	c.alias.must(409, "POST", bankGroups+"/production/traffic-group-intents", body)
}

// TestConcurrentRequestsOfTenantAreLimited holds up 16 requests of a project. Its next request is
// rejected, whoever sends it, and other callers are served.
func TestConcurrentRequestsOfTenantAreLimited(t *testing.T) {
	const limit = 16
	var toHold atomic.Int64
	holding, proceed := make(chan struct{}), make(chan struct{})
	store := &faultyStore{beforePropose: func() {
		if toHold.Add(-1) >= 0 {
			holding <- struct{}{}
			<-proceed
		}
	}}
	c, _ := startWithQuota(t, "", func(c *intentapi.Config, _ *raftstore.Config) { c.Store, c.QueueTimeout = store, time.Second })
	toHold.Store(limit)
	held := make(chan reply, limit)
	for i := range limit {
		path := fmt.Sprint(bankTG, i)
		go func() { held <- c.bank.raw("PUT", path, namedBody(path, "")) }()
		<-holding
	}

	diff(t, "another user of the project", "project bank already has 16 requests in progress on this node, and none finished within 1s: send fewer requests at a time",
		c.alias.do("GET", servicePath, "").member(t, "detail"))
	diff(t, "the others", []int{204, 200}, []int{c.shop.do("DELETE", accessPath, "").status, c.root.do("GET", bankTG, "").status})

	close(proceed)
	for range limit {
		diff(t, "a held request", 201, (<-held).status)
	}
	c.alias.must(200, "GET", servicePath, "")
}

// TestTenantDeadline gives tenants no time at all. That must not affect admins or watches.
func TestTenantDeadline(t *testing.T) {
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) { c.TenantTimeout = time.Nanosecond })
	root, editor := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	watch, err := editor.open(t.Context(), "GET", "/v2/watch?sinceRevision="+s.store.State().Revision().String(), "")
	if err != nil {
		t.Fatal(err)
	}
	defer watch.Body.Close()

	diff(t, "detail", "the request exceeded the time limit of 1ns for tenants, and nothing was changed: include fewer services in one request, or ask an admin to send it",
		editor.rejection(503, "DELETE", accessPath, ""))
	root.must(204, "DELETE", accessPath, "")

	for events := bufio.NewScanner(watch.Body); !strings.Contains(events.Text(), accessPath); {
		if !events.Scan() {
			t.Fatal("the watch ended before the deletion:", events.Err())
		}
	}
}
