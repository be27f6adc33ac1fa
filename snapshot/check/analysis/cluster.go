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

// suppressAnnotation lists the codes of findings that the author of an object does not want
// to hear, or has *.
const suppressAnnotation = "galley.istio.io/analyze-suppress"

// systemNamespaces have no sidecars. Istio analyzes nothing in them.
var systemNamespaces = []string{"kube-system", "kube-public", "kube-node-lease", "local-path-storage"}

// cluster holds the objects of a cluster in the form in which Istio's analyzers read them. It
// implements Istio's analysis.Context.
type cluster struct {
	kinds         map[config.GroupVersionKind][]*istioresource.Instance
	names         map[objectName]*istioresource.Instance
	knowsServices bool
	tooMany       error // why the objects can't be compared, or nil

	// These are filled when they are first needed.
	knownSubsets   map[hostSubset]bool
	knownGenerated map[string]bool

	isGuess  func(*cluster, diag.Message) bool // of the analyzer that runs, or nil
	findings []Finding
}

type objectName struct {
	kind config.GroupVersionKind
	name istioresource.FullName
}

type hostSubset struct{ host, subset string }

// origin tells which object an instance is.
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
	// Nobody knows the cluster's mesh configuration. An empty one stands for Istio's defaults.
	c.kinds[gvk.MeshConfig] = []*istioresource.Instance{{Message: &mesh.MeshConfig{DefaultConfig: &mesh.ProxyConfig{}}}}
	return c
}

// add adds an object unless its kind is one that no analyzer reads, or another object has its
// name: several intents can make the same one.
func (c *cluster) add(o *resource.Config) {
	kind := config.GroupVersionKind{Group: o.Type.Group, Version: o.Type.Version, Kind: o.Type.Kind}
	var spec any = o.Spec
	switch {
	case o.Type.ID == resource.Service:
		spec = serviceSpec(o.Spec.(*structpb.Struct))
	case o.Type.ID == resource.Gateway:
		spec = proto.Clone(o.Spec) // because an analyzer changes it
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
	c.kinds[kind], c.names[objectName{kind, name}] = append(c.kinds[kind], instance), instance
}

// serviceSpec returns the spec of a Service in Kubernetes' form. Unreadable parts are left
// out.
func serviceSpec(manifest *structpb.Struct) *corev1.ServiceSpec {
	var service corev1.Service
	if text, err := manifest.MarshalJSON(); err == nil {
		_ = json.Unmarshal(text, &service) //nolint:errcheck // the API server judges it
	}
	return &service.Spec
}

// named finds the object that a message about another one names. Some messages leave out the
// namespace that both have.
func (c *cluster) named(about *origin, name string) *origin {
	kind := config.GroupVersionKind{Group: about.Type.Group, Version: about.Type.Version, Kind: about.Type.Kind}
	other := c.names[objectName{kind, istioresource.NewShortOrFullName(istioresource.Namespace(about.Config.Namespace), name)}]
	if other == nil {
		return nil
	}
	return other.Origin.(*origin)
}

// subsets returns all subsets of the DestinationRules with their hosts.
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
			if code = strings.TrimSpace(code); code == "*" || code == m.Type.Code() {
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

// FieldMap implements Istio's resource.Origin. It is for the lines of a file.
func (o *origin) FieldMap() map[string]int { return nil }

// Comparator implements Istio's resource.Origin.
func (o *origin) Comparator() string { return o.FriendlyName() }

// ClusterName implements Istio's resource.Origin.
func (o *origin) ClusterName() clusterid.ID { return "" }
