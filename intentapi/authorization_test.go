package intentapi_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/raftstore"
)

// Paths of a second project. Most tests use only the first one.
const (
	bankGroups    = "/v2/projects/bank/composite-apps/ledger/v1/deployment-intent-groups"
	bankTG        = bankGroups + "/production/traffic-group-intents/traffic"
	bankResources = bankTG + "/istio-resources"
	bankInbound   = bankTG + "/inbound-intents/ledger"
)

func group(name, namespace string) string {
	return `{"metadata":{"name":"` + name + `"},"spec":{"namespace":"` + namespace + `","placements":[{"app":"ledger","clusters":[{"clusterProvider":"acme","cluster":"edge-1"}]}]}}`
}

// istioResource returns the body of an Istio resource for edge-1.
func istioResource(kind, namespace, spec string) string {
	api := "networking.istio.io/v1"
	if kind == "AuthorizationPolicy" {
		api = "security.istio.io/v1"
	}
	return fmt.Sprintf(`{"metadata":{"name":"x"},"spec":{"clusters":{"clusters":[{"clusterProvider":"acme","cluster":"edge-1"}]},
		"resource":{"apiVersion":%q,"kind":%q,"metadata":{"name":"x","namespace":%q},"spec":%s}}}`, api, kind, namespace, spec)
}

// TestRolesAreConfined checks that an editor of one project can't gain power over
// other projects with what it writes.
func TestRolesAreConfined(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, editor, installer := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor-elsewhere")), s.withToken(issuer.Token("installer"))
	editor.must(201, "POST", bankGroups, group("production", "bank"))
	editor.must(201, "POST", bankTG[:strings.LastIndexByte(bankTG, '/')], `{"metadata":{"name":"traffic"}}`)
	root.must(201, "POST", bankGroups, group("shared", "shop"))
	root.must(201, "POST", tgPath+"/istio-resources", istioResource("AuthorizationPolicy", "attic", `{}`))

	entry := func(exportTo string) string {
		return `{"hosts":["www.example.com"],"ports":[{"number":443,"name":"tls","protocol":"TLS"}],"resolution":"DNS"` + exportTo + `}`
	}
	labeled := `{"metadata":{"name":"edge-1","labels":{"tier":"core"}},"spec":{}}`
	for name, test := range map[string]struct {
		caller       *server
		method, path string
		body         string
		want         string // the field that is refused; "" when it is carried out
	}{
		"a namespace of its own":                    {editor, "POST", bankGroups, group("a", "vault"), ""},
		"another project's namespace":               {editor, "POST", bankGroups, group("b", "shop"), "/spec/namespace"},
		"a namespace with another's Istio resource": {editor, "POST", bankGroups, group("b", "attic"), "/spec/namespace"},
		"Istio's namespace":                         {editor, "POST", bankGroups, group("b", "istio-system"), "/spec/namespace"},
		"Kubernetes' namespace":                     {editor, "POST", bankGroups, group("b", "kube-system"), "/spec/namespace"},
		"a change to another's namespace":           {editor, "PUT", bankGroups + "/production", group("production", "shop"), "/spec/namespace"},
		"a namespace that an admin lets it share":   {editor, "PUT", bankGroups + "/shared", strings.Replace(group("shared", "shop"), "ledger", "books", 1), ""},

		"a resource in its own namespace":                  {editor, "PUT", bankResources + "/x", istioResource("AuthorizationPolicy", "bank", `{"action":"DENY","rules":[{}]}`), ""},
		"a resource in another namespace":                  {editor, "PUT", bankResources + "/x", istioResource("AuthorizationPolicy", "elsewhere", `{}`), "/spec/resource"},
		"a resource that is exported to all":               {editor, "PUT", bankResources + "/x", istioResource("ServiceEntry", "bank", entry("")), "/spec/resource"},
		"a resource that is not exported":                  {editor, "PUT", bankResources + "/x", istioResource("ServiceEntry", "bank", entry(`,"exportTo":["."]`)), ""},
		"a resource that is exported to another namespace": {editor, "PUT", bankResources + "/x", istioResource("ServiceEntry", "bank", entry(`,"exportTo":[".","shop"]`)), "/spec/resource"},
		"a resource for gateways":                          {editor, "PUT", bankResources + "/x", istioResource("Gateway", "bank", `{}`), "/spec/resource"},
		"a resource for all, by an editor of all projects": {s.withToken(issuer.Token("editor-everywhere")), "PUT", bankResources + "/y", strings.ReplaceAll(istioResource("ServiceEntry", "bank", entry("")), `"x"`, `"y"`), ""},

		"an installer's own cluster":      {installer, "POST", clustersPath + "/edge-1/bundle", `{"spec":{"network":"n3"}}`, ""},
		"labels by which apps are placed": {installer, "POST", clustersPath + "/edge-1/bundle", labeled, "/metadata/labels"},
	} {
		t.Run(name, func(t *testing.T) {
			dry := test.caller.do(test.method, test.path+"?dryRun=true", test.body)
			r := test.caller.do(test.method, test.path, test.body)
			if test.want == "" {
				if r.status/100 != 2 || dry.status != 200 {
					t.Errorf("%d, in a dry run %d: %s", r.status, dry.status, r.body)
				}
				return
			}
			if r.status != 403 || dry.status != 403 {
				t.Fatalf("%d, in a dry run %d: %s", r.status, dry.status, r.body)
			}
			diff(t, "field", test.want, r.problem(t).(map[string]any)["errors"].([]any)[0].(map[string]any)["field"])
		})
	}
}

// TestConcurrentNamespaceClaims lets editors of two projects claim one namespace at
// the same time.
func TestConcurrentNamespaceClaims(t *testing.T) {
	s, issuer := startWithAccess(t)
	for i := range 10 {
		body := group(fmt.Sprint("group-", i), fmt.Sprint("namespace-", i))
		statuses := make([]int, 2)
		var both sync.WaitGroup
		for j, at := range []struct{ editor, groups string }{{"editor", groupPath[:strings.LastIndexByte(groupPath, '/')]}, {"editor-elsewhere", bankGroups}} {
			both.Go(func() { statuses[j] = s.withToken(issuer.Token(at.editor)).do("POST", at.groups, body).status })
		}
		both.Wait()
		slices.Sort(statuses)
		diff(t, "statuses", []int{201, 403}, statuses)
	}
}

// TestTransactionRoles checks that a transaction needs the roles of each of its
// operations.
func TestTransactionRoles(t *testing.T) {
	s, issuer := startWithAccess(t)
	editor := s.withToken(issuer.Token("editor"))
	own := op("POST", groupPath+"/traffic-group-intents", `,"body":{"metadata":{"name":"more"}}`)
	r := editor.must(403, "POST", "/v2/transactions", tx(own,
		op("DELETE", bankGroups+"/production"),
		op("PUT", edge1, `,"body":{"metadata":{"name":"edge-1"}}`),
		op("POST", "/v2/role-bindings", `,"body":{"metadata":{"name":"me"},"spec":{"role":"admin","subjects":[{"user":"me"}]}}`)))
	editorName := issuer.URL + "#editor"
	diff(t, "refusal", parse(t, `{"type":"urn:meshwright:problem:forbidden","title":"Forbidden","status":403,
		"detail":"`+editorName+` may not do all of this, so nothing was changed","errors":[
		{"field":"/operations/1/path","message":"`+editorName+` may not DELETE `+bankGroups+`/production"},
		{"field":"/operations/2/path","message":"`+editorName+` may not PUT `+edge1+`"},
		{"field":"/operations/3/path","message":"`+editorName+` may not POST /v2/role-bindings/me"}]}`), r.problem(t))
	editor.must(404, "GET", groupPath+"/traffic-group-intents/more", "")
	editor.must(200, "POST", "/v2/transactions", tx(own))
}

// TestWatchHidesOtherProjects watches as a viewer of one project, whose role changes
// meanwhile.
func TestWatchHidesOtherProjects(t *testing.T) {
	s, issuer := startWithAccess(t)
	root := s.withToken(issuer.Token("root"))
	from := root.must(200, "GET", "/v2/status", "").header.Get("Meshwright-Revision")
	viewer := s.withToken(issuer.Token("viewer-elsewhere")).events(t.Context(), "?sinceRevision="+from)
	root.must(201, "POST", bankGroups, group("production", "bank"))
	root.must(204, "DELETE", accessPath, "")
	root.must(200, "POST", "/v2/transactions", tx(
		op("DELETE", bankGroups+"/production"), op("DELETE", clientPath), op("DELETE", "/v2/role-bindings/edge")))
	root.must(204, "DELETE", "/v2/role-bindings/viewer-elsewhere", "")
	root.must(201, "POST", bankGroups, group("production", "bank"))
	var got []string
	for range 5 {
		e := next(t, viewer)
		if e.Data == "" {
			got = append(got, "nothing")
			continue
		}
		object := parse(t, e.Data).(map[string]any)
		got = append(got, fmt.Sprint(object["type"], " ", object["path"], " ", e.ID != ""))
	}
	diff(t, "events", []string{
		"PUT " + bankGroups + "/production true", "nothing", "DELETE " + bankGroups + "/production true", "nothing", "nothing",
	}, got)
}

// TestWatchEndsWithCredential checks that a watch ends when the caller's token
// expires.
func TestWatchEndsWithCredential(t *testing.T) {
	s, issuer := startWithAccess(t)
	claims := issuer.Claims("viewer")
	for lifetime := 2 * time.Second; ; lifetime *= 2 { // on a busy machine, a token may expire before the watch starts
		claims["exp"] = time.Now().Add(lifetime).Unix()
		viewer := s.withToken(accesstest.Sign(t, jose.ES256, issuer.Key(), claims))
		if viewer.status("GET", "/v2/watch", "") != http.StatusOK {
			continue
		}
		for e := range viewer.events(t.Context(), "") {
			t.Errorf("an event: %+v", e)
		}
		return
	}
}

// TestPreviewHidesOtherProjects previews a write in one project that changes objects
// of another one.
func TestPreviewHidesOtherProjects(t *testing.T) {
	s, issuer := startWithAccess(t)
	root := s.withToken(issuer.Token("root"))
	root.must(201, "POST", bankGroups, group("production", "shop"))
	root.must(201, "POST", bankTG[:strings.LastIndexByte(bankTG, '/')], `{"metadata":{"name":"traffic"}}`)
	inbound := `{"metadata":{"name":"ledger"},"spec":{"app":"ledger","appLabel":"app=basket","serviceName":"ledger","port":8080,"protocol":"HTTP","authorization":"clients"}}`
	touched := func(caller *server) (names []string) {
		t.Helper()
		preview := caller.must(200, "PUT", bankInbound+"?dryRun=true", inbound).decoded(t).(map[string]any)
		for _, c := range preview["clusters"].([]any) {
			for _, change := range []string{"added", "changed", "removed"} {
				for _, o := range c.(map[string]any)[change].([]any) {
					text := fmt.Sprint(o)
					names = append(names, fmt.Sprint(change, ", of the bank: ", strings.Contains(text, "ledger")))
				}
			}
		}
		slices.Sort(names)
		return slices.Compact(names)
	}
	diff(t, "to an admin", []string{"added, of the bank: true", "changed, of the bank: false", "changed, of the bank: true"}, touched(root))
	diff(t, "to an editor of one", []string{"added, of the bank: true"}, touched(s.withToken(issuer.Token("editor-elsewhere"))))
}

// TestInvalidCredential checks the responses to callers without a valid credential,
// and without a role.
func TestInvalidCredential(t *testing.T) {
	s, issuer := startWithAccess(t)
	r := s.must(401, "GET", "/v2/status", "")
	diff(t, "challenge", `Bearer realm="meshwright"`, r.header.Get("WWW-Authenticate"))
	diff(t, "without a credential", parse(t, `{"type":"urn:meshwright:problem:unauthorized","title":"Unauthorized","status":401,
		"detail":"the request has no credential: use a client certificate, or a token in the header Authorization: Bearer"}`), r.problem(t))
	claims := issuer.Claims("root")
	claims["aud"] = "another"
	r = s.withToken(accesstest.Sign(t, jose.ES256, issuer.Key(), claims)).must(401, "GET", "/v2/status", "")
	diff(t, "challenge", `Bearer realm="meshwright", error="invalid_token"`, r.header.Get("WWW-Authenticate"))
	stranger := s.withToken(issuer.Token("stranger"))
	diff(t, "without a role", issuer.URL+"#stranger may not do this: the role editor of project shop or admin is required",
		stranger.must(403, "DELETE", inboundPath, "").problem(t).(map[string]any)["detail"])
}

// TestCrossOriginRequest checks that a web page of another site can't write through
// the browser of its reader.
func TestCrossOriginRequest(t *testing.T) {
	s := start(t)
	body := `{"metadata":{"name":"a"}}`
	s.must(403, "POST", clustersPath, body, "Origin: https://evil.example")
	s.must(403, "POST", clustersPath, body, "Sec-Fetch-Site: cross-site")
	s.must(200, "GET", clustersPath, "", "Origin: https://evil.example")
	s.must(201, "POST", clustersPath, body, "Origin: "+s.url)
}

// TestEmptyNames checks that an empty name in a path matches nothing.
func TestEmptyNames(t *testing.T) {
	s, issuer := startWithAccess(t)
	for _, path := range []string{strings.Replace(groupsPath, "/shop/", "//", 1), strings.Replace(edge1, "/acme/", "//", 1), clustersPath + "/"} {
		if got := s.withToken(issuer.Token("viewer-elsewhere")).status("GET", path, ""); got/100 != 4 {
			t.Errorf("GET %s: %d", path, got)
		}
	}
}

// TestRateLimit checks that each caller has a rate limit of its own. The test sets the
// clock.
func TestRateLimit(t *testing.T) {
	start, passed := time.Now(), atomic.Int64{}
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) {
		c.Now, c.RateLimit = func() time.Time { return start.Add(time.Duration(passed.Load())) }, 40
	})
	viewer, other := s.withToken(issuer.Token("viewer")), s.withToken(issuer.Token("editor"))
	for range 40 {
		viewer.must(200, "GET", clustersPath, "")
	}
	r := viewer.must(429, "GET", clustersPath, "")
	diff(t, "Retry-After", "1", r.header.Get("Retry-After"))
	diff(t, "detail", issuer.URL+"#viewer sends more than 40 requests a second, the limit for one caller", r.problem(t).(map[string]any)["detail"])
	other.must(200, "GET", clustersPath, "")
	viewer.must(200, "GET", "/healthz", "")
	passed.Add(int64(25 * time.Millisecond))
	viewer.must(200, "GET", clustersPath, "")
	viewer.must(429, "GET", clustersPath, "")
	passed.Add(int64(time.Hour))
	for range 40 {
		viewer.must(200, "GET", clustersPath, "")
	}
	viewer.must(429, "GET", clustersPath, "")
}

// TestBundleWatchAfterRoleRemoval takes the role from an installer that waits for the next
// bundle, which has private keys. The installer must not get it.
func TestBundleWatchAfterRoleRemoval(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, installer := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("installer"))
	etag := installer.must(200, "GET", edge1+"/bundle", "").header.Get("ETag")
	held := make(chan reply, 1)
	go func() { held <- installer.do("GET", edge1+"/bundle?watch=true", "", "If-None-Match: "+etag) }()
	root.waitForHeldRequest()
	root.must(204, "DELETE", "/v2/role-bindings/installer", "")
	root.must(200, "PUT", inboundPath, strings.Replace(inboundBody, "8080", "8081", 1))
	diff(t, "status", 403, (<-held).status)
}
