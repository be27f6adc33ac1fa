package importer

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Suggestion has the intents of one namespace that say the same as some objects of the cluster.
type Suggestion struct {
	Objects []*unstructured.Unstructured
	Intents []Document
}

// Document is an intent, with the state that the store gives it when it is created.
type Document struct {
	*intent.Object
	State *intent.ObjectState
}

// Suggest finds intents for the objects that a plan takes. It proposes an intent only if the
// cluster has every object that Meshwright would generate for it there, whatever its name.
// Only the route from a global name to its own Service may be missing.
func (c *Cluster) Suggest(plan Plan) []Suggestion {
	known := map[string][]*candidate{}
	for _, item := range plan {
		t, _ := typeOf(item.Object)
		// A dry run has the spec of a policy that an intent would enforce. Like istiod, this ignores other values.
		isDryRun, _ := strconv.ParseBool(item.Object.GetAnnotations()[resource.DryRunAnnotation])
		if item.Decision != Take || !item.IsXDS || isDryRun {
			continue
		}
		if spec := decodeSpec(t, item.Object.GetNamespace(), c.Spec.ClusterDomain, specOf(item.Object)); spec != nil {
			known[item.Object.GetNamespace()] = append(known[item.Object.GetNamespace()], &candidate{item.Object, t, spec})
		}
	}
	var out []Suggestion
	for _, namespace := range slices.Sorted(maps.Keys(known)) {
		if p, found := c.proposeFor(namespace, known); found {
			out = append(out, p)
		}
	}
	return out
}

// candidate is an object that may be one that an intent generates.
type candidate struct {
	object *unstructured.Unstructured
	kind   *resource.Type
	spec   proto.Message
}

// proposeFor proposes intents for the services that ServiceEntries of a namespace describe.
func (c *Cluster) proposeFor(namespace string, known map[string][]*candidate) (Suggestion, bool) {
	var accepted guess
	used := map[*candidate]bool{}
	for _, entry := range known[namespace] {
		spec, isEntry := entry.spec.(*networking.ServiceEntry)
		if !isEntry || used[entry] || len(spec.Hosts) != 1 || len(spec.Ports) == 0 {
			continue
		}
		for _, g := range c.guesses(namespace, spec, known[namespace]) {
			if matched, ok := c.match(namespace, g, known); ok {
				accepted = accepted.with(g)
				maps.Copy(used, matched)
				break
			}
		}
	}
	// The intents of a namespace can depend on each other, so together they may generate something else.
	used, ok := c.match(namespace, accepted, known)
	if !ok || len(used) == 0 {
		return Suggestion{}, false
	}
	p := Suggestion{Intents: c.documents(namespace, accepted)}
	for _, in := range slices.Sorted(maps.Keys(known)) {
		for _, k := range known[in] {
			if used[k] {
				p.Objects = append(p.Objects, k.object)
			}
		}
	}
	return p, true
}

// match generates the objects of some intents, and finds each among those that the cluster has.
func (c *Cluster) match(namespace string, g guess, known map[string][]*candidate) (used map[*candidate]bool, ok bool) {
	st := state.New()
	record := &intent.Object{Path: c.Path, Metadata: intent.Metadata{Name: c.Path.Name()}, Spec: c.Spec}
	var ops []intent.Op
	for _, d := range append([]Document{{Object: record}}, c.documents(namespace, g)...) {
		object := *d.Object
		object.Normalize()
		if object.Validate() != nil || d.State != nil && d.State.Validate(d.Path) != nil {
			return nil, false
		}
		ops = append(ops, intent.Op{Method: intent.Put, Path: object.Path, Object: &object, State: d.State})
	}
	st, _, err := rules.Apply(st, rules.Command{Kind: rules.Transact, Ops: ops})
	if err != nil {
		return nil, false
	}
	used = map[*candidate]bool{}
	for _, unit := range plan.ClusterUnits(st, c.Path) {
		generated := diff.Generate(st, st.Get(unit), st.Get(c.Path))
		configs, problems := generated.Configs, generated.Problems
		if len(problems) > 0 {
			return nil, false
		}
		for _, config := range configs {
			if config.Type.ID == resource.Namespace {
				continue // it is there, with objects in it
			}
			namePorts(config.Spec)
			i := slices.IndexFunc(known[config.Namespace], func(k *candidate) bool {
				return !used[k] && k.kind == config.Type && proto.Equal(k.spec, config.Spec)
			})
			if i < 0 && isRouteToService(config.Spec, c.Spec.ClusterDomain) {
				continue
			}
			if i < 0 {
				return nil, false
			}
			used[known[config.Namespace][i]] = true
		}
	}
	return used, true
}

// isRouteToService reports whether a generated object only routes calls to a Kubernetes Service. A guess has
// no routing rules, so that is the Service to which the global name's ServiceEntry leads anyway. The
// route changes only how calls are spread over its pods.
func isRouteToService(spec proto.Message, clusterDomain string) bool {
	routes, ok := spec.(*networking.VirtualService)
	if !ok || len(routes.Gateways)+len(routes.Tls) > 0 {
		return false
	}
	var hosts []string
	for _, r := range routes.Http {
		for _, to := range r.Route {
			hosts = append(hosts, to.Destination.Host)
		}
	}
	for _, r := range routes.Tcp {
		for _, to := range r.Route {
			hosts = append(hosts, to.Destination.Host)
		}
	}
	hosts = slices.Compact(hosts)
	return len(hosts) == 1 && strings.HasSuffix(hosts[0], ".svc."+clusterDomain)
}

// documents returns the intents of a guess with those above them, parents first.
func (c *Cluster) documents(namespace string, g guess) []Document {
	group := c.Group() + intent.Path("-"+namespace)
	spec := &intent.GroupSpec{Namespace: namespace}
	for _, app := range slices.Sorted(maps.Keys(g.apps)) {
		spec.Placements = append(spec.Placements, intent.Placement{App: app, Clusters: []intent.ClusterRef{{ClusterProvider: c.Path.Segment(2), Cluster: c.Path.Name()}}})
	}
	out := []Document{
		{Object: &intent.Object{Path: group, Metadata: intent.Metadata{Name: group.Name()}, Spec: spec}},
		{Object: &intent.Object{Path: group + "/traffic-group-intents/services", Metadata: intent.Metadata{Name: "services"}, Spec: &intent.TrafficGroupSpec{}}},
	}
	for _, i := range g.intents {
		path := out[1].Path + i.below
		out = append(out, Document{&intent.Object{Path: path, Metadata: intent.Metadata{Name: path.Name()}, Spec: i.spec}, i.state})
	}
	return out
}
