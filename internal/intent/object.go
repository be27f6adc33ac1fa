package intent

import (
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Kind is the type of an object in the REST tree.
type Kind string

// The kinds. [Kind.Template] returns the path of each.
const (
	KindCluster       Kind = "Cluster"
	KindLogicalCloud  Kind = "LogicalCloud"
	KindGroup         Kind = "DeploymentIntentGroup"
	KindTrafficGroup  Kind = "TrafficGroupIntent"
	KindInbound       Kind = "InboundIntent"
	KindClient        Kind = "Client"
	KindAccessPoint   Kind = "AccessPoint"
	KindRoutingRule   Kind = "RoutingRule"
	KindOutbound      Kind = "OutboundIntent"
	KindIstioResource Kind = "IstioResource"
	KindRoleBinding   Kind = "RoleBinding"

	KindGenerator       Kind = "Generator"
	KindGeneratorResult Kind = "GeneratorResult" // written by Meshwright only

	KindRelayAuthority Kind = "RelayAuthority" // there is at most one
	KindRelay          Kind = "Relay"          // written by Meshwright only

	KindRollout Kind = "Rollout" // written by Meshwright only
)

// Kinds lists the kinds that users write, parents before children. The relay authority has
// a path of its own.
var Kinds = []Kind{
	KindCluster, KindLogicalCloud, KindGroup, KindTrafficGroup, KindInbound, KindClient,
	KindAccessPoint, KindRoutingRule, KindOutbound, KindIstioResource, KindRoleBinding, KindGenerator,
}

// storedKinds are all kinds, in the order of the records of a Set.
var storedKinds = append(slices.Clone(Kinds), KindGeneratorResult, KindRelayAuthority, KindRelay, KindRollout)

// kindDetails has how messages call an object of a kind, and an empty spec.
var kindDetails = map[Kind]struct {
	noun    string
	newSpec func() Spec
}{
	KindCluster:         {"cluster", func() Spec { return &ClusterSpec{} }},
	KindLogicalCloud:    {"logical cloud", func() Spec { return &LogicalCloudSpec{} }},
	KindGroup:           {"deployment intent group", func() Spec { return &GroupSpec{} }},
	KindTrafficGroup:    {"traffic group intent", func() Spec { return &TrafficGroupSpec{} }},
	KindInbound:         {"inbound intent", func() Spec { return &InboundSpec{} }},
	KindClient:          {"client", func() Spec { return &ClientSpec{} }},
	KindAccessPoint:     {"access point", func() Spec { return &AccessPointSpec{} }},
	KindRoutingRule:     {"routing rule", func() Spec { return &RoutingRuleSpec{} }},
	KindOutbound:        {"outbound intent", func() Spec { return &OutboundSpec{} }},
	KindIstioResource:   {"Istio resource", func() Spec { return &IstioResourceSpec{} }},
	KindRoleBinding:     {"role binding", func() Spec { return &RoleBindingSpec{} }},
	KindGenerator:       {"generator", func() Spec { return &GeneratorSpec{} }},
	KindGeneratorResult: {"generator result", func() Spec { return &GeneratorResultSpec{} }},
	KindRelayAuthority:  {"relay authority", func() Spec { return &RelayAuthoritySpec{} }},
	KindRelay:           {"relay record", func() Spec { return &RelaySpec{} }},
	KindRollout:         {"rollout", func() Spec { return &RolloutSpec{} }},
}

// Noun returns how messages call an object of kind k, such as "inbound intent".
func (k Kind) Noun() string { return kindDetails[k].noun }

// Path is the canonical REST path of an object, for example
// /v2/cluster-providers/acme/clusters/shop-1. It identifies the object
// everywhere: in the store, in events, in annotations and in errors.
type Path string

// Spec is the part of an object that depends on its kind: one of *ClusterSpec,
// *LogicalCloudSpec, *GroupSpec, *TrafficGroupSpec, *InboundSpec, *ClientSpec, *AccessPointSpec,
// *RoutingRuleSpec, *OutboundSpec, *IstioResourceSpec, *RoleBindingSpec, *GeneratorSpec,
// *GeneratorResultSpec, *RelayAuthoritySpec, *RelaySpec and *RolloutSpec.
type Spec interface {
	// normalize replaces alternative spellings and fills in defaults.
	normalize()
	// validate adds all violations that the spec has by itself.
	validate(v *field.Violations)
}

// Object is one object of the REST tree. Objects in a [Set] are shared between
// goroutines and must not be changed.
type Object struct {
	Path     Path     `json:"-"`
	Metadata Metadata `json:"metadata"`
	Spec     Spec     `json:"spec"`

	// LastGateways are the last reachable gateways of each role for which a
	// cluster's record has none now. The generated configuration keeps using them,
	// so that an incomplete record does not interrupt calls.
	LastGateways []Gateway `json:"-"`
}

// Kind returns the kind of the object.
func (o *Object) Kind() Kind { return o.Path.Kind() }

// Revision returns the revision that last changed the object.
func (o *Object) Revision() Revision {
	n, _ := strconv.ParseUint(o.Metadata.ResourceVersion, 10, 64) // written by Apply
	return Revision(n)
}

// NewSpec returns an empty spec for a kind, to decode into, or nil for an
// unknown kind.
func NewSpec(k Kind) Spec {
	if details, ok := kindDetails[k]; ok {
		return details.newSpec()
	}
	return nil
}

// Normalize replaces alternative spellings in a decoded object with the one
// that is stored, and fills in defaults. Call it once, before Validate.
func (o *Object) Normalize() { o.Spec.normalize() }

// Validate checks the object by itself and returns an [Error] of kind [Invalid]
// with all violations, or nil. Call [Object.Normalize] first.
func (o *Object) Validate() error {
	var v field.Violations
	field.CheckSizes(v.In("spec"), o.Spec)
	if err := invalidError(&v, "the "+o.Kind().Noun()+" is too large"); err != nil {
		err.(*Error).Path = o.Path
		return err
	}
	m := v.In("metadata")
	if msg := field.CheckName(o.Metadata.Name); msg != "" {
		m.In("name").Add("%s", msg)
	} else if o.Metadata.Name != o.Path.Name() {
		m.In("name").Add("%q is not the name in the path, %q", o.Metadata.Name, o.Path.Name())
	}
	for _, f := range []struct{ field, value string }{
		{"description", o.Metadata.Description}, {"userData1", o.Metadata.UserData1}, {"userData2", o.Metadata.UserData2},
	} {
		if len(f.value) > 4096 {
			m.In(f.field).Add("must be at most 4096 bytes, has %d", len(f.value))
		}
	}
	m.In("labels").CheckLabels(o.Metadata.Labels)
	o.Spec.validate(v.In("spec"))
	err := invalidError(&v, "the "+o.Kind().Noun()+" is invalid")
	if err != nil {
		err.(*Error).Path = o.Path
	}
	return err
}

// A pathTemplate describes the path of one kind: literal segments, and names in
// braces.
type pathTemplate struct {
	kind     Kind
	parent   Kind // empty at the top of the tree
	segments []string
}

const groupTemplate = "v2/projects/{project}/composite-apps/{compositeApp}/{version}/deployment-intent-groups/{group}"

var pathTemplates = []pathTemplate{
	{KindCluster, "", segments("v2/cluster-providers/{provider}/clusters/{cluster}")},
	{KindLogicalCloud, "", segments("v2/projects/{project}/logical-clouds/{logicalCloud}")},
	{KindGroup, "", segments(groupTemplate)},
	{KindTrafficGroup, KindGroup, segments(groupTemplate + "/traffic-group-intents/{tg}")},
	{KindInbound, KindTrafficGroup, segments(groupTemplate + "/traffic-group-intents/{tg}/inbound-intents/{inbound}")},
	{KindClient, KindInbound, segments(groupTemplate + "/traffic-group-intents/{tg}/inbound-intents/{inbound}/clients/{client}")},
	{KindAccessPoint, KindClient, segments(groupTemplate + "/traffic-group-intents/{tg}/inbound-intents/{inbound}/clients/{client}/access-points/{ap}")},
	{KindRoutingRule, KindInbound, segments(groupTemplate + "/traffic-group-intents/{tg}/inbound-intents/{inbound}/routing-rules/{rule}")},
	{KindOutbound, KindTrafficGroup, segments(groupTemplate + "/traffic-group-intents/{tg}/outbound-intents/{outbound}")},
	{KindIstioResource, KindTrafficGroup, segments(groupTemplate + "/traffic-group-intents/{tg}/istio-resources/{name}")},
	{KindRoleBinding, "", segments("v2/role-bindings/{binding}")},
	{KindGenerator, "", segments("v2/dtc-controllers/{generator}")},
	{KindGeneratorResult, KindGenerator, segments("v2/dtc-controllers/{generator}/cluster-providers/{provider}/clusters/{cluster}")},
	{KindRelayAuthority, "", segments("v2/relay-authority")},
	{KindRelay, KindCluster, segments("v2/cluster-providers/{provider}/clusters/{cluster}/relay")},
	{KindRollout, "", segments("v2/rollouts/{rollout}")},
}

func segments(path string) []string { return strings.Split(path, "/") }

// segmentAliases maps the spellings of path segments that EMCO's clients use to
// the canonical ones.
var segmentAliases = map[string]string{
	"traffic-group-intent": "traffic-group-intents",
	"security":             "access-points",
}

// Template returns the path of a kind's objects with names in braces, such as
// /v2/cluster-providers/{provider}/clusters/{cluster}.
func (k Kind) Template() string {
	for _, t := range pathTemplates {
		if t.kind == k {
			return "/" + strings.Join(t.segments, "/")
		}
	}
	return ""
}

// Parent returns the kind of the objects above those of kind k, or "" at the
// top of the tree.
func (k Kind) Parent() Kind {
	for _, t := range pathTemplates {
		if t.kind == k {
			return t.parent
		}
	}
	return ""
}

// ParsePath parses the REST path of an object, replaces aliases of segments,
// and checks each name. Its errors have the kind [Malformed].
func ParsePath(s string) (Path, Kind, error) {
	trimmed := strings.Trim(s, "/")
	parts := strings.Split(trimmed, "/")
	for _, t := range pathTemplates {
		if len(t.segments) != len(parts) {
			continue
		}
		if bad, ok := t.match(parts); ok {
			if bad != nil {
				return "", "", bad
			}
			return Path("/" + strings.Join(parts, "/")), t.kind, nil
		}
	}
	return "", "", Errorf(Malformed, "%q is not the path of an object: see the OpenAPI document for the resource tree", field.Clip(s))
}

// match reports whether the segments follow the template, and replaces aliases in
// them. An illegal name is returned as an error.
func (t pathTemplate) match(parts []string) (*Error, bool) {
	var bad *Error
	for i, want := range t.segments {
		if strings.HasPrefix(want, "{") {
			if msg := field.CheckName(parts[i]); msg != "" && bad == nil {
				bad = Errorf(Malformed, "path segment %s: %s", want, msg)
			}
			continue
		}
		if canonical, ok := segmentAliases[parts[i]]; ok {
			parts[i] = canonical
		}
		if parts[i] != want {
			return nil, false
		}
	}
	return bad, true
}

// Kind returns the kind of the object at a canonical path, or "" if the path
// did not come from [ParsePath].
func (p Path) Kind() Kind {
	n := strings.Count(string(p), "/")
	switch n {
	case 2:
		return KindRelayAuthority
	case 3:
		if strings.HasPrefix(string(p), "/v2/dtc-controllers/") {
			return KindGenerator
		}
		if strings.HasPrefix(string(p), "/v2/rollouts/") {
			return KindRollout
		}
		return KindRoleBinding
	case 5:
		if strings.HasPrefix(string(p), "/v2/projects/") {
			return KindLogicalCloud
		}
		return KindCluster
	case 6:
		return KindRelay
	case 7:
		return KindGeneratorResult
	case 8:
		return KindGroup
	case 10:
		return KindTrafficGroup
	case 12, 14:
		switch collection := p.Collection(); {
		case strings.HasSuffix(collection, "/inbound-intents"):
			return KindInbound
		case strings.HasSuffix(collection, "/outbound-intents"):
			return KindOutbound
		case strings.HasSuffix(collection, "/istio-resources"):
			return KindIstioResource
		case strings.HasSuffix(collection, "/clients"):
			return KindClient
		case strings.HasSuffix(collection, "/routing-rules"):
			return KindRoutingRule
		}
	case 16:
		return KindAccessPoint
	}
	return ""
}

// IsWithin reports whether p is root or below it. Every path is within "".
func (p Path) IsWithin(root Path) bool {
	return p == root || root == "" || strings.HasPrefix(string(p), string(root)+"/")
}

// Name returns the last segment.
func (p Path) Name() string { return string(p[strings.LastIndexByte(string(p), '/')+1:]) }

// Collection returns the path of the collection that contains p, without a
// trailing slash.
func (p Path) Collection() string {
	i := strings.LastIndexByte(string(p), '/')
	if i < 0 {
		return ""
	}
	return string(p[:i])
}

// Parent returns the path of the object above p, or "" at the top of the tree.
func (p Path) Parent() Path {
	switch kind := p.Kind(); {
	case kind.Parent() == "":
		return ""
	case kind == KindGeneratorResult:
		return p.firstSegments(3)
	case kind == KindRelay:
		return p.withoutLast(1)
	}
	return p.withoutLast(2)
}

// withoutLast returns p without its last n segments.
func (p Path) withoutLast(n int) Path {
	s := string(p)
	for ; n > 0; n-- {
		i := strings.LastIndexByte(s, '/')
		if i < 0 {
			return ""
		}
		s = s[:i]
	}
	return Path(s)
}

// firstSegments returns the first n segments of p, or "" if it has fewer.
func (p Path) firstSegments(n int) Path {
	s := string(p)
	for i := 0; i < len(s); i++ {
		if s[i] != '/' {
			continue
		}
		if n == 0 {
			return Path(s[:i])
		}
		n--
	}
	if n == 0 {
		return p
	}
	return ""
}

// Group returns the deployment intent group that p is, or that p is below, or
// "".
func (p Path) Group() Path {
	if !strings.HasPrefix(string(p), "/v2/projects/") {
		return ""
	}
	return p.firstSegments(8)
}

// Inbound returns the inbound intent that p is, or that p is below, or "".
func (p Path) Inbound() Path {
	in := p.firstSegments(12)
	if in.Kind() != KindInbound {
		return ""
	}
	return in
}

// Segment returns the i-th segment, counted from 0.
func (p Path) Segment(i int) string {
	_, rest, _ := strings.Cut(string(p), "/")
	for ; i > 0; i-- {
		_, rest, _ = strings.Cut(rest, "/")
	}
	segment, _, _ := strings.Cut(rest, "/")
	return segment
}
