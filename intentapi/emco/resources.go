// Package emco models the resources of EMCO, the Edge Multi-Cluster Orchestrator, so that Meshwright can accept
// EMCO's clients and files unchanged.
//
// An EMCO resource is one of the following:
//
//   - A Meshwright object.
//   - A [Part] of an object, such as a cluster's label or an app's placement in its group.
//   - An implied resource, which only provides a name and is not stored.
//   - An unsupported resource.
package emco

import (
	"slices"
	"strings"
)

// implied lists the collections whose resources are not stored, because other Meshwright objects already
// contain their information.
var implied = []string{
	"v2/projects",
	"v2/cluster-providers",
	"v2/projects/*/composite-apps",
	"v2/projects/*/logical-clouds/*/cluster-references",
	"v2/projects/*/composite-apps/*/*/deployment-intent-groups/*/intents",
	"v2/projects/*/composite-apps/*/*/deployment-intent-groups/*/generic-placement-intents",
}

// IsImplied reports whether the resources of a collection need no object in Meshwright.
func IsImplied(collection string) bool {
	return slices.ContainsFunc(implied, func(pattern string) bool { return matches(pattern, collection) })
}

func matches(pattern, path string) bool {
	want, got := strings.Split(pattern, "/"), strings.Split(strings.Trim(path, "/"), "/")
	return slices.EqualFunc(want, got, func(w, g string) bool { return w == "*" || w == g })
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
