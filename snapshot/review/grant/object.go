package grant

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// An object is a Kubernetes object that is being checked.
type object struct {
	*resource.Config
	project *project
	scope   *unitScope // nil for an IstioResource, in which the tenant controls every field
	kind    kind
	isGuest bool // whether the object is in a shared namespace that is not granted; see [unitScope.sharesNamespace]
	faults  []string
}

// ungrantable is appended to violations that no grant can resolve.
const ungrantable = ": only an admin or an editor of all projects may write this"

// checkObject returns the object's grant violations, each as a sentence.
func (p *project) checkObject(config *resource.Config, scope *unitScope) []string {
	o := &object{Config: config, project: p, scope: scope, kind: kinds[config.Type.ID]}
	o.check()
	faults := sorted.Unique(o.faults)
	for i, fault := range faults {
		faults[i] = fmt.Sprintf("the %s %s %s", o.Type.Kind, strings.TrimPrefix(o.Namespace+"/"+o.Name, "/"), fault)
	}
	return faults
}

func (o *object) add(fault string) {
	if fault != "" && len(o.faults) < maxFaults {
		o.faults = append(o.faults, fault)
	}
}

// maxFaults limits the number of violations recorded for one object, to bound memory.
const maxFaults = 1000

func (o *object) check() {
	if o.kind.fields == nil || (o.kind.isGeneratedOnly && o.scope == nil) {
		o.add("can affect namespaces other than its own" + ungrantable)
		return
	}
	namespace := o.Namespace
	if o.Type.ID == resource.Namespace {
		namespace = o.Name
	}
	if missing := o.project.checkNamespace(namespace); missing != "" {
		isShared := o.scope != nil && o.scope.sharesNamespace(namespace)
		o.isGuest = isShared && o.kind.isScoped != nil && o.kind.isScoped(o)
		if !o.isGuest {
			o.add(missing)
		}
	}
	if o.scope == nil {
		o.add(o.project.require(slices.Contains(o.project.ResourceKinds, o.Type.Kind), "kind", o.Type.Kind, "resourceKinds"))
		o.checkMetadata()
	}
	if o.kind.checkWhole != nil {
		o.kind.checkWhole(o)
	}
	o.walk("", o.Spec.ProtoReflect(), nil)
}

// localKeys lists the label and annotation keys that have no effect outside the object's namespace, or that are
// overwritten during generation.
var localKeys = []string{
	resource.RevisionLabel,
	resource.DryRunAnnotation,
	"istio.io/use-waypoint",
	"networking.istio.io/traffic-distribution",
	resource.IntentsAnnotation,
}

// checkMetadata rejects label and annotation keys from domains that the project does not own, because a
// controller may act on them cluster-wide. For example, external-dns publishes any host named in an annotation.
func (o *object) checkMetadata() {
	for _, pairs := range []map[string]string{o.Labels, o.Annotations} {
		for key := range pairs {
			domain, _, hasDomain := strings.Cut(key, "/")
			isForeign := hasDomain && domain != "app.kubernetes.io" && !isBelow(domain, o.project.HostSuffixes)
			if isForeign && !slices.Contains(localKeys, key) {
				o.add(fmt.Sprintf("has the label or annotation %s, which no grant covers%s", key, ungrantable))
			}
		}
	}
}

// walk applies the rules to all values under path. A path consists of JSON field names and omits list indexes.
// A field's rule also applies to its nested fields.
func (o *object) walk(path string, value any, r rule) {
	member := func(name string, value any) {
		if r != nil {
			o.walk(path, value, r)
			return
		}
		below := strings.TrimPrefix(path+"."+name, ".")
		if r, isKnown := o.kind.fields[below]; !isKnown || r != nil {
			o.walk(below, value, r)
		}
	}
	switch v := value.(type) {
	case nil:
	case protoreflect.Message:
		if s, ok := v.Interface().(*structpb.Struct); ok {
			o.walk(path, s.AsMap(), r)
			return
		}
		for f, value := range v.Range {
			member(f.JSONName(), value.Interface())
		}
	case protoreflect.Map:
		for key, value := range v.Range {
			member(key.String(), value.Interface())
		}
	case protoreflect.List:
		for i := range v.Len() {
			o.walk(path, v.Get(i).Interface(), r)
		}
	case map[string]any:
		for key, value := range v {
			member(key, value)
		}
	case []any:
		for _, item := range v {
			o.walk(path, item, r)
		}
	default:
		if r == nil {
			r = unknown
		}
		o.add(r(o, path, fmt.Sprint(v)))
	}
}

// unknown is the rule for fields that have no rule of their own. It rejects every value.
func unknown(_ *object, path, _ string) string {
	return "has the field " + field.Clip(path) + ", which no grant covers" + ungrantable
}
