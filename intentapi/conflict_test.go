package intentapi_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

// leftOut returns the problem of an intent that has lost a conflict.
func leftOut(part, field, other string) string {
	return part + " is left out on this cluster, because " + field + " conflicts with " + other + ", which is older: change one of them, or place them on different clusters"
}

// A rival is one side of a conflict, in a project whose app runs on the clusters with the project's name as a label.
type rival struct {
	group   string      // more members of the group's spec
	intents [][2]string // the path below the traffic group, and the members; PROJECT stands for the project
	loses   string      // the kinds of objects that it loses if it is the newer one
}

func (r rival) operations(project string) string {
	operations := []string{
		putOperation(mainGroup(project), `"namespace":"common","placements":[{"app":"web","selector":{"matchLabels":{"PROJECT":"x"}}}]`+r.group),
		putOperation(mainGroup(project)+"/traffic-group-intents/tg", ""),
	}
	for _, in := range r.intents {
		operations = append(operations, putOperation(intentOf(project, in[0]), in[1]))
	}
	return strings.ReplaceAll(strings.Join(operations, ","), "PROJECT", project)
}

func serviceRival(members, loses string) rival {
	return rival{intents: [][2]string{{"inbound-intents/x", members}, {"inbound-intents/x/clients/web", webClient}}, loses: loses}
}

func resourceRival(api, kind, spec string) rival {
	members := fmt.Sprintf(`"clusters":{"selector":{"matchLabels":{"PROJECT":"x"}}},"resource":{"apiVersion":"%s.istio.io/v1","kind":%q,"metadata":{"name":"same"},"spec":%s}`, api, kind, spec)
	return rival{intents: [][2]string{{"istio-resources/x", members}}, loses: kind}
}

func outboundRival(protocol string) rival {
	return rival{intents: [][2]string{{"outbound-intents/x", `"app":"web","externalServiceName":"api.example","port":8443,"protocol":"` + protocol + `"`}}, loses: "ServiceEntry"}
}

// labelCluster returns the operation for a cluster with an ingress gateway and some labels.
func labelCluster(cluster string, labels ...string) string {
	members := repeat(len(labels), func(i int) string { return `"` + labels[i] + `":"x"` })
	return op("PUT", cluster, `,"body":{"metadata":{"name":"`+path.Base(cluster)+`","labels":{`+members+`}},"spec":{`+mallGateway+`}}`)
}

// lostKinds lists the kinds of a project's objects that are only in the first of two sets.
func lostKinds(project string, before, after fleetObjects) string {
	var kinds []string
	for key, o := range before {
		if o.Kind != "Namespace" && o.isOf(project) && (after[key] == nil || !after[key].isOf(project)) {
			kinds = append(kinds, o.Kind)
		}
	}
	slices.Sort(kinds)
	return strings.Join(slices.Compact(kinds), " ")
}

// TestClusterWriteLeavesOutNewerIntent gives a cluster a label that brings two conflicting intents together.
func TestClusterWriteLeavesOutNewerIntent(t *testing.T) {
	const ingress = "AuthorizationPolicy Gateway VirtualService" // the policy admits the gateway
	exposed := func(name string) rival {
		return serviceRival(serviceSpec("PROJECT", httpPort, `,"externalSupport":true,"externalName":"`+name+`"`), ingress)
	}
	routed := serviceRival(serviceSpec("db", httpPort, ""), "VirtualService")
	routed.intents = append(routed.intents, [2]string{"inbound-intents/x/routing-rules/r", `"timeout":"1s"`})
	const jwt = `"app":"web","appLabel":"app=web","serviceName":"PROJECT",` + httpPort + `,"jwt":[{"issuer":"i","jwksUri":"https://PROJECT.example/keys"}]`

	for name, sides := range map[string][]rival{
		"external name":   {exposed("www.mall.example")},
		"wildcards":       {exposed("*.mall.example"), exposed("*.a.mall.example")},
		"TCP port":        {serviceRival(serviceSpec("PROJECT", tcpPort, ""), ingress)},
		"Kubernetes name": {serviceRival(serviceSpec("db", httpPort, `,"globalName":"PROJECT.mall.example"`), "DestinationRule ServiceEntry VirtualService")},
		"issuer keys":     {serviceRival(jwt, "RequestAuthentication")},
		"resource name":   {resourceRival("security", "AuthorizationPolicy", `{}`)},
		"routes":          {routed, resourceRival("networking", "VirtualService", `{"hosts":["db"],"http":[{"route":[{"destination":{"host":"db"}}]}]}`)},
		"sidecars":        {{group: `,"sidecarScope":true`, loses: "Sidecar"}, resourceRival("networking", "Sidecar", `{"egress":[{"hosts":["./*"]}]}`)},
		"protocols":       {outboundRival("TLS"), outboundRival("HTTP")},
		"external host":   {outboundRival("TLS"), resourceRival("networking", "ServiceEntry", `{"hosts":["api.example"],"resolution":"DNS","ports":[{"number":80,"name":"http","protocol":"HTTP"}]}`)},
	} {
		for i, newer := range sides {
			t.Run(fmt.Sprint(name, " ", i), func(t *testing.T) { checkConflict(t, sides[len(sides)-1-i], newer) })
		}
	}
}

func checkConflict(t *testing.T, older, newer rival) {
	var ticks atomic.Int64
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) {
		c.Now = func() time.Time { return time.Now().Add(time.Duration(ticks.Add(1)) * time.Millisecond) }
	})
	const onlyNew, onlyOld, late = clustersPath + "/only-new", clustersPath + "/only-old", clustersPath + "/late"
	s.transact(200, "", labelCluster(mall, "new"), labelCluster(onlyNew, "new"), labelCluster(onlyOld, "old"))
	s.transact(200, "", older.operations("old"))
	s.transact(200, "", newer.operations("new"))
	onMall, elsewhere := s.watchObjects(mall), s.watchObjects(onlyNew)
	before, beforeElsewhere := onMall(), elsewhere().of("new")
	hasProblem := func(project string) bool {
		return strings.Contains(s.must(200, "GET", mainGroup(project)+"/status", "").body, "is left out on this cluster")
	}

	diff(t, "without confirmation", problem.UnconfirmedType, s.transact(409, "", labelCluster(mall, "new", "old")).member(t, "type"))
	s.transact(200, "?confirm=true", labelCluster(mall, "new", "old"))
	diff(t, "the lost objects", newer.loses, lostKinds("new", before, onMall()))
	diff(t, "the objects of another cluster", beforeElsewhere, elsewhere().of("new"))
	diff(t, "whether the older and the newer intent have a problem", []bool{false, true}, []bool{hasProblem("old"), hasProblem("new")})

	// A new cluster has nothing to lose. Both sides stay editable, but neither may spread the conflict.
	s.transact(200, "", labelCluster(late, "new", "old"))
	for project, side := range map[string]rival{"old": older, "new": newer} {
		s.transact(200, "", strings.ReplaceAll(side.operations(project), `"body":{"metadata":{`, `"body":{"metadata":{"description":"edited",`))
	}
	s.transact(409, "?confirm=true", strings.ReplaceAll(newer.operations("new"), `"new":"x"`, `"old":"x"`))

	s.must(204, "DELETE", mainGroup("old")+"?cascade=true", "")
	diff(t, "the objects after the end of the conflict", before.of("new"), onMall().of("new"))
}

// TestClusterRecordContradictsIntent changes a record so that the cluster can no longer use an intent.
func TestClusterRecordContradictsIntent(t *testing.T) {
	n := startNeighbors(t)
	service := intentOf("games", "inbound-intents/db")
	n.games.put(201, service, "", serviceSpec("db", tcpPort, ""))
	expectConfirmation := func(members, loss string) {
		t.Helper()
		n.games.put(201, service+"/clients/web", "", webClient)
		diff(t, "losses", []any{loss}, n.root.put(200, mall, "?dryRun=true", members).member(t, "needsConfirmation"))
		n.root.put(409, mall, "", members)
		n.root.put(200, mall, "?confirm=true", members)
		n.games.must(204, "DELETE", service+"/clients/web", "")
		n.root.put(200, mall, "?confirm=true", mallGateway)
	}

	expectConfirmation(`"gateways":[{"name":"ingress","role":"ingress","addresses":["192.0.2.9"],"ports":{"https":5432}}]`,
		"on acme/mall: spec.port of service games/app/v1/main/tg/db would conflict with the cluster's record, so the external exposure would be left out")
	n.games.put(200, mainGroup("games"), "?confirm=true", `"namespace":"games","dataPlane":"ambient","placements":[{"app":"web","clusters":[`+onMall+`]}]`)
	expectConfirmation(mallGateway+`,"delivery":"xds"`,
		"on acme/mall: the ambient pods of group games/app/v1/main would lose their policies, because of the cluster's delivery or Istio version")
}

// TestNewClusterTakesDNSName registers a cluster on which an older intent publishes a name that another cluster has.
func TestNewClusterTakesDNSName(t *testing.T) {
	s := start(t, at("2026-01-02T03:04:05Z")) // the paths decide
	inZone := func(cluster, label string) string {
		return strings.Replace(labelCluster(cluster, label), `"spec":{`, `"spec":{"dns":{"provider":"external-dns","zone":"example"},`, 1)
	}
	site := serviceRival(serviceSpec("PROJECT", httpPort, `,"externalSupport":true,"externalName":"www.example"`), "")
	s.transact(200, "", inZone(mall, "b"), site.operations("a"), site.operations("b"))
	objects := s.watchObjects(mall)
	before := objects()

	s.transact(409, "", inZone(edge1, "a"))
	s.transact(200, "?confirm=true", inZone(edge1, "a"))
	diff(t, "the lost objects", "AuthorizationPolicy DNSEndpoint Gateway VirtualService", lostKinds("b", before, objects()))
	s.must(204, "DELETE", edge1, "")
	diff(t, "the objects afterwards", before.of("b"), objects().of("b"))
}

// TestWhyNamesConflict asks about a call to a service that is left out.
func TestWhyNamesConflict(t *testing.T) {
	s := start(t, at("2026-01-02T03:04:05Z"))
	db := serviceRival(serviceSpec("db", httpPort, `,"globalName":"PROJECT.mall.example"`), "")
	s.transact(200, "", db.operations("a"), db.operations("b"))
	s.transact(200, "", labelCluster(mall, "a", "b"))
	s.visit("mall")
	diff(t, "why", "unknown NotEvaluated: service b/app/v1/main/tg/x has a conflict in spec.serviceName, so the service, except its policies, is left out on acme/mall",
		s.why("/v2/why?client=web&cluster=acme/mall&service="+intentOf("b", "inbound-intents/x")))
}

// TestDeleteNamedCluster deletes a cluster that a tenant's intents name, and registers it again.
func TestDeleteNamedCluster(t *testing.T) {
	n := startNeighbors(t)
	group, service := mainGroup("games"), intentOf("games", "inbound-intents/web")
	placements := `"namespace":"games","placements":[{"app":"web","clusters":[` + onMall + `,` + onEdge1 + `]}]`
	const split = `"split":[{"weight":100,"cluster":"acme/mall"}]`
	n.games.put(200, group, "", placements)
	n.games.put(201, service, "", serviceSpec("web", httpPort, ""))
	n.games.put(201, service+"/clients/web", "", webClient)
	n.games.put(201, service+"/routing-rules/split", "", split)
	objects := n.root.watchObjects(mall, edge1)
	before := objects().of("games")

	n.root.must(204, "DELETE", mall, "")
	var status response.IntentStatus
	parseInto(t, n.games.must(200, "GET", group+"/status", "").body, &status)
	diff(t, "the first warning", response.IntentProblem{
		Intent: intent.Path(group), Message: "it names cluster acme/mall, which does not exist: remove the name, or it will apply to a new cluster of that name",
	}, status.Warnings[0])

	// The intents may keep the name, but no other intent may start to use it.
	n.games.put(200, group, "?dryRun=true", placements+`,"sidecarScope":true`)
	n.games.put(200, service+"/routing-rules/split", "?dryRun=true", split+`,"timeout":"1s"`)
	n.games.put(409, group+"2", "", placements)
	n.games.put(409, service+"/routing-rules/other", "", split+`,"priority":1`)

	n.root.put(201, mall, "", mallGateway)
	diff(t, "the objects", before, objects().of("games"))
}
