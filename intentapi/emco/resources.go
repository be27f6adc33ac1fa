package emco

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// ImpliedResources lists the collections whose resources are not stored, because other Meshwright objects already
// contain their information. Item is the suffix of the URL of one resource.
var ImpliedResources = []struct{ Collection, Item string }{
	{"/v2/cluster-providers", "/{provider}"},
	{"/v2/projects/{project}/composite-apps", "/{compositeApp}/{version}"},
	{intent.KindLogicalCloud.Template() + "/cluster-references", "/{clusterReference}"},
	{groupTemplate + "/intents", "/{groupIntent}"},
	{groupTemplate + "/generic-placement-intents", "/{placementIntent}"},
}

// isImplied reports whether the resources of a collection need no object in Meshwright.
func isImplied(collection string) bool {
	for _, implied := range ImpliedResources {
		if MatchesTemplate(implied.Collection, collection) {
			return true
		}
	}
	return collection == "/v2/projects" // a project without grants needs no object either
}

// MatchesTemplate reports whether url has the form of template, whose names are in braces.
func MatchesTemplate(template, url string) bool {
	return slices.EqualFunc(strings.Split(template, "/"), strings.Split(url, "/"), func(want, got string) bool {
		return strings.HasPrefix(want, "{") || want == got
	})
}

// Reasons why a resource is not supported.
const (
	noApps        = "Meshwright does not install apps; use EMCO's orchestrator, Helm or GitOps for that"
	noActions     = "Meshwright does not install apps, and traffic intents take effect as soon as they are written"
	noPermissions = "Meshwright does not manage the permissions and quotas of namespaces"
	noControllers = "Meshwright is itself the traffic controller, and does not call EMCO's controllers"
	noResource    = "Meshwright does not support this resource"
)

// unsupported maps the names of unsupported collections to the reasons.
var unsupported = map[string]string{
	"apps": noApps, "composite-profiles": noApps, "profiles": noApps, "dependency": noApps, "services": noApps,
	"approve": noActions, "instantiate": noActions, "terminate": noActions, "stop": noActions, "update": noActions, "migrate": noActions,
	"user-permissions": noPermissions, "cluster-quotas": noPermissions,
	"controllers": noControllers, "clm-controllers": noControllers, "dtc-controllers": noControllers,
}

// IsOwnURL reports whether url is in a part of the tree that only EMCO has.
func IsOwnURL(url string) bool {
	p := intent.Path(url)
	return p.Segment(3) == "composite-apps" ||
		p.Segment(3) == "logical-clouds" ||
		p.Segment(1) == "cluster-providers" ||
		unsupported[p.Segment(1)] == noControllers
}

// ExplainUnsupported returns why Meshwright does not support the resource at path. isKnown is false if path is
// not a known EMCO path.
func ExplainUnsupported(path string) (reason string, isKnown bool) {
	segments := strings.Split(strings.Trim(path, "/"), "/")
	for _, s := range segments[max(0, len(segments)-2):] { // the path may name a collection, or a resource in it
		if reason, isKnown := unsupported[s]; isKnown {
			return reason, true
		}
	}
	return noResource, false
}
