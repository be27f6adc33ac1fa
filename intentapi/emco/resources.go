// Package emco knows the resources of EMCO, the Edge Multi-Cluster Orchestrator, whose
// clients and files Meshwright takes as they are.
//
// Some are objects of Meshwright, too. Others are parts of one: a [Part] is the label of a
// cluster, or the placement of an app in its group. Of the rest, some only give names that
// need no object, and Meshwright has no use for the others.
package emco

import (
	"slices"
	"strings"
)

// implied are the collections whose resources need no object: Meshwright has everything
// that they say in other objects.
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

// Reasons why Meshwright has no resource.
const (
	noApps        = "Meshwright does not install apps: that is for EMCO's orchestrator, Helm or GitOps"
	noActions     = "Meshwright does not install apps, and traffic intents take effect as soon as they are written"
	noPermissions = "Meshwright does not manage the permissions and quotas of namespaces"
	noControllers = "Meshwright is the traffic controller itself, and calls none of EMCO's"
	noResource    = "Meshwright has no such resource"
)

// unsupported says why Meshwright has no resource in a collection of this name.
var unsupported = map[string]string{
	"apps": noApps, "composite-profiles": noApps, "profiles": noApps, "dependency": noApps, "services": noApps,
	"approve": noActions, "instantiate": noActions, "terminate": noActions, "stop": noActions, "update": noActions, "migrate": noActions,
	"user-permissions": noPermissions, "cluster-quotas": noPermissions,
	"controllers": noControllers, "clm-controllers": noControllers, "dtc-controllers": noControllers,
}

// ExplainUnsupported returns why Meshwright has no resource at a path. It returns false if
// it does not know the path from EMCO.
func ExplainUnsupported(path string) (reason string, isKnown bool) {
	segments := strings.Split(strings.Trim(path, "/"), "/")
	for _, s := range segments[max(0, len(segments)-2):] { // of a collection, or of a resource in it
		if reason, isKnown := unsupported[s]; isKnown {
			return reason, true
		}
	}
	return noResource, false
}
