package intent

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Path is the key of an object, for example /v2/projects/shop/groups/prod/services/catalog. It identifies the object in
// the store, in events and in errors. The path of a parent is a prefix of its children's paths, which lists, roles and
// cascading deletion rely on. REST clients see its [Path.URL]. Messages use the names of package api/document instead.
type Path string

// A pathNode describes the paths of one kind.
type pathNode struct {
	kind     Kind
	pattern  string   // what follows the path of the enclosing node, with names in braces
	literals []string // the text before, between and after the names in pattern
	children []pathNode
}

func node(kind Kind, pattern string, children ...pathNode) pathNode {
	return pathNode{kind, pattern, regexp.MustCompile(`\{\w+\}`).Split(pattern, -1), children}
}

// pathTree contains the paths of all kinds, below /v2. The most frequent kinds come first.
var pathTree = []pathNode{
	node(KindCluster, "/cluster-providers/{provider}/clusters/{cluster}",
		node(KindAgent, "/agent"),
	),
	node(KindProject, "/projects/{project}",
		node(KindGroup, "/groups/{group}",
			node(KindService, "/services/{service}",
				node(KindClient, "/clients/{client}",
					node(KindClientRule, "/rules/{clientRule}"),
				),
				node(KindRoute, "/routes/{route}"),
			),
			node(KindExternalService, "/external-services/{externalService}"),
			node(KindIstioResource, "/istio-resources/{istioResource}"),
			node(KindTrafficGroup, "/traffic-groups/{trafficGroup}"),
		),
		node(KindLogicalCloud, "/logical-clouds/{logicalCloud}"),
	),
	node(KindRoleBinding, "/role-bindings/{binding}"),
	node(KindGenerator, "/generators/{generator}",
		node(KindGeneratorResult, "/cluster-providers/{provider}/clusters/{cluster}"),
	),
	node(KindRollout, "/rollouts/{rollout}"),
	node(KindDrainingRoute, "/draining-routes/{drainingRoute}"),
	node(KindDeadline, "/deadlines/{deadline}"),
	node(KindKeySet, "/key-sets/{keySet}"),
	node(KindSharedToken, "/shared-tokens/{sharedToken}"),
	node(KindJoinRequest, "/join-requests/{provider}/{cluster}/{key}"),
	node(KindFormerDomain, "/former-domains/{formerDomain}"),
	node(KindAgentCA, "/agent-ca"),
	node(KindMeshCA, "/mesh-ca"),
}

// cut returns path without the leading segments that match the node's pattern.
func (n *pathNode) cut(path string) (after string, isMatch bool) {
	after, isMatch = strings.CutPrefix(path, n.literals[0])
	for _, literal := range n.literals[1:] {
		if !isMatch || after == "" {
			return "", false
		}
		end := strings.IndexByte(after, '/') // of the name
		if end < 0 {
			end = len(after)
		}
		after, isMatch = strings.CutPrefix(after[end:], literal)
	}
	return after, isMatch && (after == "" || after[0] == '/')
}

// ParsePath parses the path or the URL of an object, and validates each name in it. If s is invalid, it returns an [Error] of kind
// [Malformed].
func ParsePath(s string) (Path, Kind, error) {
	p := PathOfURL("/" + strings.Trim(s, "/"))
	kind := p.Kind()
	if kind == "" {
		return "", "", Errorf(Malformed, "%q is not an object path", field.Clip(s))
	}
	for i, segment := range strings.Split(kind.Template()[1:], "/") {
		if !strings.HasPrefix(segment, "{") {
			continue
		}
		if fault := p.firstSegments(i + 1).Kind().CheckName(p.Segment(i)); fault != "" {
			return "", "", Errorf(Malformed, "path segment %s: %s", segment, fault)
		}
	}
	return p, kind, nil
}

// Kind returns the kind of the object at p, or "" if p is not the path of an object. It does not validate names.
func (p Path) Kind() Kind {
	kind, _ := p.locate()
	return kind
}

// locate follows p through [pathTree], and returns its kind and the path of the enclosing node.
func (p Path) locate() (kind Kind, enclosing Path) {
	rest, isPath := strings.CutPrefix(string(p), "/v2")
	for nodes, i := pathTree, 0; isPath && i < len(nodes); i++ {
		switch after, isMatch := nodes[i].cut(rest); {
		case isMatch && after == "":
			return nodes[i].kind, enclosing
		case isMatch:
			enclosing = p[:len(p)-len(after)]
			rest = after
			nodes = nodes[i].children
			i = -1
		}
	}
	return "", ""
}

// Child returns the path of the object with the given kind and name directly below p. The kind's own part of a path
// must consist of a collection and one name.
func (p Path) Child(kind Kind, name string) Path {
	return p + Path("/"+Path(Path(kind.Template()).Collection()).Name()+"/"+name)
}

// IsWithin reports whether p is root or below it. Every path is within "".
func (p Path) IsWithin(root Path) bool {
	return p == root || root == "" || strings.HasPrefix(string(p), string(root)+"/")
}

// IsDeletedWith reports whether p is root or would be removed by a cascading deletion of root. Deleting a
// project does not cascade to the objects in it.
func (p Path) IsDeletedWith(root Path) bool {
	return p == root || (p.IsWithin(root) && root.Kind() != KindProject)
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

// Parent returns the path of p's parent object, or "" if it has none. A project is not a parent, because it needs no
// object.
func (p Path) Parent() Path {
	if _, enclosing := p.locate(); enclosing != p.Project() {
		return enclosing
	}
	return ""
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
func (p Path) Group() Path { return p.Project().childOnPath(p, "/groups/") }

// Service returns the path of the service that contains p, p itself if it is a service, and otherwise "".
func (p Path) Service() Path { return p.Group().childOnPath(p, "/services/") }

// childOnPath returns the member of p's collection that is or contains descendant, or "". p may be "".
func (p Path) childOnPath(descendant Path, collection string) Path {
	rest, isInCollection := strings.CutPrefix(string(descendant[len(p):]), collection)
	if p == "" || !isInCollection {
		return ""
	}
	name, _, _ := strings.Cut(rest, "/")
	return descendant[:len(p)+len(collection)+len(name)]
}

// Document returns the path of the document that describes the object at p. Clients, client rules and routes are
// entries of their service's document. Any other object is a document of its own.
func (p Path) Document() Path { return cmp.Or(p.Service(), p) }

// IsEntry reports whether p is a client, a client rule or a route.
func (p Path) IsEntry() bool { return p.Document() != p }

// Segment returns the i-th segment, counted from 0.
func (p Path) Segment(i int) string {
	_, rest, _ := strings.Cut(string(p), "/")
	for ; i > 0; i-- {
		_, rest, _ = strings.Cut(rest, "/")
	}
	segment, _, _ := strings.Cut(rest, "/")
	return segment
}
