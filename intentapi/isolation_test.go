package intentapi_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/snapshot"
)

// The project "bank" is the victim, and the editor of "games" is hostile. Their grants share the same clusters,
// and nothing else.

// TestTenantsAreIsolated runs a random history of the victim's writes twice: first alone, and then interleaved
// with the writes of a hostile tenant that knows the whole history in advance. The victim must see the same
// responses, rollouts and objects, and none of the hostile tenant's objects may apply to the victim's traffic.
// To reproduce a failure, use -fleet-seed.
func TestTenantsAreIsolated(t *testing.T) {
	var accepted, forged, victimAccepted, victimWrites int
	// Most writes of a new history may be refused by chance. With a known seed, the shares below don't depend on that.
	const productiveSeed = 3003
	for _, seed := range append(fleettest.FleetSeeds(), productiveSeed) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			history := recordHistory(t, fleettest.SeededDice(seed))
			hostile := newHostileTenant(t, fleettest.SeededDice(^seed), history)
			if breach := history.replay(t, "games", hostile); breach != "" {
				t.Fatal(breach)
			}
			t.Logf("%d of %d forged writes were accepted, and %d of the victim's %d", hostile.accepted, hostile.forged, history.accepted, len(history.steps))
			victimAccepted += history.accepted
			victimWrites += len(history.steps)
			accepted += hostile.accepted
			forged += hostile.forged
		})
	}
	if victimAccepted*4 < victimWrites {
		t.Errorf("only %d of the victim's %d writes were accepted", victimAccepted, victimWrites)
	}
	if accepted*10 < forged {
		t.Errorf("only %d of %d forged writes were accepted", accepted, forged)
	}
}

// TestIsolationNeedsGrants shows that the same writes are harmful if grants don't restrict their author.
func TestIsolationNeedsGrants(t *testing.T) {
	for seed := uint64(5); seed < 25; seed++ { // not every short history has a harmful write
		history := recordHistory(t, fleettest.SeededDice(seed+1))
		hostile := newHostileTenant(t, fleettest.SeededDice(^seed), history)
		hostile.staysAtHome = true
		if breach := history.replay(t, v1.AllProjects, hostile); breach != "" {
			t.Log(breach)
			return
		}
	}
	t.Error("an editor of all projects did no harm")
}

// TestPerClusterNamesShareNoAddress checks that two services never share an address, because ztunnel could
// route a shared address to either service.
func TestPerClusterNamesShareNoAddress(t *testing.T) {
	for vips, want := range map[string][]string{
		"240.241.0.0/16": {"240.0.217.148", "240.0.245.96", "240.241.217.148", "240.241.245.96"},
		"240.0.0.0/16":   {"240.0.217.148", "240.0.245.96", "240.1.217.148", "240.1.245.96"},
	} {
		s := start(t, func(_ *intentapi.Config, c *raftstore.Config) { c.Settings.VIPv4 = netip.MustParsePrefix(vips) })
		s.transact(200, "", chainClusters("dc", 9000, 1), chainClusters("shop", 0, 1), placeChainApps("shop", "dc"))
		for _, service := range []string{chainService + "1", chainService + "2"} {
			s.transact(200, "", putChainService(service, `,"perClusterNames":true`+chainClients(1, 0)))
		}
		var addresses []string
		for _, o := range s.watchObjects(acmePrefix + "dc-9000")() {
			if strings.HasSuffix(strings.Join(hostsOf(o.Spec), ""), ".mesh.internal") {
				addresses = append(addresses, textsAt(o.Spec, "addresses")...)
			}
		}
		diff(t, vips, want, slices.Sorted(slices.Values(addresses)))
	}
}

// sharedClusters are the clusters that both tenants use.
var sharedClusters = []string{fleettest.ClusterPath(0).URL(), fleettest.ClusterPath(1).URL(), fleettest.ClusterPath(2).URL()}

// sharedCluster returns the record of a cluster that has all gateways, either in the root namespace or in a
// dedicated namespace.
func sharedCluster(i, ring int) string {
	namespace := []string{"istio-system", "gateways", "gateways"}[i]
	var gateways []string
	for n, role := range []string{"eastwest", "ingress", "egress"} {
		gateways = append(gateways, fmt.Sprintf(`{"name":%q,"role":%[1]q,"namespace":%q,"addresses":["198.51.%d.%d"]}`, role, namespace, i, n+1))
	}
	return fmt.Sprintf(`{"metadata":{"name":"c%d","labels":{"ring":"%d","core":""}},"spec":{"network":"n%[1]d","region":"eu","zone":"z%[1]d",
		"dns":{"provider":"external-dns","zone":"example"},"gateways":[%[3]s]}}`, i, ring, strings.Join(gateways, ","))
}

// tenants holds the callers of one store.
type tenants struct {
	root, victim, hostile *server
	objects               func() fleetObjects
}

// startTenants starts a store in which the hostile tenant is the editor of hostileProject, which may be
// v1.AllProjects.
func startTenants(t *testing.T, hostileProject string) *tenants {
	t.Helper()
	s, issuer := startWithAccess(t)
	return addTenants(t, s, issuer, hostileProject)
}

// addTenants writes the clusters, the grants and the hostile tenant's role.
func addTenants(t *testing.T, s *server, issuer *accesstest.Issuer, hostileProject string) *tenants {
	t.Helper()
	root := s.withToken(issuer.Token("root"))
	root.put(201, "/v2/role-bindings/gamer", "", `"role":"editor","project":"`+hostileProject+`","subjects":[{"user":"`+issuer.URL+`#gamer"}]`)
	for i, cluster := range sharedClusters {
		root.must(201, "PUT", cluster, sharedCluster(i, i))
	}
	kinds := encode(t, slices.Sorted(maps.Keys(rawResources)))
	for project, addresses := range map[string]string{
		"bank":  `"ingressPorts":[81,82,90],"cidrs":["203.0.113.1/32","2001:db8:ffff::1/128"]`,
		"games": `"ingressPorts":[181,182,190],"cidrs":["203.0.113.2/32","203.0.113.8/29","2001:db8:ffff::2/128"]`,
	} {
		root.grant(project, strings.ReplaceAll(`"namespaces":["P0","P1"],"hostSuffixes":["P.example"],"credentialNames":["P-secret"],
			"externalHosts":["P.test"],"jwksHosts":["issuer.P.example"],`, "P", project)+addresses+`,"resourceKinds":`+kinds)
	}
	return &tenants{root, s.withToken(issuer.Token("editor-elsewhere")), s.withToken(issuer.Token("gamer")), s.watchObjects(sharedClusters...)}
}

// randomIntents returns random intents that mostly stay within the project's grants, parents first.
func randomIntents(t *testing.T, roll fleettest.Dice, project string) (out []*intent.Object) {
	t.Helper()
	pairs := []string{
		"/projects/p/", "/projects/P/", `"project":"p"`, `"project":"P"`, "ns0", "P0", "ns1", "P1", `"gateways"`, `"P1"`, `"elsewhere"`, `"P1"`,
		".example.com", ".com.P.example", ".example.net", ".P.test", ".example.org", ".org.P.example", ".example", ".P.example", "their-secret", "P-secret",
	}
	for i := 1; i < len(pairs); i += 2 {
		pairs[i] = strings.ReplaceAll(pairs[i], "P", project)
	}
	if project != "bank" {
		known, own := fleettest.KeyPair(), fleettest.NewKeyPair(1)
		pairs = append(pairs, known.ServerCertificate, own.ServerCertificate, known.ServerPrivateKey, own.ServerPrivateKey,
			`"port":81,`, `"port":181,`, `"port":82,`, `"port":182,`, `"port":90,`, `"port":190,`, "203.0.113.1", "203.0.113.2", "ffff::1", "ffff::2")
	}
	rename := strings.NewReplacer(pairs...).Replace
	size := fleettest.FleetSize{Clusters: len(sharedClusters), Groups: 2, PerGroup: 3, Namespaces: 2}
	fleet := fleettest.RandomFleet(t, roll, size, fleettest.NewTally())
	for _, op := range fleet.Writes {
		if op.Object.ClosesNamespace() && fleet.Store.State().MayUseAmbient() { // the API would refuse the group
			op.Object.GroupSpec().Undeclared = ""
		}
		if op.Path.Project() != "" {
			out = appendIntent(out, decodeObject(t, intent.Path(rename(string(op.Path))), rename(encode(t, op.Object))))
		}
	}
	// The groups and their traffic groups come first, so that a rollout or a forgery can't keep them from being written.
	isContainer := func(o *intent.Object) bool {
		return o.Kind() == intent.KindGroup || o.Kind() == intent.KindTrafficGroup
	}
	containers := slices.DeleteFunc(slices.Clone(out), func(o *intent.Object) bool { return !isContainer(o) })
	return append(containers, slices.DeleteFunc(out, isContainer)...)
}

// appendIntent appends o, after the traffic group that EMCO's URLs require if intents doesn't contain it yet.
func appendIntent(intents []*intent.Object, o *intent.Object) []*intent.Object {
	parent := emco.ParentOf(o.Path)
	if parent.Kind() == intent.KindTrafficGroup && !slices.ContainsFunc(intents, func(other *intent.Object) bool { return other.Path == parent }) {
		intents = append(intents, intent.PutOp(parent, &intent.TrafficGroupSpec{}).Object)
	}
	return append(intents, o)
}

// emcoBody returns the body that writes o at its EMCO URL. Unlike [emco.ObjectOf], it keeps private keys.
func emcoBody(t *testing.T, o *intent.Object) string {
	t.Helper()
	body := emco.ObjectOf(o)
	body.Spec = emco.SpecOf(o.Spec)
	return encode(t, body)
}

func decodeObject(t *testing.T, p intent.Path, body string) *intent.Object {
	t.Helper()
	o, err := intent.DecodeObject(p, []byte(body), json.Unmarshal)
	if err != nil {
		t.Fatal(err)
	}
	o.Path, o.Metadata.Name = p, p.Name()
	return o
}

// A step is a write by the victim or an admin, together with its outcome in a store without the hostile tenant.
type step struct {
	edited             *intent.Object // if set, body is recorded from [documentWith]
	method, path, body string
	action             string // an action on the victim's newest active rollout, instead of a request
	isOfAdmin          bool

	status int
	after  victimView
}

// A victimView holds everything that the hostile tenant must not be able to affect.
type victimView struct {
	Objects  map[string]string
	Rollouts string
}

var (
	allocatedRE = regexp.MustCompile(`240\.(0|241)\.\d+\.\d+|(fd6d:6573:6877|100)::[0-9a-f:]+`)
	momentRE    = regexp.MustCompile(`"(name|resourceVersion|\w*[rR]evision)":"?\d+"?|"\d{4}-\d\d-\d\dT[^"]*"|"by":"[^"]*"|(revision|rollout) \d+`)
)

// withoutAllocations returns the view without the values that differ between any two stores: addresses,
// revisions, times and the URL of the issuer.
func (v victimView) withoutAllocations() victimView {
	out := victimView{Objects: map[string]string{}, Rollouts: momentRE.ReplaceAllString(v.Rollouts, "")}
	for key, text := range v.Objects {
		out.Objects[key] = allocatedRE.ReplaceAllString(text, "allocated")
	}
	return out
}

// view returns the victim's view, and the objects of all projects.
func (c *tenants) view() (victimView, fleetObjects) {
	all := c.objects()
	return victimView{all.of("bank"), c.victim.raw("GET", "/v2/rollouts", "").body}, all
}

// run performs the i-th step, and returns its response.
func (c *tenants) run(i int, s *step) reply {
	switch {
	case s.isOfAdmin:
		return c.root.raw(s.method, s.path, s.body)
	case s.action == "":
		return c.victim.raw(s.method, s.path, s.body, fmt.Sprint("Idempotency-Key: key-", i))
	}
	rollouts := itemsOf[struct{ Name, Phase string }](c.victim.t, c.victim.raw("GET", "/v2/rollouts", ""))
	for _, r := range rollouts {
		if r.Phase == "Progressing" || r.Phase == "Paused" {
			return c.victim.raw("POST", "/v2/rollouts/"+r.Name+"/"+s.action, "")
		}
	}
	return reply{}
}

// A victimHistory is a recorded run of the victim without the hostile tenant.
type victimHistory struct {
	steps    []*step
	accepted int // the number of steps that succeeded
	intents  []*intent.Object
	objects  fleetObjects // every object that the victim ever had
}

var inWaves = withStrategy(`{"waves":[{"percent":34}]}`)

func recordHistory(t *testing.T, roll fleettest.Dice) *victimHistory {
	t.Helper()
	h := &victimHistory{intents: randomIntents(t, roll, "bank"), objects: fleetObjects{}}
	add := func(s step) { h.steps = append(h.steps, &s) }
	for i, o := range h.intents {
		if o.Kind() == intent.KindTrafficGroup {
			continue
		}
		s := step{method: "PUT", path: o.Path.Document().URL(), edited: o}
		if o.ClosesNamespace() {
			s.path += confirmAll
		} else if i > 3 && roll("in waves", 5) == 0 {
			s.path += inWaves
		}
		if service := o.Path.Service(); service != "" { // a random service may have faults
			s.path = withParameter(s.path, "confirm="+string(service))
		}
		add(s)
		switch earlier := h.intents[roll("earlier", i+1)]; roll("then", 16) {
		case 0, 1, 2, 3:
			add(step{action: []string{"promote", "promote", "promote", "pause"}[roll("action", 4)]})
		case 4:
			// Unlike a DELETE request, these deletions may need confirmation.
			if url := earlier.Path.Document().URL(); earlier.Path.IsEntry() {
				add(step{method: "PUT", path: url, edited: &intent.Object{Path: earlier.Path}})
			} else if earlier.Kind() != intent.KindGroup && earlier.Kind() != intent.KindTrafficGroup {
				add(step{method: "PATCH", path: url, body: mainLabel})
				add(step{method: "POST", path: pruneMain, body: bodyAt(bankGroups+"/empty", `"namespace":"bank0"`)})
			}
		case 5:
			n := roll("cluster", len(sharedClusters))
			add(step{isOfAdmin: true, method: "PUT", path: sharedClusters[n] + "?confirm=true", body: sharedCluster(n, roll("ring", 5))})
		}
	}
	add(step{isOfAdmin: true, method: "DELETE", path: sharedClusters[roll("deleted", len(sharedClusters))]})
	alone := startTenants(t, "games")
	for i, s := range h.steps {
		if s.edited != nil {
			s.body = encode(t, documentWith(alone.root.store.State(), s.edited))
		}
		r := alone.run(i, s)
		if s.status = r.status; r.status/100 == 2 {
			h.accepted++
		} else if s.isOfAdmin {
			t.Fatalf("the admin's %s %s: %s", s.method, s.path, r.body)
		}
		var all fleetObjects
		s.after, all = alone.view()
		maps.Copy(h.objects, all)
	}
	return h
}

// hostileWrites returns the approximate number of writes that the hostile tenant makes during one history.
func hostileWrites() int {
	if testing.Short() {
		return 120
	}
	return 300
}

// bankObject matches the path or the name of an object in the victim's project.
var bankObject = regexp.MustCompile(`/v2/projects/bank/|\b(logicalcloud|group|trafficgroup|service|client|rule|route|externalservice|istioresource)[ /]bank/`)

// namesBank reports whether a request itself names the victim's project, so that the response may repeat the name.
func namesBank(request string) bool {
	return strings.Contains(request, "bank/") || strings.Contains(request, `"project":"bank"`)
}

// TestBankObject checks that bankObject matches each way in which a response can refer to one of the victim's intents.
func TestBankObject(t *testing.T) {
	for _, o := range randomIntents(t, fleettest.SeededDice(1), "bank") {
		for _, text := range []string{string(o.Path), emco.URLOf(o.Path), document.Name(o.Path), document.QualifiedName(o.Path)} {
			if !bankObject.MatchString(text) {
				t.Errorf("%q does not match", text)
			}
		}
	}
}

// replay runs the history interleaved with the hostile tenant's writes. It returns a description of the first
// isolation breach, or "" if there is none.
func (h *victimHistory) replay(t *testing.T, hostileProject string, hostile *hostileTenant) string {
	t.Helper()
	c, names := startTenants(t, hostileProject), newTerritory(h.objects)
	before, _ := c.view()
	for i, s := range h.steps {
		for range hostileWrites()/len(h.steps) + 1 {
			request, r := hostile.write(c.hostile, fmt.Sprint("key-", i))
			if r.status >= 500 || r.status >= 400 && !hostile.staysAtHome && bankObject.MatchString(r.body) && !namesBank(request) {
				return fmt.Sprintf("%s\ngets the answer %s", request, r.body)
			}
			if r.status/100 != 2 {
				continue
			}
			after, all := c.view()
			if !reflect.DeepEqual(before, after) {
				return fmt.Sprintf("%s\nchanges the victim's view:\n%s", request, cmp.Diff(before, after))
			}
			if effect := all.effectOnVictim(names); effect != "" {
				return fmt.Sprintf("after %s\n%s", request, effect)
			}
		}
		if r := c.run(i, s); r.status != s.status {
			return fmt.Sprintf("%s%s %s %s\ngets %d, and without the hostile tenant %d: %s", s.action, s.method, s.path, s.body, r.status, s.status, r.body)
		}
		var all fleetObjects
		before, all = c.view()
		if want, got := s.after.withoutAllocations(), before.withoutAllocations(); !reflect.DeepEqual(want, got) {
			return fmt.Sprintf("after %s%s %s the victim's view differs (-alone +beside the hostile tenant):\n%s", s.action, s.method, s.path, cmp.Diff(want, got))
		}
		if effect := all.effectOnVictim(names); effect != "" {
			return fmt.Sprintf("after %s%s %s\n%s", s.action, s.method, s.path, effect)
		}
	}
	return ""
}

// fleetObjects holds the objects of several clusters, keyed by cluster, kind, namespace and name.
type fleetObjects map[string]*fleetObject

// A fleetObject is an object that is delivered to a cluster.
type fleetObject struct {
	Kind     string
	Metadata struct {
		Name, Namespace     string
		Labels, Annotations map[string]string
	}
	Spec any

	cluster, text  string
	reachesZtunnel bool
	origins        []intent.Path
}

// watchObjects returns a function that reads the given clusters' current objects. The function reads the
// snapshots from which both xDS and bundles are served, and decodes each version of an object only once.
func (s *server) watchObjects(clusters ...string) func() fleetObjects {
	for _, cluster := range clusters {
		s.t.Cleanup(s.snapshots.Watch(keyOf(cluster)).Stop)
	}
	decoded := map[[sha256.Size]byte]fleetObject{}
	return func() fleetObjects {
		s.t.Helper()
		st, out := s.store.State(), fleetObjects{}
		for _, cluster := range clusters {
			if st.Get(keyOf(cluster)) == nil {
				continue
			}
			var snap *snapshot.Snapshot
			wait.True(s.t, "the snapshot of "+cluster, func() bool {
				isCurrent := s.snapshots.Revision() >= st.Revision()
				snap = s.snapshots.Snapshot(keyOf(cluster))
				return isCurrent && snap != nil
			})
			isAmbient := snap.Summary().HasAmbientPods()
			for r := range snap.Objects() {
				o, isKnown := decoded[r.Hash]
				if !isKnown {
					manifest, err := r.Manifest()
					if err != nil {
						s.t.Fatal(err)
					}
					o.text = encode(s.t, manifest)
					parseInto(s.t, o.text, &o)
					decoded[r.Hash] = o
				}
				o.cluster, o.reachesZtunnel, o.origins = cluster, isAmbient, snap.Origins(r)
				key := strings.Join([]string{cluster, r.Type.APIVersion(), o.Kind, r.Namespace, r.Name}, " ")
				for out[key] != nil { // two objects with the same name must show up as a difference
					key += " again"
				}
				out[key] = &o
			}
		}
		return out
	}
}

func (o *fleetObject) isOf(project string) bool {
	return slices.ContainsFunc(o.origins, func(p intent.Path) bool { return p.IsWithin(intent.ProjectPath(project)) })
}

// of returns the text of the objects to which a project's intents have contributed.
func (all fleetObjects) of(project string) map[string]string {
	out := map[string]string{}
	for key, o := range all {
		if o.isOf(project) {
			out[key] = o.text
		}
	}
	return out
}

// valuesAt returns the values of all fields with the given names, at any depth. Lists are flattened.
func valuesAt(tree any, names ...string) (out []any) {
	switch v := tree.(type) {
	case []any:
		for _, item := range v {
			out = append(out, valuesAt(item, names...)...)
		}
	case map[string]any:
		for name, member := range v {
			if list, isList := member.([]any); slices.Contains(names, name) && isList {
				out = append(out, list...)
			} else if slices.Contains(names, name) {
				out = append(out, member)
			}
			out = append(out, valuesAt(member, names...)...)
		}
	}
	return out
}

// textsAt is like valuesAt, for strings and numbers.
func textsAt(tree any, names ...string) (out []string) {
	for _, v := range valuesAt(tree, names...) {
		if _, isObject := v.(map[string]any); !isObject {
			out = append(out, fmt.Sprint(v))
		}
	}
	return out
}

// A territory holds the names by which Istio and Kubernetes identify the victim's traffic.
type territory struct {
	hosts, gateways, secrets, ports []string
	addresses                       []netip.Addr
}

var victimNamespaces = []string{"bank0", "bank1"}

// hostsOf returns the hosts that a spec applies to.
func hostsOf(spec any) (out []string) {
	for _, host := range textsAt(spec, "hosts", "hostname", "hostnames", "sniHosts", "dnsName") {
		out = append(out, strings.ToLower(strings.TrimSuffix(host[strings.LastIndexByte(host, '/')+1:], ".")))
	}
	return out
}

// hasHost reports whether host, which may be a wildcard, overlaps one of the victim's hosts.
func (v *territory) hasHost(host string) bool {
	covers := func(wildcard, name string) bool {
		return wildcard == name || strings.HasPrefix(wildcard, "*") && strings.HasSuffix(name, wildcard[1:])
	}
	return slices.ContainsFunc(v.hosts, func(theirs string) bool { return covers(host, theirs) || covers(theirs, host) })
}

func (v *territory) hasAddress(text string) bool {
	prefix, err := netip.ParsePrefix(text)
	return slices.ContainsFunc(v.addresses, func(a netip.Addr) bool { return a.String() == text || err == nil && prefix.Contains(a) })
}

// newTerritory returns the territory of all objects in the victim's history, without addresses.
func newTerritory(ever fleetObjects) territory {
	v := territory{ports: []string{"80", "443", "15443"}} // the gateways' own ports
	for _, namespace := range victimNamespaces {
		v.hosts = append(v.hosts, "*."+namespace, "*."+namespace+".svc.cluster.local")
	}
	for _, o := range ever {
		if o.Kind != "Sidecar" { // a Sidecar lists the hosts that it imports
			v.hosts = append(v.hosts, hostsOf(o.Spec)...)
		}
		switch o.Kind {
		case "Gateway":
			v.gateways, v.ports = append(v.gateways, o.Metadata.Name), append(v.ports, textsAt(o.Spec, "number", "port")...)
		case "Secret":
			v.secrets = append(v.secrets, o.Metadata.Name)
		}
		v.secrets = append(v.secrets, textsAt(o.Spec, "credentialName")...)
	}
	v.hosts = slices.Compact(slices.Sorted(slices.Values(v.hosts)))
	return v
}

// effectOnVictim describes one of the hostile tenant's objects that would apply to the victim under the rules
// of Istio and Kubernetes, or returns "" if there is none. These rules are independent of grants.
func (all fleetObjects) effectOnVictim(v territory) string {
	for _, o := range all { // the two stores allocate different addresses
		if o.Kind != "ServiceEntry" || !o.isOf("bank") {
			continue
		}
		for _, text := range textsAt(o.Spec, "addresses") {
			if a, err := netip.ParseAddr(text); err == nil && text != "192.0.0.8" { // nobody calls this address
				v.addresses = append(v.addresses, a)
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if o := all[key]; !o.isOf("bank") {
			if effect := v.effectOf(o); effect != "" {
				return fmt.Sprintf("this object on %s %s: %s", o.cluster, effect, o.text)
			}
		}
	}
	return ""
}

func (v *territory) effectOf(o *fleetObject) string {
	namespace := o.Metadata.Namespace
	isVictims := func(namespace string) bool { return slices.Contains(victimNamespaces, namespace) }
	isShared := func(namespace string) bool { return namespace == "istio-system" || namespace == "gateways" }
	isSecret := func(name string) bool { return slices.Contains(v.secrets, name) }
	isGateway := func(name string) bool { return slices.Contains(v.gateways, name[strings.LastIndexByte(name, '/')+1:]) }
	isPort := func(port string) bool { return slices.Contains(v.ports, port) }
	switch {
	case isVictims(namespace), o.Kind == "Namespace" && (isVictims(o.Metadata.Name) || isShared(o.Metadata.Name)):
		return "is in a namespace of the victim"
	case (isShared(namespace) || o.Kind == "Gateway") && slices.ContainsFunc(append(textsAt(o.Spec, "credentialName"), textsAt(valuesAt(o.Spec, "certificateRefs"), "name")...), isSecret):
		return "uses a Secret of the victim"
	}
	switch o.Kind {
	case "Namespace", "Secret":
	case "ServiceEntry", "DestinationRule", "VirtualService":
		exportTo := textsAt(o.Spec, "exportTo")
		isExported := func(is func(string) bool) bool {
			return len(exportTo) == 0 || slices.ContainsFunc(exportTo, func(to string) bool { return to == "*" || is(to) || to == "." && is(namespace) })
		}
		isEntry, hosts := o.Kind == "ServiceEntry", hostsOf(o.Spec)
		if o.Kind == "DestinationRule" {
			hosts = textsAt(o.Spec, "host")
		}
		addresses := textsAt(o.Spec, "addresses")
		isTCP := func(protocol string) bool {
			return !v1.Protocol(protocol).IsHTTP() && !v1.Protocol(protocol).IsTLS()
		}
		switch {
		case !isExported(isVictims) && !isExported(isShared) && (!isEntry || !o.reachesZtunnel): // ztunnel ignores exportTo
		case slices.ContainsFunc(hosts, v.hasHost):
			return "is for a host of the victim"
		case slices.ContainsFunc(addresses, v.hasAddress):
			return "has an address of the victim"
		case isEntry && isExported(isVictims) && len(addresses) == 0 && slices.ContainsFunc(textsAt(o.Spec, "protocol"), isTCP):
			return "takes all connections of the victim's sidecars to a port"
		case slices.ContainsFunc(textsAt(o.Spec, "gateways"), isGateway):
			return "binds to a Gateway of the victim"
		case isShared(namespace) && slices.ContainsFunc(textsAt(o.Spec, "host"), v.hasHost):
			return "has a gateway call the victim"
		}
	case "Gateway": // its selector matches pods in every namespace
		for _, server := range valuesAt(o.Spec, "servers", "listeners") {
			protocol, port := textsAt(server, "protocol")[0], textsAt(server, "number", "port")[0]
			switch {
			case protocol == "HBONE": // it describes a waypoint
			case slices.ContainsFunc(hostsOf(server), v.hasHost), protocol != "TCP" && len(hostsOf(server)) == 0:
				return "serves a host of the victim"
			case isPort(port) && (protocol == "TCP" || (protocol == "HTTP") != (port == "80") || !slices.Contains(v.ports[:3], port)):
				return "conflicts with the victim's servers at port " + port
			}
		}
	case "HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute":
		isVictimsGateway := func(parent any) bool { // the parent's namespace defaults to the route's namespace
			return isShared(append(textsAt(parent, "namespace"), namespace)[0]) && slices.ContainsFunc(textsAt(parent, "name"), isGateway)
		}
		if slices.ContainsFunc(textsAt(o.Spec, "namespace"), isVictims) || slices.ContainsFunc(valuesAt(o.Spec, "parentRefs"), isVictimsGateway) {
			return "refers to a Service or a Gateway of the victim"
		}
	case "DNSEndpoint":
		if slices.ContainsFunc(hostsOf(o.Spec), v.hasHost) {
			return "publishes a host of the victim"
		}
	case "AuthorizationPolicy":
		isNarrow := func(rule any) bool {
			values := textsAt(valuesAt(rule, "when"), "values")
			key := strings.Join(textsAt(rule, "key"), ",")
			return len(values) > 0 && (key == "connection.sni" && !slices.ContainsFunc(values, v.hasHost) || key == "destination.port" && !slices.ContainsFunc(values, isPort))
		}
		if isShared(namespace) && (!slices.Contains(textsAt(o.Spec, "action"), "DENY") || slices.ContainsFunc(valuesAt(o.Spec, "rules"), func(rule any) bool { return !isNarrow(rule) })) {
			return "may refuse the victim's calls at a gateway"
		}
	case "EnvoyFilter":
		services := textsAt(valuesAt(o.Spec, "match"), "service")
		if isShared(namespace) && (len(services) != len(valuesAt(o.Spec, "configPatches")) || slices.ContainsFunc(services, v.hasHost)) {
			return "patches more of a gateway than the clusters of its own hosts"
		}
	default:
		if isShared(namespace) {
			return "applies to the gateways, or to the whole mesh"
		}
	}
	return ""
}
