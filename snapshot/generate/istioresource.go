package generate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addIstioResource passes an Istio resource on as it was given, with our label and
// annotation added.
func addIstioResource(set *intent.Set, unit, cluster *intent.Object, out *output) {
	r, violation := readIstioResource(set, unit)
	if violation != nil {
		// A write of such a resource is refused; this one was stored by a
		// release that took it.
		out.problem(unit.Path, "%s %s", violation.Field, violation.Message)
		return
	}
	out.addGiven(r, cluster)
}

// addGiven adds an object that somebody else wrote, with our label.
func (o *output) addGiven(r *resource.Config, cluster *intent.Object) {
	if _, chosen := r.Labels[resource.RevisionLabel]; !chosen {
		r.Revision = revisionOf(cluster)
	}
	resource.CompleteHosts(r.Spec, r.Namespace, cluster.Spec.(*intent.ClusterSpec).ClusterDomain)
	r.Labels = labelsFor(r.Labels)
	o.configs = append(o.configs, *r)
}

// firstWithoutWasmPlugins is the release 1.x from which on istiod turns WasmPlugins into
// TrafficExtensions, but only those of the API server.
const firstWithoutWasmPlugins = 30

// wasmPluginWarnings warns of a WasmPlugin that istiods get over xDS, and don't use.
func wasmPluginWarnings(set *intent.Set, unit *intent.Object) []resource.Problem {
	spec := unit.Spec.(*intent.IstioResourceSpec)
	if spec.Resource.Kind != resource.Types[resource.WasmPlugin].Kind {
		return nil
	}
	var concerned []string
	for _, path := range set.SelectClusters(spec.Clusters) {
		cluster := set.Get(path)
		if cluster.Spec.(*intent.ClusterSpec).Delivery != intent.DeliverBundle && check.ReleaseOf(cluster) >= firstWithoutWasmPlugins {
			concerned = append(concerned, path.ClusterName())
		}
	}
	if len(concerned) == 0 {
		return nil
	}
	return []resource.Problem{resource.NewProblem(unit.Path, "on %s, istiod uses a WasmPlugin only if it is in the API server: write a TrafficExtension, or install it with `meshwright install --channel all`", clusterList(concerned))}
}

// validateIstioResource returns an error for an Istio resource that can't be delivered:
// istiod does not take its kind, its spec does not decode as that kind, or Istio's own
// validation refuses it. The error is an [intent.Error] of kind Invalid whose violations
// point into the intent.
func validateIstioResource(set *intent.Set, unit *intent.Object) error {
	r, violation := readIstioResource(set, unit)
	if violation == nil {
		violation = validateGiven(r)
	}
	if violation == nil {
		return nil
	}
	return &intent.Error{
		Kind: intent.Invalid, Path: unit.Path,
		Detail:     "the Istio resource can't be delivered",
		Violations: []field.Violation{*violation},
	}
}

// validateGiven returns what Istio's own validation refuses in an object that somebody
// else wrote, or nil.
func validateGiven(r *resource.Config) *field.Violation {
	if err := check.ValidateSize(r); err != nil {
		return &field.Violation{Field: "/spec/resource/spec", Message: err.Error()}
	}
	if err := check.Validate(r); err != nil {
		return &field.Violation{Field: "/spec/resource/spec", Message: "is refused by Istio: " + err.Error()}
	}
	return nil
}

// readIstioResource decodes an Istio resource as the kind that it states, or returns what
// is wrong with it.
func readIstioResource(set *intent.Set, unit *intent.Object) (*resource.Config, *field.Violation) {
	return readGiven(&unit.Spec.(*intent.IstioResourceSpec).Resource, set.ResourceNamespace(unit), unit.Metadata.CreatedAt, unit.Path)
}

// readGiven decodes an object that somebody else wrote, for a namespace and with the
// intents that it comes from.
func readGiven(raw *intent.KubernetesObject, namespace string, createdAt time.Time, origins ...intent.Path) (*resource.Config, *field.Violation) {
	t, ok := resource.TypeByGroupKind(raw.Group(), raw.Kind)
	if !ok || slices.Contains(generatedOnly, t.ID) {
		return nil, &field.Violation{
			Field:   "/spec/resource/kind",
			Message: fmt.Sprintf("%s of %s can't be delivered by this release: it takes %s", raw.Kind, raw.APIVersion, knownKinds()),
		}
	}
	if strings.HasPrefix(raw.Metadata.Name, namePrefix) {
		return nil, &field.Violation{
			Field:   "/spec/resource/metadata/name",
			Message: fmt.Sprintf("%q begins with %q, which is kept for generated objects: choose another name", raw.Metadata.Name, namePrefix),
		}
	}
	spec, err := decodeSpec(t, raw.Spec)
	if err != nil {
		return nil, &field.Violation{Field: "/spec/resource/spec", Message: err.Error()}
	}
	if violation := keepVersion(t, raw.APIVersion, spec); violation != nil {
		return nil, violation
	}
	return &resource.Config{
		Type: t, Namespace: namespace, Name: raw.Metadata.Name,
		Labels:      raw.Metadata.Labels,
		Annotations: annotationsFor(origins, raw.Metadata.Annotations),
		CreatedAt:   createdAt,
		Spec:        spec,
		Origins:     origins,
	}, nil
}

// decodeSpec reads the JSON of a spec strictly, whatever API version it was
// written for: Istio's versions of a kind share one message.
func decodeSpec(t *resource.Type, text []byte) (proto.Message, error) {
	spec := t.NewSpec()
	if len(text) > 0 && !t.IsXDS() {
		text = append(append([]byte(`{"spec":`), text...), '}')
	}
	if len(text) == 0 {
		return spec, nil
	}
	if err := protojson.Unmarshal(text, spec); err != nil {
		message := strings.TrimPrefix(resource.OneLine(err.Error()), "proto: ")
		return nil, fmt.Errorf("can't be read as the spec of kind %s: %s", t.Kind, message)
	}
	return spec, nil
}

// otherVersions are those that clusters may serve a kind in besides the one in
// which it is generated.
var otherVersions = map[resource.TypeID][]string{
	resource.KubernetesGateway: {"v1beta1"},
	resource.HTTPRoute:         {"v1beta1"},
	resource.GRPCRoute:         {"v1alpha2"},
	resource.TLSRoute:          {"v1alpha3", "v1alpha2"},
	resource.TCPRoute:          {"v1alpha2"},
	resource.ReferenceGrant:    {"v1", "v1alpha2"},
}

// keepVersion keeps the API version that the author gave, for kinds that only bundles
// deliver: a cluster may serve no other version. Istio's kinds are always delivered in the
// version in which they are generated, because istiod reads all versions alike.
func keepVersion(t *resource.Type, given string, spec proto.Message) *field.Violation {
	manifest, ok := spec.(*structpb.Struct)
	if !ok || given == t.APIVersion() {
		return nil
	}
	served := []string{t.APIVersion()}
	for _, version := range otherVersions[t.ID] {
		served = append(served, t.Group+"/"+version)
	}
	if !slices.Contains(served, given) {
		return &field.Violation{
			Field:   "/spec/resource/apiVersion",
			Message: fmt.Sprintf("%s is not a known version of %s: use %s", given, t.Kind, strings.Join(served, " or ")),
		}
	}
	proto.Merge(manifest, &structpb.Struct{Fields: map[string]*structpb.Value{"apiVersion": structpb.NewStringValue(given)}})
	return nil
}

// generatedOnly are the types that an Istio resource can't have. API responses would show
// the values of a Secret, and namespaces and services belong to their owners.
var generatedOnly = []resource.TypeID{resource.Namespace, resource.Secret, resource.Service, resource.EndpointSlice}

func knownKinds() string {
	var kinds []string
	for _, t := range resource.Types {
		if !slices.Contains(generatedOnly, t.ID) {
			kinds = append(kinds, t.Kind+" ("+t.APIVersion()+")")
		}
	}
	return strings.Join(kinds, ", ")
}

// addGeneratorResult passes on what an external generator gave the cluster. It leaves out
// what belongs to an intent, or to a generator that precedes.
func addGeneratorResult(set *intent.Set, unit, cluster *intent.Object, out *output) {
	for _, o := range unit.Spec.(*intent.GeneratorResultSpec).Objects {
		r, violation := readGenerated(unit, &o)
		if violation != nil { // a release that took it has stored it
			out.problem(unit.Path.Parent(), "%s", violation.Message)
			continue
		}
		if owner := set.OwnerOf(unit, &o.Resource); owner != "" {
			out.problem(unit.Path.Parent(), "its %s %s/%s is left out, because that belongs to %s", r.Type.Kind, r.Namespace, r.Name, owner)
			continue
		}
		out.addGiven(r, cluster)
	}
}

func readGenerated(unit *intent.Object, o *intent.GeneratedObject) (*resource.Config, *field.Violation) {
	origins := sortedUnique(append([]intent.Path{unit.Path.Parent()}, o.Intents...))
	return readGiven(&o.Resource, o.Resource.Metadata.Namespace, unit.Metadata.CreatedAt, origins...)
}

// ValidateGeneratorResult returns an error for the first object of an external generator
// that can't be delivered to a cluster.
func ValidateGeneratorResult(result, cluster *intent.Object) error {
	for i, o := range result.Spec.(*intent.GeneratorResultSpec).Objects {
		r, violation := readGenerated(result, &o)
		if violation == nil {
			violation = validateGiven(r)
		}
		if violation == nil {
			if err := check.ValidateRelease(r.Type, r.Spec, cluster); err != nil {
				violation = &field.Violation{Message: err.Error()}
			}
		}
		if violation != nil {
			return fmt.Errorf("object %d, the %s %s/%s: %s", i, o.Resource.Kind, o.Resource.Metadata.Namespace, o.Resource.Metadata.Name, violation.Message)
		}
	}
	return nil
}

// A ClusterLister lists clusters of a unit, in path order.
type ClusterLister func(set *intent.Set, unit *intent.Object) []intent.Path

// ChangedClusters returns a lister of the [UnitClusters] on which a unit may differ between two Sets. For an
// Istio resource that is the same in both, these are only the touched ones of [UnitsAffectedBy].
func ChangedClusters(old, next *intent.Set, touched map[intent.Path]bool) ClusterLister {
	sorted := slices.Sorted(maps.Keys(touched))
	return func(set *intent.Set, unit *intent.Object) []intent.Path {
		if p := unit.Path; p.Kind() != intent.KindIstioResource || old.Get(p) != next.Get(p) || old.Get(p.Group()) != next.Get(p.Group()) {
			return UnitClusters(set, unit)
		}
		return slices.DeleteFunc(slices.Clone(sorted), func(cluster intent.Path) bool { return !concerns(set, unit, set.Get(cluster)) })
	}
}

// isPolicy reports whether a unit is missing, or is an Istio resource that no analyzer compares with others.
func isPolicy(unit *intent.Object) bool {
	if unit == nil {
		return true
	}
	spec, ok := unit.Spec.(*intent.IstioResourceSpec)
	return ok && spec.Resource.Group() == resource.Types[resource.AuthorizationPolicy].Group
}

// maxRelated is how many related units are worth finding one by one. With more, it is cheaper to list those
// of each cluster.
const maxRelated = 200

// relatedUnits lists the other units that analyzers may compare with changed ones, which are in path order.
// It is false if that may be any.
func relatedUnits(old, next *intent.Set, changed []intent.Path) (related []intent.Path, areKnown bool) {
	found := map[intent.Path]bool{}
	for _, set := range []*intent.Set{old, next} {
		for _, path := range changed {
			unit := set.Get(path)
			if unit == nil {
				continue
			}
			others, ok := set.RelatedByHost(unit, maxRelated)
			for _, other := range others {
				if _, isChanged := slices.BinarySearch(changed, other); !isChanged && next.Get(other) != nil {
					found[other] = true
				}
			}
			if !ok || len(found) > maxRelated {
				return nil, false
			}
		}
	}
	return slices.Sorted(maps.Keys(found)), true
}

// changeKeys gives equal numbers to clusters in which analyzers would see the same objects.
type changeKeys struct {
	variants map[analyzedUnit]*unitVariants
	numbers  map[changeKey]int
}

// analyzedUnit is a unit in one of the lists of a clusterChange.
type analyzedUnit struct {
	list int
	path intent.Path
}

// unitVariants remembers the last key of a unit, because most clusters are like the one before.
type unitVariants struct {
	of     func(*intent.Object) Variant
	last   changeKey
	number int
}

// changeKey is the number of some units, and one more unit.
type changeKey struct {
	earlier int
	unit    analyzedUnit
	variant Variant
}

func newChangeKeys() *changeKeys {
	return &changeKeys{map[analyzedUnit]*unitVariants{}, map[changeKey]int{}}
}

func (k *changeKeys) of(c *clusterChange) (number int) {
	set, cluster := c.old, c.old.Get(c.cluster)
	for list, units := range [][]intent.Path{c.before, c.after, c.unchanged} {
		if list == 1 {
			set, cluster = c.next, c.next.Get(c.cluster)
		}
		for _, path := range units {
			unit := analyzedUnit{list, path}
			v := k.variants[unit]
			if v == nil {
				v = &unitVariants{of: VariantsOf(set, set.Get(path))}
				k.variants[unit] = v
			}
			if key := (changeKey{number, unit, v.of(cluster)}); key != v.last {
				v.last, v.number = key, cmp.Or(k.numbers[key], len(k.numbers)+1)
				k.numbers[key] = v.number
			}
			number = v.number
		}
	}
	return number
}
