package generate

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/resource"
)

const (
	managedByLabel    = "app.kubernetes.io/managed-by"
	managedBy         = "meshwright"
	intentsAnnotation = "meshwright.io/intents"
	// maxIntentsAnnotation is half of the bytes that Kubernetes allows for all
	// annotations of an object.
	maxIntentsAnnotation = 128 << 10
)

// The generators add the objects of a service. Each function is for one kind of object,
// except addIngress, which adds all that exposes a service at the ingress gateways. They
// know only the plan.
//
// Several inbounds may describe one service, see [intent.Set.InboundsOfService]. What the
// service has once is generated for the first of them, out of what all of them say. Each of
// them has policies and exposures of its own.
var (
	serviceGenerators = []func(*servicePlan, *output){
		addServiceEntries,
		addDestinationRules,
		addGateways,
		addVirtualServices,
		addAmbientObjects,
	}
	inboundGenerators = []func(*servicePlan, *output){
		addPeerAuthentications,
		addRequestAuthentications,
		addAuthorizationPolicies,
		addIngress,
		lockPods,
		addNetworkPolicies,
	}

	// Without a mesh, all objects are of Kubernetes' own kinds.
	serviceGeneratorsWithoutMesh = []func(*servicePlan, *output){
		addServices,
		addEndpointSlices,
	}
	inboundGeneratorsWithoutMesh = []func(*servicePlan, *output){
		addNetworkPolicies,
	}
)

// output collects the objects and problems of one unit on one cluster.
type output struct {
	configs  []resource.Config
	problems []resource.Problem
}

func (o *output) problem(p intent.Path, format string, args ...any) {
	o.problems = append(o.problems, resource.NewProblem(p, format, args...))
}

// unitKinds are the kinds of intents for which objects are generated: an inbound
// together with everything below it, an outbound, an Istio resource, and a group,
// which has the objects that its namespace needs once. What an external generator gave a
// cluster is treated like an intent. An intent of such a kind is called a unit. After a change, whole units are generated again.
var unitKinds = []intent.Kind{intent.KindGroup, intent.KindInbound, intent.KindOutbound, intent.KindIstioResource, intent.KindGeneratorResult}

// UnitClusters lists the clusters that get objects of a unit, in path order.
func UnitClusters(set *intent.Set, unit *intent.Object) []intent.Path {
	switch spec := unit.Spec.(type) {
	case *intent.GroupSpec:
		return groupClusters(set, unit)
	case *intent.OutboundSpec:
		return set.OutboundClusters(unit)
	case *intent.IstioResourceSpec:
		return set.SelectClusters(spec.Clusters)
	case *intent.GeneratorResultSpec:
		return []intent.Path{unit.Path.ResultCluster()}
	}
	clusters := set.ServerClusters(unit)
	for _, in := range set.InboundsOfService(unit) {
		for client := range set.List(intent.KindClient, in.Path) {
			clusters = append(clusters, set.ClientClusters(client)...)
		}
	}
	return sortedUnique(clusters)
}

// Configs returns the objects of a unit for one cluster, sorted by type, namespace
// and name, and the problems that kept some from being generated.
//
// It is pure: the same Set, unit and cluster give the same result, byte for byte, on
// every node.
func Configs(set *intent.Set, unit, cluster *intent.Object) ([]resource.Config, []resource.Problem) {
	var out output
	switch unit.Spec.(type) {
	case *intent.GroupSpec:
		addGroupObjects(set, unit, cluster, &out)
	case *intent.OutboundSpec:
		addOutboundObjects(set, unit, cluster, &out)
	case *intent.IstioResourceSpec:
		addIstioResource(set, unit, cluster, &out)
	case *intent.GeneratorResultSpec:
		addGeneratorResult(set, unit, cluster, &out)
	default:
		addServiceObjects(set, unit, cluster, &out)
	}
	for i := range out.configs {
		r := &out.configs[i]
		if err := check.ValidateRelease(r.Type, r.Spec, cluster); err != nil {
			out.problem(unit.Path, "%s: it has no effect there", err)
		}
	}
	slices.SortFunc(out.configs, func(a, b resource.Config) int {
		return cmp.Or(cmp.Compare(a.Type.ID, b.Type.ID), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	resource.SortProblems(out.problems)
	return out.configs, slices.Compact(out.problems)
}

// addServiceObjects adds the objects of an inbound and, if it is the first that describes
// its service, those that the service has once.
func addServiceObjects(set *intent.Set, inbound, cluster *intent.Object, out *output) {
	p := newServicePlan(set, inbound, cluster, out)
	forService, forInbound := serviceGenerators, inboundGenerators
	if !p.spec.IsInMesh() {
		forService, forInbound = serviceGeneratorsWithoutMesh, inboundGeneratorsWithoutMesh
	}
	for _, g := range forService {
		g(p, out)
	}
	if p.inbounds[0].Path != inbound.Path {
		out.configs = nil // only the problems are also those of this inbound
	}
	own := p.ofInbound()
	for _, g := range forInbound {
		g(own, out)
	}
	if len(p.inbounds) > 1 { // the others report their own problems
		out.problems = slices.DeleteFunc(out.problems, func(problem resource.Problem) bool { return !problem.Intent.IsWithin(inbound.Path) })
	}
}

// ofInbound returns the plan with the ports, clients and exposure of its inbound alone. The
// others that describe the service count as inbounds with the same pods.
func (p *servicePlan) ofInbound() *servicePlan {
	if len(p.inbounds) == 1 {
		return p
	}
	own, spec := *p, *p.inbound.Spec.(*intent.InboundSpec)
	spec.Management = p.spec.Management // callers use the same TLS mode for all ports
	own.inbounds, own.spec, own.ports = []*intent.Object{p.inbound}, &spec, spec.AllPorts()
	own.clients = slices.DeleteFunc(slices.Clone(p.clients), func(c client) bool { return c.path.Inbound() != p.inbound.Path })
	return &own
}

// newConfig returns an object of the plan's service. Its name comes from the intent that
// it belongs to. Its origins are the inbounds that the plan is made of and the given ones.
func (p *servicePlan) newConfig(id resource.TypeID, namespace string, of intent.Path, r objectRole, spec proto.Message, origins ...intent.Path) resource.Config {
	origins = slices.Clone(origins)
	for _, in := range p.inbounds {
		origins = append(origins, in.Path)
	}
	origins = sortedUnique(origins)
	return resource.Config{
		Type: resource.Types[id], Namespace: namespace, Name: objectName(of, r),
		Labels:      labelsFor(nil),
		Revision:    revisionOf(p.cluster),
		Annotations: annotationsFor(origins, nil),
		CreatedAt:   p.inbound.Metadata.CreatedAt,
		Spec:        spec,
		Origins:     origins,
	}
}

// revisionOf returns the revision of the istiod that reads the objects in a cluster's
// API server, or "" for any.
func revisionOf(cluster *intent.Object) string {
	if install := cluster.Spec.(*intent.ClusterSpec).Istio; install != nil {
		return install.Revision
	}
	return ""
}

// labelsFor returns an object's labels together with ours.
func labelsFor(labels map[string]string) map[string]string {
	out := map[string]string{}
	for k, v := range labels {
		out[k] = v
	}
	out[managedByLabel] = managedBy
	return out
}

// annotationsFor returns an object's annotations together with ours: the paths of the
// intents from which it was generated, and how many more there are if the list gets
// too long.
func annotationsFor(origins []intent.Path, annotations map[string]string) map[string]string {
	var paths []string
	size := 0
	for i, p := range origins {
		if size += len(p) + len(","); size > maxIntentsAnnotation {
			paths = append(paths, fmt.Sprintf("and %d more", len(origins)-i))
			break
		}
		paths = append(paths, string(p))
	}
	out := map[string]string{}
	for k, v := range annotations {
		out[k] = v
	}
	out[intentsAnnotation] = strings.Join(paths, ",")
	return out
}

const (
	// namePrefix begins the name of every generated object. The name of an Istio
	// resource that a user writes may not begin with it, so the two can't collide.
	namePrefix = intent.GeneratedPrefix

	maxObjectName = 63
	hashLength    = 16 // in base32: 80 bits, so that nobody can craft a name that collides
)

// An objectRole distinguishes objects of the same kind that one intent has in one
// namespace. It is part of their names.
type objectRole string

// The roles.
const (
	roleMain            objectRole = ""        // the one object of its kind
	roleService         objectRole = "service" // for the Kubernetes name of the service, where it runs
	roleKubernetesAlias objectRole = "alias"   // for the Kubernetes name, where it does not run
	roleGateway         objectRole = "gateway" // for the east-west gateway
	roleAllow           objectRole = "allow"
	roleDeny            objectRole = "deny"
	roleIPv4            objectRole = "ipv4"
	roleIPv6            objectRole = "ipv6"
	roleEgress          objectRole = "egress"   // for the egress gateway
	roleSidecars        objectRole = "sidecars" // for all pods with sidecars
	roleSelected        objectRole = "selected" // for the pods that a label selects
	roleWaypoint        objectRole = "waypoint"
	roleZtunnel         objectRole = "ztunnel"

	roleExternal objectRole = "external" // for clients outside the mesh
	roleMirror   objectRole = "mirror"   // for copies of their calls
)

// externalRole returns the role of objects for one ingress gateway.
func externalRole(g *intent.Gateway) objectRole { return roleExternal + objectRole("-"+g.Name) }

// objectName returns the name of an object of an intent: project, group, intent and
// role in readable words, then a hash of role and path, which makes it unique. It is
// a DNS-1123 label of at most 63 characters.
func objectName(p intent.Path, r objectRole) string {
	words := []string{p.Segment(2), p.Segment(7)} // project, group
	if in := p.Inbound(); in != "" {
		words = append(words, in.Name())
	}
	if p.Inbound() != p && p.Group() != p {
		words = append(words, p.Name())
	}
	if r != roleMain {
		words = append(words, string(r))
	}
	room := maxObjectName - len(namePrefix) - len("-") - hashLength
	return namePrefix + joinWords(words, room) + "-" + nameHash(p, r)
}

// joinWords joins words with dashes to at most room characters. If they are too
// long, it cuts each to an equal share.
func joinWords(words []string, room int) string {
	for i, w := range words {
		words[i] = toDNSLabel(w)
	}
	joined := strings.Join(words, "-")
	if len(joined) <= room {
		return joined
	}
	share := (room - len(words) + 1) / len(words)
	for i, w := range words {
		words[i] = strings.TrimRight(w[:min(len(w), share)], "-")
	}
	return strings.Join(words, "-")
}

// toDNSLabel returns a word in lower case, with a dash for each character that a
// DNS-1123 label can't have.
func toDNSLabel(word string) string {
	safe := strings.Map(func(c rune) rune {
		switch {
		case 'a' <= c && c <= 'z', '0' <= c && c <= '9':
			return c
		case 'A' <= c && c <= 'Z':
			return c - 'A' + 'a'
		}
		return '-'
	}, word)
	return strings.Trim(safe, "-")
}

var lowerBase32 = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

func nameHash(p intent.Path, r objectRole) string {
	sum := sha256.Sum256([]byte(string(r) + "\x00" + string(p)))
	return lowerBase32.EncodeToString(sum[:])[:hashLength]
}

// RetainedPrefix begins the names of copies that keep what was removed, see
// [RetainedName].
const RetainedPrefix = namePrefix + "retained-"

// RetainedName returns the name for a copy of an earlier version of an object. It depends
// on the content, so that copies of several versions can exist at the same time.
func RetainedName(o *resource.Resource) string {
	if strings.HasPrefix(o.Name, RetainedPrefix) {
		return o.Name
	}
	sum := sha256.Sum256([]byte(o.FullName() + "\x00" + o.Version))
	return RetainedPrefix + lowerBase32.EncodeToString(sum[:])[:hashLength]
}

// A Variant holds all that the objects and problems of a unit depend on in a cluster. Clusters with
// equal variants get the same, which so has to be generated, validated and encoded only once.
type Variant struct {
	cluster intent.Path // set if the cluster shares nothing; the rest is zero then

	istio                      intent.IstioInstall
	clusterDomain, trustDomain string
	dataPlane                  intent.DataPlane
	delivery                   intent.Delivery
	ipFamilies                 ipFamilies
	hasAmbientGateway          bool
	clients                    string // a byte for each client, 1 if it runs on the cluster
}

// IsShared reports whether other clusters may have the same variant.
func (v Variant) IsShared() bool { return v.cluster == "" }

// VariantsOf returns a function that gives the variant of a unit for a cluster. Istio resources are shared,
// and so is what clusters need to call a service that runs elsewhere.
func VariantsOf(set *intent.Set, unit *intent.Object) func(cluster *intent.Object) Variant {
	var servers intent.ClusterChoice
	var clients []intent.ClusterChoice
	isShared := false
	switch spec := unit.Spec.(type) {
	case *intent.IstioResourceSpec:
		isShared = !spec.Clusters.IsSingle()
	case *intent.OutboundSpec:
		isShared = !spec.EgressGateway && len(slices.Collect(set.OutboundsWithSameHost(unit))) == 1
	case *intent.InboundSpec:
		for o := range set.List(intent.KindClient, unit.Path) {
			clients = append(clients, set.Placement(intent.ClientGroup(o), o.Spec.(*intent.ClientSpec).App))
			isShared = isShared || !clients[len(clients)-1].IsSingle()
		}
		servers, isShared = set.Placement(unit.Path.Group(), spec.App), isShared && isIndependent(set, unit)
	}
	return func(cluster *intent.Object) Variant {
		if !isShared || servers.Includes(cluster) {
			return Variant{cluster: cluster.Path}
		}
		spec, runs := cluster.Spec.(*intent.ClusterSpec), make([]byte, len(clients))
		for i, placement := range clients {
			if placement.Includes(cluster) {
				runs[i] = 1
			}
		}
		return Variant{
			istio: *cmp.Or(spec.Istio, &intent.IstioInstall{}), clusterDomain: spec.ClusterDomain, trustDomain: spec.TrustDomain,
			dataPlane: spec.DataPlane, delivery: spec.Delivery, ipFamilies: clusterIPFamilies(cluster),
			hasAmbientGateway: spec.Gateway(intent.AmbientEastWest) != nil, clients: string(runs),
		}
	}
}

// isIndependent reports whether what the callers of a service get does not depend on where other inbounds are.
func isIndependent(set *intent.Set, inbound *intent.Object) bool {
	for rule := range set.RoutingRules(inbound.Path) {
		if rule.Spec.(*intent.RoutingRuleSpec).MirrorTarget(rule.Path) != "" {
			return false
		}
	}
	return inbound.Spec.(*intent.InboundSpec).IsInMesh() && len(slices.Collect(set.InboundsWithSameService(inbound))) == 0
}
