package intentapi_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

// evictions returns the warnings of a response that name evicted objects.
func evictions(t *testing.T, r reply) (out []string) {
	t.Helper()
	var body struct{ Warnings []string }
	if r.body != "" {
		parseInto(t, r.body, &body)
	}
	for _, warning := range append(body.Warnings, r.header.Values("Warning")...) {
		if _, rest, ok := strings.Cut(warning, "to make way, the write "); ok {
			out = append(out, strings.TrimSuffix(rest, `"`))
		}
	}
	return out
}

// TestEvictionOfReferences deletes the objects that a tenant refers to.
func TestEvictionOfReferences(t *testing.T) {
	n := startNeighbors(t)
	group, cloud := mainGroup("games"), "/v2/projects/games/logical-clouds/cloud"
	service, rule := intentOf("games", "inbound-intents/web"), intentOf("games", "inbound-intents/web/routing-rules/split")
	only, both := intentOf("games", "istio-resources/only"), intentOf("games", "istio-resources/both")
	policy := func(name, clusters string) string {
		return `"clusters":{"clusters":[` + clusters + `]},"resource":{"apiVersion":"security.istio.io/v1","kind":"AuthorizationPolicy","metadata":{"name":"` + name + `"},"spec":{}}`
	}
	n.root.put(201, cloud, "", `"namespace":"games"`)
	n.games.put(200, group, "", `"logicalCloud":"cloud","placements":[{"app":"web","clusters":[`+onMall+`,`+onEdge1+`]},{"app":"job","clusters":[`+onMall+`]}]`)
	n.games.put(201, service, "", serviceSpec("web", httpPort, ""))
	n.games.put(201, rule, "", `"split":[{"weight":100,"cluster":"acme/mall"}]`)
	n.games.put(201, only, "", policy("only", onMall))
	n.games.put(201, both, "", policy("both", onMall+","+onEdge1))
	rollout := n.games.put(202, intentOf("games", "istio-resources/later"), withStrategy(`{"waves":[{"percent":100}]}`), policy("later", onMall)).header.Get("Location")

	n.root.must(409, "DELETE", mall, "")
	n.root.must(409, "DELETE", mall+"?evict=true", "") // an admin's own group is never evicted
	n.root.must(204, "DELETE", mainGroup("platform")+"?cascade=true", "")
	n.root.must(400, "DELETE", service+"?evict=true&cascade=true&rollout="+url.QueryEscape(`{"waves":[]}`), "")
	n.games.must(403, "DELETE", cloud+"?evict=true", "")
	want := []string{
		"deletes the routing rule " + rule,
		"changes the deployment intent group " + mainGroup("bank"), "changes the deployment intent group " + group,
		"changes the Istio resource " + both, "deletes the Istio resource " + only,
	}
	diff(t, "dry run", want, evictions(t, n.root.must(200, "DELETE", mall+"?evict=true&dryRun=true", "")))
	diff(t, "cluster", want, evictions(t, n.root.must(204, "DELETE", mall+"?evict=true", "")))
	diff(t, "rollout", "Superseded", n.games.must(200, "GET", rollout, "").member(t, "phase"))
	n.root.must(409, "DELETE", cloud, "")
	diff(t, "cloud", want[2:3], evictions(t, n.root.must(204, "DELETE", cloud+"?evict=true", "")))
	diff(t, "group", parse(t, `{"namespace":"games","placements":[{"app":"web","clusters":[`+onEdge1+`]}]}`), n.games.must(200, "GET", group, "").member(t, "spec"))
	diff(t, "resource", parse(t, "{"+policy("both", onEdge1)+"}"), n.games.must(200, "GET", both, "").member(t, "spec"))

	// The rule that matches an evicted client goes with it, and the client's limit stays.
	other := strings.TrimSuffix(group, "main") + "other"
	n.games.put(201, other, "", `"namespace":"games"`)
	n.games.put(200, service, "?confirm=true", serviceSpec("web", httpPort, `,"externalSupport":true`))
	n.games.put(201, service+"/clients/job", "", `"app":"job","appLabel":"app=job","namespaces":[],"cidrs":["10.0.0.0/8"],"group":{"project":"games","compositeApp":"app","version":"v1","group":"other"}`)
	n.games.put(201, rule, "", `"match":[{"clients":["job"]}],"timeout":"1s"`)
	n.root.must(409, "DELETE", other, "")
	diff(t, "group", []string{"deletes the client " + service + "/clients/job", "deletes the routing rule " + rule, "changes the inbound intent " + service},
		evictions(t, n.root.must(204, "DELETE", other+"?evict=true", "")))
}

// TestEvictionOfConflicts makes writes that contradict a tenant's objects.
func TestEvictionOfConflicts(t *testing.T) {
	n := startNeighbors(t)
	theirs, ours := intentOf("games", "inbound-intents/db"), intentOf("platform", "inbound-intents/db")
	outbound := intentOf("games", "outbound-intents/out")
	const host, name = `,"globalName":"db.mall.example"`, `,"externalSupport":true,"externalName":"db.mall.example"`
	for _, test := range []struct {
		name                 string
		obstacle, spec, noun string
		path, members        string
		status               int
	}{
		{"a global name", theirs, serviceSpec("db", httpPort, host), "inbound intent", ours, serviceSpec("db", httpPort, host), 201},
		{"an external name", theirs, serviceSpec("db", httpPort, name), "inbound intent", ours, serviceSpec("db", httpPort, name), 200},
		{"a port", theirs, serviceSpec("db", tcpPort, ""), "inbound intent", ours, serviceSpec("db", tcpPort, ""), 200},
		{
			"an outside host", outbound, `"app":"web","externalServiceName":"db.mall.example","port":443,"protocol":"TLS"`, "outbound intent",
			ours, serviceSpec("db", httpPort, host), 200,
		},
		{
			"a gateway's own port", theirs, serviceSpec("db", tcpPort, ""), "inbound intent",
			mall, `"gateways":[{"name":"ingress","role":"ingress","addresses":["192.0.2.9"],"ports":{"https":5432}}]`, 200,
		},
	} {
		n.games.put(201, test.obstacle, "", test.spec)
		n.root.put(409, test.path, "?confirm=true", test.members)
		diff(t, test.name, []string{"deletes the " + test.noun + " " + test.obstacle}, evictions(t, n.root.put(test.status, test.path, "?confirm=true&evict=true", test.members)))
		n.games.must(404, "GET", test.obstacle, "")
	}

	// A label brings two of the tenant's objects with one name together.
	for _, label := range []string{"a", "b"} {
		n.games.put(201, intentOf("games", "istio-resources/"+label), "", `"clusters":{"selector":{"matchLabels":{"`+label+`":"x"}}},
			"resource":{"apiVersion":"security.istio.io/v1","kind":"AuthorizationPolicy","metadata":{"name":"same"},"spec":{}}`)
	}
	labeled := `{"metadata":{"name":"mall","labels":{"a":"x","b":"x"}},"spec":{` + mallGateway + `}}`
	n.root.must(409, "PUT", mall, labeled)
	diff(t, "labels", []string{"deletes the Istio resource " + intentOf("games", "istio-resources/a")}, evictions(t, n.root.must(200, "PUT", mall+"?evict=true", labeled)))

	// The tenant's objects could not be delivered to the cluster after the change.
	n.games.put(200, mainGroup("games"), "?confirm=true", `"namespace":"games","dataPlane":"ambient","placements":[{"app":"web","clusters":[`+onMall+`]}]`)
	n.root.put(422, mall, "?confirm=true", mallGateway+`,"delivery":"xds"`)
	diff(t, "delivery", []string{"deletes the deployment intent group " + mainGroup("games")}, evictions(t, n.root.put(200, mall, "?confirm=true&evict=true", mallGateway+`,"delivery":"xds"`)))
}

// TestEvictionValidatesNoTenant takes a cluster out of a group whose other intents would be refused if they were
// written now. They stay, because they are not in the way.
func TestEvictionValidatesNoTenant(t *testing.T) {
	n := startNeighbors(t)
	old, policy := clustersPath+"/old", intentOf("games", "istio-resources/policy")
	n.root.put(201, old, "", "")
	n.games.put(200, mainGroup("games"), "", `"namespace":"games","placements":[{"app":"web","clusters":[`+onMall+`,{"clusterProvider":"acme","cluster":"old"}]}]`)
	spec := func(name string) string {
		return `"clusters":{"clusters":[` + onMall + `]},"resource":{"apiVersion":"security.istio.io/v1","kind":"AuthorizationPolicy","metadata":{"name":"` + name + `"},
			"spec":{"rules":[{"from":[{"source":{"trustDomains":["a.example"]}}]}]}}`
	}
	n.games.put(201, policy, "", spec("a"))
	n.root.put(200, mall, "?confirm=true", mallGateway+`,"istio":{"version":"1.25.0"}`)
	n.games.put(422, policy, "?confirm=true", spec("b"))
	diff(t, "evictions", []string{"changes the deployment intent group " + mainGroup("games")}, evictions(t, n.root.must(204, "DELETE", old+"?evict=true", "")))
}

// TestEvictionFindsLaterObstacles has the admin's node judge a write before the tenant's obstacle arrives there.
func TestEvictionFindsLaterObstacles(t *testing.T) {
	store := &faultyStore{}
	n := startNeighbors(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = store })
	theirs, spec := intentOf("games", "inbound-intents/db"), serviceSpec("db", tcpPort, "")
	before := n.root.store.Set()
	n.games.put(201, theirs, "", spec)
	store.paused.Store(before)
	diff(t, "evictions", []string{"deletes the inbound intent " + theirs},
		evictions(t, n.root.put(201, intentOf("platform", "inbound-intents/db"), "?confirm=true&evict=true", spec)))
}
