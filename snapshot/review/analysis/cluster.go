package analysis

import (
	"encoding/json"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	mesh "istio.io/api/mesh/v1alpha1"
	networking "istio.io/api/networking/v1alpha3"
	clusterid "istio.io/istio/pkg/cluster"
	"istio.io/istio/pkg/config"
	"istio.io/istio/pkg/config/analysis"
	"istio.io/istio/pkg/config/analysis/diag"
	istioresource "istio.io/istio/pkg/config/resource"
	"istio.io/istio/pkg/config/schema/gvk"
	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// suppressAnnotation is the annotation that lists the finding codes to suppress for an object, or "*" to
// suppress all.
const suppressAnnotation = "galley.istio.io/analyze-suppress"

// systemNamespaces lists the namespaces that have no sidecars and that Istio does not analyze.
var systemNamespaces = []string{"kube-system", "kube-public", "kube-node-lease", "local-path-storage"}

// cluster holds a cluster's objects in the form that Istio's analyzers read. It implements Istio's
// analysis.Context.
type cluster struct {
	kinds         map[config.GroupVersionKind][]*istioresource.Instance
	names         map[objectName]*istioresource.Instance
	knowsServices bool
	tooMany       error // why the objects can't be compared, or nil

	// These fields are computed on first use.
	knownSubsets   map[hostSubset]bool
	knownGenerated map[string]bool

	isGuess  func(*cluster, diag.Message) bool // the running analyzer's isGuess, or nil
	findings []Finding
}

type objectName struct {
	kind config.GroupVersionKind
	name istioresource.FullName
}

type hostSubset struct{ host, subset string }

// origin links an Istio resource instance to the object that it was created from.
type origin struct{ *resource.Config }

func newCluster(objects []resource.Config, knowsServices bool) *cluster {
	c := &cluster{
		kinds: map[config.GroupVersionKind][]*istioresource.Instance{}, names: map[objectName]*istioresource.Instance{},
		knowsServices: knowsServices,
	}
	related := selectRelated(objects)
	c.tooMany = checkComparisons(related)
	for _, o := range related {
		c.add(o)
	}
	// The cluster's mesh configuration is unknown. An empty MeshConfig represents Istio's defaults.
	c.kinds[gvk.MeshConfig] = []*istioresource.Instance{{Message: &mesh.MeshConfig{DefaultConfig: &mesh.ProxyConfig{}}}}
	return c
}

// add adds o to the cluster. It skips kinds that no analyzer reads, and objects whose name is already taken,
// since several intents can generate the same object.
func (c *cluster) add(o *resource.Config) {
	kind := config.GroupVersionKind{Group: o.Type.Group, Version: o.Type.Version, Kind: o.Type.Kind}
	var spec any = o.Spec
	switch {
	case o.Type.ID == resource.Service:
		spec = serviceSpec(o.Spec.(*structpb.Struct))
	case o.Type.ID == resource.Gateway:
		spec = proto.Clone(o.Spec) // cloned because an analyzer modifies it
	case !o.Type.IsXDS():
		return
	}
	if slices.Contains(systemNamespaces, o.Namespace) {
		return
	}
	name := istioresource.FullName{Namespace: istioresource.Namespace(o.Namespace), Name: istioresource.LocalName(o.Name)}
	if c.names[objectName{kind, name}] != nil {
		return
	}
	instance := &istioresource.Instance{
		Metadata: istioresource.Metadata{FullName: name, Labels: o.Labels, Annotations: o.Annotations, CreateTime: o.CreatedAt},
		Message:  spec,
		Origin:   &origin{o},
	}
	c.kinds[kind] = append(c.kinds[kind], instance)
	c.names[objectName{kind, name}] = instance
}

// serviceSpec converts a Service manifest to a Kubernetes ServiceSpec. It omits any parts that can't be
// decoded.
func serviceSpec(manifest *structpb.Struct) *corev1.ServiceSpec {
	var service corev1.Service
	if text, err := manifest.MarshalJSON(); err == nil {
		_ = json.Unmarshal(text, &service) //nolint:errcheck // the API server validates it
	}
	return &service.Spec
}

// named looks up an object by the name used in a message about the object about. Some messages omit the
// namespace if both objects are in the same namespace.
func (c *cluster) named(about *origin, name string) *origin {
	kind := config.GroupVersionKind{Group: about.Type.Group, Version: about.Type.Version, Kind: about.Type.Kind}
	other := c.names[objectName{kind, istioresource.NewShortOrFullName(istioresource.Namespace(about.Config.Namespace), name)}]
	if other == nil {
		return nil
	}
	return other.Origin.(*origin)
}

// subsets returns the host and subset pairs that the DestinationRules define.
func (c *cluster) subsets() map[hostSubset]bool {
	if c.knownSubsets == nil {
		c.knownSubsets = map[hostSubset]bool{}
		for _, r := range c.kinds[gvk.DestinationRule] {
			rule := r.Message.(*networking.DestinationRule)
			for _, subset := range rule.Subsets {
				c.knownSubsets[hostSubset{rule.Host, subset.Name}] = true
			}
		}
	}
	return c.knownSubsets
}

// generatedHosts returns the hosts of all generated ServiceEntries.
func (c *cluster) generatedHosts() map[string]bool {
	if c.knownGenerated == nil {
		c.knownGenerated = map[string]bool{}
		for _, r := range c.kinds[gvk.ServiceEntry] {
			if !r.Origin.(*origin).isGenerated() {
				continue
			}
			for _, host := range r.Message.(*networking.ServiceEntry).Hosts {
				c.knownGenerated[host] = true
			}
		}
	}
	return c.knownGenerated
}

// Report implements Istio's analysis.Context.
func (c *cluster) Report(_ config.GroupVersionKind, m diag.Message) {
	if c.isGuess != nil && c.isGuess(c, m) {
		return
	}
	if m.Resource != nil {
		for code := range strings.SplitSeq(m.Resource.Metadata.Annotations[suppressAnnotation], ",") {
			code = strings.TrimSpace(code)
			if code == "*" || code == m.Type.Code() {
				return
			}
		}
	}
	if f := c.newFinding(m); m.Resource == nil || !m.Resource.Origin.(*origin).isGenerated() || f.namesGiven {
		c.findings = append(c.findings, f)
	}
}

// Find implements Istio's analysis.Context.
func (c *cluster) Find(kind config.GroupVersionKind, name istioresource.FullName) *istioresource.Instance {
	return c.names[objectName{kind, name}]
}

// Exists implements Istio's analysis.Context.
func (c *cluster) Exists(kind config.GroupVersionKind, name istioresource.FullName) bool {
	return c.Find(kind, name) != nil
}

// ForEach implements Istio's analysis.Context.
func (c *cluster) ForEach(kind config.GroupVersionKind, do analysis.IteratorFn) {
	for _, instance := range c.kinds[kind] {
		if !do(instance) {
			return
		}
	}
}

// Canceled implements Istio's analysis.Context.
func (c *cluster) Canceled() bool { return false }

// SetAnalyzer implements Istio's analysis.Context.
func (c *cluster) SetAnalyzer(string) {}

// isGenerated reports whether the object was generated from intents.
func (o *origin) isGenerated() bool { return isGenerated(o.Config) }

// FriendlyName implements Istio's resource.Origin.
func (o *origin) FriendlyName() string { return o.Type.Kind + " " + o.Config.Namespace + "/" + o.Name }

// Namespace implements Istio's resource.Origin.
func (o *origin) Namespace() istioresource.Namespace {
	return istioresource.Namespace(o.Config.Namespace)
}

// Reference implements Istio's resource.Origin.
func (o *origin) Reference() istioresource.Reference { return nil }

// FieldMap implements Istio's resource.Origin. It returns nil, because the object has no source file with line
// numbers.
func (o *origin) FieldMap() map[string]int { return nil }

// Comparator implements Istio's resource.Origin.
func (o *origin) Comparator() string { return o.FriendlyName() }

// ClusterName implements Istio's resource.Origin.
func (o *origin) ClusterName() clusterid.ID { return "" }
