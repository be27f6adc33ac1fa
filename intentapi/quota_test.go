package intentapi_test

import (
	"bufio"
	"context"
	"fmt"
	"net/netip"
	"slices"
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

// quotaCallers holds an admin, a well-behaved editor of the project "shop", and two editors of the project
// "bank".
type quotaCallers struct{ root, shop, bank, alias *server }

// startWithQuota gives the project bank a quota, and a group.
func startWithQuota(t *testing.T, quota string, configure ...func(*intentapi.Config, *raftstore.Config)) (quotaCallers, *accesstest.Issuer) {
	t.Helper()
	s, issuer := startWithAccess(t, configure...)
	c := quotaCallers{
		root: s.withToken(issuer.Token("root")), shop: s.withToken(issuer.Token("editor")),
		bank: s.withToken(issuer.Token("editor-elsewhere")), alias: s.withToken(issuer.Token("alias")),
	}
	for name, role := range map[string]string{"alias": `"editor","project":"bank"`, "alias-views": `"viewer","project":"shop"`} {
		c.root.must(201, "PUT", "/v2/role-bindings/"+name, `{"spec":{"role":`+role+`,"subjects":[{"user":"`+issuer.URL+`#alias"}]}}`)
	}
	c.root.grant("bank", `"namespaces":["bank"],"resourceKinds":["AuthorizationPolicy"],"jwksHosts":["login.example"],"quota":{`+quota+`}`)
	c.bank.must(201, "PUT", bankGroups+"/production", group("production", "bank"))
	return c, issuer
}

// rejection sends a request that must fail with status, and returns the problem's detail.
func (s *server) rejection(status int, method, path, body string, headers ...string) any {
	s.t.Helper()
	return s.must(status, method, path, body, headers...).member(s.t, "detail")
}

// bulkyResource returns the body of an IstioResource of roughly size bytes that selects no cluster.
func bulkyResource(version, size int) string {
	return fmt.Sprintf(`{"metadata":{"name":"x"},"spec":{"selector":{"no":"such"},
		"resource":{"apiVersion":"security.istio.io/v1","kind":"AuthorizationPolicy","metadata":{"name":"x","namespace":"bank"},
		"spec":{"rules":[{"to":[{"operation":{"paths":["/%d/%s"]}}]}]}}}}`, version, strings.Repeat("x", size))
}

func bankService(name, members string) string {
	return `{"metadata":{"name":"` + name + `"},"spec":{"app":"ledger","labels":{"app":"` + name + `"},"serviceName":"` + name + `","port":8080,"targetPort":8080,"protocol":"HTTP"` + members + `}}`
}

// TestFullHistory checks that responses that depend on dropped history entries report that the entries are
// gone.
func TestFullHistory(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	c, _ := startWithQuota(t, "")
	certificate, key, _ := keyPair(t)
	c.root.must(201, "PUT", bankGroup+"/services/basket", strings.Replace(exposed(certificate, key), `"app":"basket"`, `"app":"ledger"`, 1))
	before := c.root.store.State().Revision().String()
	for i := range 70 {
		if r := c.root.raw("PUT", bankResources+"/x", bulkyResource(i, 1_000_000)); r.status/100 != 2 {
			t.Fatalf("write %d: %d %.500s", i, r.status, r.body)
		}
	}
	horizon := c.root.store.State().HistoryHorizon()
	oldest := slices.Collect(c.root.store.State().History())
	start := "the oldest available revision is " + (horizon + 1).String() + " (" + oldest[len(oldest)-1].At.Format(time.RFC3339) + ")"
	diff(t, "the warnings of the history", []string{`299 - "earlier changes are no longer retained: ` + start + `"`},
		c.shop.must(200, "GET", "/v2/history", "").header.Values("Warning"))
	diff(t, "the warnings of a bundle's revisions",
		[]string{"earlier changes are no longer retained: the oldest available revision is " + (horizon + 1).String()},
		headerWarnings(t, c.root.must(200, "GET", edge1URL+"/bundle/revisions", "")))
	var periods response.CallerPeriods
	parseInto(t, c.root.must(200, "GET", "/v2/caller-periods?service=service/bank/production/basket&from="+before, "").body, &periods)
	diff(t, "the callers of a period", "The history doesn't reach back before revision "+horizon.String()+", so the answer starts there.", periods.Notes[0])
	diff(t, "a diff", "the history does not go back to revision "+before+": "+start, c.root.rejection(410, "GET", "/v2/diff?from="+before, ""))

	answer := c.root.quarantine()
	diff(t, "the keys", []response.ExposedKey{
		{Fingerprint: intent.KeyFingerprint(key), Intent: bankGroup + "/services/basket", UsedBy: []intent.Path{bankGroup + "/services/basket"}},
	}, answer.Keys)
	diff(t, "whether these are known to be all", false, answer.HasAllKeys)
}

func TestWatchQuota(t *testing.T) {
	c, issuer := startWithQuota(t, "", func(c *intentapi.Config, _ *raftstore.Config) { c.MaxWatchers = 256 + 1 })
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
	full := "project bank has reached 256 open watches on this node, which is the limit in its quota.watches; close a watch, or use another node"
	diff(t, "another watch", full, c.bank.rejection(429, "GET", "/v2/watch", ""))
	c.root.connect("edge-1", "sotw") // this istiod never responds
	diff(t, "a wait for a project that it only views", full, c.alias.rejection(429, "GET", servicePath+"/status?wait=true", ""))

	open(t.Context(), c.shop, "/v2/watch") // the last one for projects
	installer := c.root.withToken(issuer.Token("installer"))
	held := edge1URL + "/bundle?watch=true&etag=" + strings.Trim(installer.must(200, "GET", edge1URL+"/bundle", "").header.Get("ETag"), `"`)
	for range 16 {
		go func() {
			if resp, err := installer.open(t.Context(), "GET", held, ""); err == nil {
				resp.Body.Close()
			}
		}()
	}
	wait.True(t, "the held requests", func() bool {
		return strings.Contains(c.root.raw("GET", "/metrics", "").body, "meshwright_rest_watchers 273")
	})
	diff(t, "an installer", "cluster acme/edge-1 has reached 16 open watches on this node, which is the limit for a cluster; close a watch, or use another node", installer.rejection(429, "GET", held, ""))

	diff(t, "all tenants together", "this node has reached its limit of 257 watches; use another node, or try again later", c.shop.rejection(429, "GET", "/v2/watch", ""))
	open(t.Context(), c.root, "/v2/watch")

	stop()
	wait.True(t, "a free place", func() bool { return c.bank.status("GET", "/v2/watch", "") == 200 })
	c.root.grant("shop", `"quota":{"watches":1}`)
	diff(t, "a stated quota", "project shop has reached 1 open watches on this node, which is the limit in its quota.watches; close a watch, or use another node", c.shop.rejection(429, "GET", "/v2/watch", ""))
}

// TestQuotasOfStoredIntents fills each quota with two services.
func TestQuotasOfStoredIntents(t *testing.T) {
	const services = bankGroup + "/services"
	smallRange := func(_ *intentapi.Config, c *raftstore.Config) {
		c.Settings.VIPv4 = netip.MustParsePrefix("240.241.0.0/25")
	}
	for name, test := range map[string]struct{ quota, members, want string }{
		"addresses by default": {"", "", "3 intents with a virtual address, which exceeds its quota.addresses of 2"},
		"intents":              {`"addresses":9,"intents":3`, "", "4 intents, which exceeds its quota.intents of 3"},
		"key sets":             {`"addresses":9,"keySets":2`, `,"jwt":[{"issuer":"i","jwksUri":"https://login.example/keys"}]`, "3 jwt entries with a jwksUri, which exceeds its quota.keySets of 2"},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := startWithQuota(t, test.quota, smallRange)
			want := "project bank would have " + test.want + ": delete some intents, or ask an admin for a larger quota"
			c.bank.must(201, "PUT", services+"/a", bankService("a", test.members))
			rollout := c.bank.must(202, "PUT", services+"/b"+withStrategy(`{"waves":[{"percent":100}]}`), bankService("b", test.members)).header.Get("Location")
			c.bank.must(200, "POST", rollout+"/complete", "")
			for _, query := range []string{"", "?dryRun=true", withStrategy(`{"waves":[{"percent":100}]}`)} {
				diff(t, query, want, c.alias.rejection(422, "PUT", services+"/c"+query, bankService("c", test.members)))
			}
			c.shop.must(201, "PUT", servicesPath+"/cart", strings.NewReplacer(`"name":"basket"`, `"name":"cart"`, `"serviceName":"basket"`, `"serviceName":"cart"`).Replace(serviceBody))
			c.root.must(201, "PUT", services+"/c", bankService("c", test.members))
			c.bank.must(200, "PUT", services+"/c", strings.Replace(bankService("c", test.members), "8080", "8081", 1))
			c.bank.must(200, "DELETE", services+"/c", "")
			c.bank.must(200, "DELETE", services+"/a", "")
			c.bank.must(201, "PUT", services+"/c", bankService("c", test.members))
		})
	}
	t.Run("bytes", func(t *testing.T) {
		c, _ := startWithQuota(t, `"intentBytes":10000`)
		c.bank.must(201, "PUT", bankResources+"/x", bulkyResource(0, 9000))
		diff(t, "refusal", "project bank would have 10277 bytes of intents, which exceeds its quota.intentBytes of 10000: delete some intents, or ask an admin for a larger quota",
			c.bank.rejection(422, "PUT", bankResources+"/x", bulkyResource(0, 10000)))
	})
	t.Run("text that only a document has", func(t *testing.T) {
		c, _ := startWithQuota(t, `"intentBytes":10000`)
		c.bank.must(201, "PUT", services+"/a", bankService("a", ""))
		url := urlOf(services + "/a")
		patch := func(repetitions int) string {
			return `{"spec":{"clients":[{"name":"ledger","allow":[{"ports":[80],"emco":{"emptyLists":["url"` + strings.Repeat(`,"url"`, repetitions) + `]}}]}]}}`
		}
		c.bank.must(200, "PATCH", url+"?confirm=true", patch(0), mergePatchHeader)
		got := fmt.Sprint(c.bank.rejection(422, "PATCH", url, patch(3000), mergePatchHeader))
		diff(t, got, true, strings.Contains(got, "exceeds its quota.intentBytes of 10000"))
	})
	t.Run("addresses of admins", func(t *testing.T) {
		c, _ := startWithQuota(t, `"addresses":100`, func(_ *intentapi.Config, c *raftstore.Config) {
			c.Settings.VIPv4 = netip.MustParsePrefix("240.241.0.0/29")
		})
		for _, name := range []string{"a", "b", "c", "d"} { // shop uses one of the six addresses
			c.bank.must(201, "PUT", services+"/"+name, bankService(name, ""))
		}
		diff(t, "refusal", "the last 1 virtual addresses in 240.241.0.0/29 are reserved for admins: delete some intents, or ask an admin for a larger range",
			c.bank.rejection(422, "PUT", services+"/e", bankService("e", "")))
		c.root.must(201, "PUT", services+"/e", bankService("e", ""))
	})
}

func TestIdempotencyKeysOfTenants(t *testing.T) {
	c, _ := startWithQuota(t, "")
	const key = "Idempotency-Key: deploy-1"
	const ifAbsent = "If-None-Match: *"
	c.bank.must(201, "PUT", bankGroups+"/more", emptySpec, ifAbsent, key)
	c.shop.must(201, "PUT", groupsPath+"/more", emptySpec, ifAbsent, key)
	c.root.must(201, "PUT", acmePrefix+"more", emptySpec, ifAbsent, key)
	c.alias.must(200, "PUT", bankGroups+"/more", emptySpec, ifAbsent, key)
	c.alias.must(412, "PUT", bankGroups+"/more", emptySpec, ifAbsent)
}

// TestConcurrentRequestsOfTenantAreLimited blocks 16 requests from one project. The project's next request is
// rejected regardless of who sends it, while other callers are still served.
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
		path := fmt.Sprint(bankGroup, i)
		go func() { held <- c.bank.raw("PUT", path, bodyAt(path, "")) }()
		<-holding
	}

	diff(t, "another user of the project", "project bank already has 16 requests in progress on this node, and none finished within 1s; send fewer concurrent requests",
		c.alias.do("GET", servicePath, "").member(t, "detail"))
	diff(t, "the others", []int{200, 200}, []int{c.shop.do("DELETE", accessPath, "").status, c.root.do("GET", bankGroup, "").status})

	close(proceed)
	for range limit {
		diff(t, "a held request", 201, (<-held).status)
	}
	c.alias.must(200, "GET", servicePath, "")
}

// TestTenantDeadline sets the tenants' timeout so low that it always expires. This must not affect admins or
// watches.
func TestTenantDeadline(t *testing.T) {
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) { c.TenantTimeout = time.Nanosecond })
	root, editor := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	watch, err := editor.open(t.Context(), "GET", "/v2/watch?sinceRevision="+s.store.State().Revision().String(), "")
	if err != nil {
		t.Fatal(err)
	}
	defer watch.Body.Close()

	diff(t, "detail", "the request exceeded the time limit of 1ns for tenants, and nothing was changed: include fewer services in one request, with a separate apply set for each part of an apply, or ask an admin to send it",
		editor.rejection(503, "DELETE", accessPath, ""))
	diff(t, "the detail for a read", "the request exceeded the time limit of 1ns for tenants: try again, or ask an admin to send it",
		editor.rejection(503, "GET", "/v2/calls?app=web", ""))
	root.must(200, "DELETE", accessPath, "")

	for events := bufio.NewScanner(watch.Body); !strings.Contains(events.Text(), servicePath); {
		if !events.Scan() {
			t.Fatal("the watch ended before the deletion:", events.Err())
		}
	}
}
