package intent

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Path is the canonical REST path of an object, for example
// /v2/cluster-providers/acme/clusters/shop-1. It identifies the object
// everywhere: in the store, in events, in annotations and in errors.
type Path string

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
	{KindService, KindTrafficGroup, segments(groupTemplate + "/traffic-group-intents/{tg}/inbound-intents/{inbound}")},
	{KindClient, KindService, segments(groupTemplate + "/traffic-group-intents/{tg}/inbound-intents/{inbound}/clients/{client}")},
	{KindAccessPoint, KindClient, segments(groupTemplate + "/traffic-group-intents/{tg}/inbound-intents/{inbound}/clients/{client}/access-points/{ap}")},
	{KindRoutingRule, KindService, segments(groupTemplate + "/traffic-group-intents/{tg}/inbound-intents/{inbound}/routing-rules/{rule}")},
	{KindExternalService, KindTrafficGroup, segments(groupTemplate + "/traffic-group-intents/{tg}/outbound-intents/{outbound}")},
	{KindIstioResource, KindTrafficGroup, segments(groupTemplate + "/traffic-group-intents/{tg}/istio-resources/{name}")},
	{KindProject, "", segments("v2/projects/{project}")},
	{KindRoleBinding, "", segments("v2/role-bindings/{binding}")},
	{KindGenerator, "", segments("v2/generators/{generator}")},
	{KindGeneratorResult, KindGenerator, segments("v2/generators/{generator}/cluster-providers/{provider}/clusters/{cluster}")},
	{KindAgentCA, "", segments("v2/agent-authority")},
	{KindAgent, KindCluster, segments("v2/cluster-providers/{provider}/clusters/{cluster}/agent")},
	{KindSharedToken, "", segments("v2/shared-tokens/{sharedToken}")},
	{KindJoinRequest, "", segments("v2/join-requests/{provider}/{cluster}/{key}")},
	{KindMeshCA, "", segments("v2/mesh-ca")},
	{KindFormerDomain, "", segments("v2/former-domains/{formerDomain}")},
	{KindRollout, "", segments("v2/rollouts/{rollout}")},
	{KindKeySet, "", segments("v2/key-sets/{keySet}")},
	{KindDrainingRoute, "", segments("v2/retentions/{retention}")},
}

func segments(path string) []string { return strings.Split(path, "/") }

// segmentAliases maps the spellings of path segments that EMCO's clients use to
// the canonical ones.
var segmentAliases = map[string]string{
	"traffic-group-intent": "traffic-group-intents",
	"security":             "access-points",
}

// ParsePath parses the REST path of an object. It replaces segment aliases with their canonical spellings and
// validates each name. If s is invalid, it returns an [Error] of kind [Malformed].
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
	return "", "", Errorf(Malformed, "%q is not an object path: see the OpenAPI document for the resource tree", field.Clip(s))
}

// match reports whether parts match the template, and replaces aliases in parts in place. If parts match but
// contain an invalid name, it also returns an error.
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
		if p == MeshCAPath {
			return KindMeshCA
		}
		return KindAgentCA
	case 3:
		if strings.HasPrefix(string(p), "/v2/projects/") {
			return KindProject
		}
		if strings.HasPrefix(string(p), "/v2/generators/") {
			return KindGenerator
		}
		if strings.HasPrefix(string(p), "/v2/rollouts/") {
			return KindRollout
		}
		if strings.HasPrefix(string(p), "/v2/key-sets/") {
			return KindKeySet
		}
		if strings.HasPrefix(string(p), "/v2/shared-tokens/") {
			return KindSharedToken
		}
		if strings.HasPrefix(string(p), "/v2/retentions/") {
			return KindDrainingRoute
		}
		if strings.HasPrefix(string(p), "/v2/former-domains/") {
			return KindFormerDomain
		}
		return KindRoleBinding
	case 5:
		if strings.HasPrefix(string(p), "/v2/projects/") {
			return KindLogicalCloud
		}
		if strings.HasPrefix(string(p), "/v2/join-requests/") {
			return KindJoinRequest
		}
		return KindCluster
	case 6:
		return KindAgent
	case 7:
		return KindGeneratorResult
	case 8:
		return KindGroup
	case 10:
		return KindTrafficGroup
	case 12, 14:
		switch collection := p.Collection(); {
		case strings.HasSuffix(collection, "/inbound-intents"):
			return KindService
		case strings.HasSuffix(collection, "/outbound-intents"):
			return KindExternalService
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

// IsDeletedWith reports whether p is root or would be removed by a cascading deletion of root. Deleting a
// project does not cascade to the objects in it.
func (p Path) IsDeletedWith(root Path) bool {
	return p == root || p.IsWithin(root) && root.Kind() != KindProject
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

// Parent returns the path of p's parent object, or "" if p is at the top of the tree.
func (p Path) Parent() Path {
	switch kind := p.Kind(); {
	case kind.Parent() == "":
		return ""
	case kind == KindGeneratorResult:
		return p.firstSegments(3)
	case kind == KindAgent:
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

// Project returns the path of the project that contains p, or "" if p is not in a project.
func (p Path) Project() Path {
	if !strings.HasPrefix(string(p), "/v2/projects/") {
		return ""
	}
	return p.firstSegments(3)
}

// Group returns the path of the group that contains p, p itself if it is a group, and otherwise "".
func (p Path) Group() Path {
	if !strings.HasPrefix(string(p), "/v2/projects/") {
		return ""
	}
	return p.firstSegments(8)
}

// Service returns the path of the service that contains p, p itself if it is a service, and otherwise "".
func (p Path) Service() Path {
	in := p.firstSegments(12)
	if in.Kind() != KindService {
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
