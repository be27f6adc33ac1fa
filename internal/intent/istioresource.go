package intent

import (
	"bytes"
	"encoding/json"
	"iter"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// IstioResourceSpec is an Istio object that is delivered unchanged to the
// chosen clusters.
type IstioResourceSpec struct {
	Clusters ClusterChoice    `json:"clusters"`
	Resource KubernetesObject `json:"resource"`
}

// KubernetesObject is a Kubernetes object. Its spec is validated by Istio's rules.
type KubernetesObject struct {
	APIVersion string             `json:"apiVersion"`
	Kind       string             `json:"kind"`
	Metadata   KubernetesMetadata `json:"metadata"`
	Spec       json.RawMessage    `json:"spec,omitempty"`
}

// KubernetesMetadata has the fields of a Kubernetes object's metadata that its author
// may set.
type KubernetesMetadata struct {
	Name        string            `json:"name"`
	Namespace   string            `json:"namespace,omitempty"` // default: the group's
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty" max:"262144"`
}

// Group returns the API group without the version.
func (o *KubernetesObject) Group() string {
	group, _, found := strings.Cut(o.APIVersion, "/")
	if !found {
		return ""
	}
	return group
}

// selectsWorkloads reports whether the resource is only for some workloads of
// its namespace.
func (o *KubernetesObject) selectsWorkloads() bool {
	var spec struct {
		WorkloadSelector *struct {
			Labels map[string]string `json:"labels"`
		} `json:"workloadSelector"`
	}
	return json.Unmarshal(o.Spec, &spec) == nil && spec.WorkloadSelector != nil && len(spec.WorkloadSelector.Labels) > 0
}

func (r *IstioResourceSpec) normalize() { r.Resource.normalize() }

// normalize rewrites the spec as compact JSON with sorted members, so that equal specs
// have equal bytes.
func (o *KubernetesObject) normalize() {
	if string(o.Spec) == "null" {
		o.Spec = nil
	}
	d := json.NewDecoder(bytes.NewReader(o.Spec))
	d.UseNumber() // numbers keep their digits
	var spec any
	if d.Decode(&spec) != nil || d.More() {
		return
	}
	if data, err := json.Marshal(spec); err == nil {
		o.Spec = data
	}
}

func (r *IstioResourceSpec) validate(v *field.Violations) {
	at := v.In("clusters")
	validateClusterRefs(at.In("clusters"), r.Clusters.Clusters)
	r.Clusters.Selector.validate(at.In("selector"))
	if len(r.Clusters.Clusters) == 0 && r.Clusters.Selector == nil {
		at.Add("has no cluster: give clusters, a selector, or both")
	}
	r.Resource.validate(v.In("resource"))
}

var (
	apiVersionRE = regexp.MustCompile(`^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?v[0-9]+((alpha|beta)[0-9]+)?$`)
	kindRE       = regexp.MustCompile(`^[A-Z][A-Za-z0-9]{0,62}$`)
)

func (o *KubernetesObject) validate(v *field.Violations) {
	if !apiVersionRE.MatchString(o.APIVersion) {
		v.In("apiVersion").Add("%q is not an API version such as networking.istio.io/v1", field.Clip(o.APIVersion))
	}
	if !kindRE.MatchString(o.Kind) {
		v.In("kind").Add("%q is not a kind such as VirtualService", field.Clip(o.Kind))
	}
	var members map[string]json.RawMessage
	if len(o.Spec) > 0 && json.Unmarshal(o.Spec, &members) != nil {
		v.In("spec").Add("must be a JSON object")
	}
	at := v.In("metadata")
	at.In("name").Check(field.CheckDNSName(o.Metadata.Name))
	if o.Metadata.Namespace != "" {
		at.In("namespace").Check(field.CheckDNSLabel(o.Metadata.Namespace))
	}
	at.In("labels").CheckLabels(o.Metadata.Labels)
	for _, k := range sortedKeys(o.Metadata.Annotations) {
		at.In("annotations").In(k).Check(field.CheckLabelKey(k))
	}
}

// ResourceNamespace returns the namespace of an Istio resource: its own, or
// else its group's.
func (s *Set) ResourceNamespace(o *Object) string {
	if ns := o.Spec.(*IstioResourceSpec).Resource.Metadata.Namespace; ns != "" {
		return ns
	}
	return s.Namespace(o.Path)
}

// ResourcesIn yields the Istio resources of an API group and kind in a
// namespace, for any cluster.
func (s *Set) ResourcesIn(apiGroup, kind, namespace string) iter.Seq[*Object] {
	prefix := string(byIstioResource) + "\x00" + strings.Join([]string{apiGroup, kind, namespace, ""}, "/")
	return func(yield func(*Object) bool) {
		s.index.Ascend(prefix, func(key string, p Path) bool {
			return strings.HasPrefix(key, prefix) && yield(s.Get(p))
		})
	}
}

// checkResource requires that an Istio resource is unique on each of its
// clusters, and that it takes neither the global host of an inbound nor the
// place of a generated Sidecar.
func (tx *txn) checkResource(o *Object) error {
	spec := o.Spec.(*IstioResourceSpec)
	var v field.Violations
	for other := range tx.next.lookup(byIstioResource, tx.next.istioResourceKey(o)) {
		if other == o.Path {
			continue
		}
		theirs := tx.next.Get(other).Spec.(*IstioResourceSpec)
		if shared := firstCommon(tx.next.SelectClusters(spec.Clusters), tx.next.SelectClusters(theirs.Clusters)); shared != "" {
			v.In("spec").In("resource").In("metadata").In("name").Add("%s %s/%s on cluster %s is given by %s",
				spec.Resource.Kind, tx.next.ResourceNamespace(o), spec.Resource.Metadata.Name, shared.ClusterName(), other)
		}
	}
	tx.checkSidecarScope(o, &v)
	tx.checkAddresses(spec.Resource.entryAddresses(), v.In("spec").In("resource").In("spec").In("addresses"))
	for i, h := range spec.Resource.entryHosts() {
		for other := range tx.next.lookup(byHost, h) {
			v.In("spec").In("resource").In("spec").In("hosts").At(i).Add("host %q is claimed by %s", h, other)
		}
		for other := range tx.next.lookup(byOutboundHost, h) {
			if firstCommon(tx.next.SelectClusters(spec.Clusters), tx.next.OutboundClusters(tx.next.Get(other))) != "" {
				v.In("spec").In("resource").In("spec").In("hosts").At(i).Add("host %q is claimed by %s", h, other)
			}
		}
	}
	return conflictError(&v, "it conflicts with another intent")
}

// checkAddresses refuses the virtual addresses of global names in a ServiceEntry or
// an outbound. Proxies would send calls of those names there.
func (tx *txn) checkAddresses(addresses []string, v *field.Violations) {
	for i, text := range addresses {
		for _, kept := range []netip.Prefix{tx.next.settings.VIPv4, tx.next.settings.VIPv6} {
			if prefix, ok := prefixOf(text); ok && prefix.Overlaps(kept) {
				v.At(i).Add("%s is in %s, which is kept for the addresses of global names", text, kept)
			}
		}
	}
}

// entryAddresses returns the addresses of a ServiceEntry, and nothing for other
// kinds.
func (o *KubernetesObject) entryAddresses() []string {
	var spec struct {
		Addresses []string `json:"addresses"`
	}
	if o.Kind != "ServiceEntry" || json.Unmarshal(o.Spec, &spec) != nil {
		return nil
	}
	return spec.Addresses
}

// prefixOf parses an address or a range of addresses. An IPv4 address in IPv6
// notation becomes IPv4.
func prefixOf(text string) (netip.Prefix, bool) {
	if addr, err := netip.ParseAddr(text); err == nil {
		addr = addr.Unmap()
		return netip.PrefixFrom(addr, addr.BitLen()), true
	}
	prefix, err := netip.ParsePrefix(text)
	if err != nil {
		return prefix, false
	}
	if addr := prefix.Addr(); addr.Is4In6() && prefix.Bits() >= 96 {
		return netip.PrefixFrom(addr.Unmap(), prefix.Bits()-96), true
	}
	return prefix, true
}

// istioResourceKey returns what identifies an Istio resource within a cluster.
func (s *Set) istioResourceKey(o *Object) string {
	return o.Spec.(*IstioResourceSpec).Resource.key(s.ResourceNamespace(o))
}

// key returns what identifies the object in a namespace.
func (o *KubernetesObject) key(namespace string) string {
	return strings.Join([]string{o.Group(), o.Kind, namespace, o.Metadata.Name}, "/")
}

// entryHosts returns the hosts of a ServiceEntry, and nothing for other kinds.
func (o *KubernetesObject) entryHosts() []string {
	if o.Kind != "ServiceEntry" {
		return nil
	}
	return o.hosts()
}

// hosts returns the hosts in the resource's spec, in lower case. A spec that
// can't be decoded has none; Istio's validation refuses it.
func (o *KubernetesObject) hosts() []string {
	var spec struct {
		Hosts []string `json:"hosts"`
	}
	if json.Unmarshal(o.Spec, &spec) != nil {
		return nil
	}
	for i, h := range spec.Hosts {
		spec.Hosts[i] = strings.ToLower(h)
	}
	return spec.Hosts
}

const networkingAPI = "networking.istio.io"

// checkSidecarScope requires that a namespace has at most one Sidecar without a
// workloadSelector on each cluster. Istio does not define what happens with
// two.
func (tx *txn) checkSidecarScope(o *Object, v *field.Violations) {
	spec := o.Spec.(*IstioResourceSpec)
	namespace := tx.next.ResourceNamespace(o)
	if !spec.Resource.isNamespaceSidecar() || !tx.next.HasSidecarScope(namespace) {
		return
	}
	for _, cluster := range tx.next.SelectClusters(spec.Clusters) {
		if group := tx.next.SidecarScopeGroup(namespace, cluster); group != nil {
			v.In("spec").In("resource").In("spec").Add(
				"a Sidecar without workloadSelector for namespace %s on cluster %s is made by %s, which asks for sidecarScope: give this one a workloadSelector, or take sidecarScope out there",
				namespace, cluster.ClusterName(), group.Path)
			return
		}
	}
}

// competingSidecars yields the Istio resources that may conflict with the
// Sidecar of a group.
func (tx *txn) competingSidecars(group *Object) iter.Seq[*Object] {
	spec := group.Spec.(*GroupSpec)
	if !spec.SidecarScope {
		return func(func(*Object) bool) {}
	}
	return tx.next.ResourcesIn(networkingAPI, "Sidecar", spec.Namespace)
}

// isNamespaceSidecar reports whether the resource is a Sidecar for all
// workloads of its namespace.
func (o *KubernetesObject) isNamespaceSidecar() bool {
	return o.Group() == networkingAPI && o.Kind == "Sidecar" && !o.selectsWorkloads()
}

// routedInbounds returns the inbounds whose calls an Istio resource may route.
func (tx *txn) routedInbounds(o *Object) []Path {
	return tx.next.inboundsRoutedBy(&o.Spec.(*IstioResourceSpec).Resource, tx.next.ResourceNamespace(o))
}

// inboundsRoutedBy returns the inbounds whose calls a VirtualService in a namespace may
// route, and nothing for other kinds.
func (s *Set) inboundsRoutedBy(o *KubernetesObject, namespace string) []Path {
	var out []Path
	for _, host := range o.routedHosts(namespace) {
		out = slices.AppendSeq(out, s.lookup(byHost, host))
		if name, rest, _ := strings.Cut(strings.TrimSuffix(host, ".svc"), "."); strings.HasSuffix(host, ".svc") {
			out = slices.AppendSeq(out, s.lookup(byService, rest+"/"+name))
			// A global name may also be a Kubernetes name with any cluster's domain.
			for _, h := range o.hosts() {
				out = slices.AppendSeq(out, s.lookup(byHost, h))
			}
		}
	}
	return out
}

// routedHosts returns the hosts whose calls inside the mesh a VirtualService
// routes. It returns nothing for other kinds, and for a VirtualService that
// applies only to gateways.
func (o *KubernetesObject) routedHosts(namespace string) []string {
	var spec struct {
		Gateways []string `json:"gateways"`
	}
	if o.Kind != "VirtualService" || json.Unmarshal(o.Spec, &spec) != nil || len(spec.Gateways) > 0 && !slices.Contains(spec.Gateways, "mesh") {
		return nil
	}
	hosts := o.hosts()
	for i, h := range hosts {
		hosts[i] = routedHost(h, namespace)
	}
	return hosts
}

// routedHost returns a host of a VirtualService in a form that is independent
// of the cluster's domain: name.namespace.svc for a Kubernetes name, even a
// short one.
func routedHost(host, namespace string) string {
	parts := strings.Split(host, ".")
	switch {
	case len(parts) == 1 && namespace != "":
		return host + "." + namespace + ".svc"
	case len(parts) >= 3 && parts[2] == "svc":
		return strings.Join(parts[:3], ".")
	}
	return host
}
