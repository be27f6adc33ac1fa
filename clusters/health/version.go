package health

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

const versionFix = "Deploy that version, or correct the route's labels."

// A routedVersion is a version of a service to which a route's split sends calls.
type routedVersion struct {
	route   string
	labels  string
	cluster intent.Path // the only cluster that receives these calls, or ""
	shares  int         // the number of destinations in the route's split
}

func routedVersions(st *state.State, service intent.Path) (out []routedVersion) {
	for route := range topology.RoutingRules(st, service) {
		for _, share := range route.RouteSpec().Split {
			if share.Version == nil {
				continue
			}
			version := routedVersion{route: route.Path.Name(), labels: intent.FormatLabels(share.Version.Labels)}
			version.shares = len(route.RouteSpec().Split)
			if share.Cluster != "" {
				version.cluster = intent.ParseClusterName(share.Cluster)
			}
			out = append(out, version)
		}
	}
	return out
}

func (r routedVersion) isNeededOn(cluster intent.Path) bool {
	return r.cluster == "" || r.cluster == cluster
}

// isMissing reports whether a cluster lacks the version, according to its facts about the service, which may be nil.
func (r routedVersion) isMissing(cluster intent.Path, f *intent.WorkloadFacts) bool {
	if f == nil || !r.isNeededOn(cluster) {
		return false
	}
	wanted := intent.VersionLabels(plan.Labels(r.labels))
	isOther := func(labels string) bool { return !intent.ContainsLabels(labels, wanted) }
	areAllOthers := len(f.Versions) < intent.MaxFactValues && all(f.Versions, isOther)
	return areAllOthers || slices.Contains(f.MissingVersions, r.labels)
}

// watchedVersions returns the versions for which the cluster's agent should look.
func (n *needs) watchedVersions() (out []intent.WorkloadVersion) {
	for _, a := range n.apps {
		for _, w := range a.workloads {
			for _, version := range w.versions {
				if version.isNeededOn(n.cluster) && len(out) < intent.MaxFactWorkloads {
					out = append(out, intent.WorkloadVersion{Workload: w.Workload, Labels: version.labels})
				}
			}
		}
	}
	return out
}

// checkVersions only warns, because the route may match no real call, or its calls may fail over to another cluster.
func (e *checks) checkVersions(w *workload, f *intent.WorkloadFacts) {
	missing := filter(w.versions, func(version routedVersion) bool { return version.isMissing(e.cluster, f) })
	for _, version := range missing {
		found := e.add(response.LevelWarning, checkVersion, w, versionFix,
			"No pod of Service %s/%s has the label %s, so this cluster can't serve the calls that route %s sends to that version.",
			w.Namespace, w.Service, version.labels, version.route)
		found.detail = version.labels
		found.isTotal = len(filter(missing, func(other routedVersion) bool { return other.route == version.route })) == version.shares
	}
}

// serversWithout returns the servers whose agents report that a version of the workload has no pods.
func (v *Evaluator) serversWithout(version routedVersion, w intent.Workload, servers []intent.Path) []intent.Path {
	return filter(servers, func(server intent.Path) bool {
		return v.isReporting(server) && version.isMissing(server, workloadFacts(v.state.Facts(server).Facts, w))
	})
}

// blameVersion returns what to do about a call from cluster that a version without pods may have failed, or "".
func (v *Evaluator) blameVersion(cluster intent.Path, c *failedCall) string {
	if !c.isUnserved() || !c.isUnexpected() {
		return ""
	}

	st := v.state.ForCluster(cluster)
	for _, version := range routedVersions(st, c.service) {
		lacking := v.serversWithout(version, podsOfService(st, st.Get(c.service)), c.servers[:min(len(c.servers), maxPeers)])
		if len(lacking) == 0 {
			continue
		}

		fix := fmt.Sprintf("Route %s sends calls to %s, which has no pods in a serving cluster. %s",
			version.route, version.labels, versionFix)
		if c.client.group.Project() != c.service.Project() { // the client's owners may not read the routes
			fix = "The service routes calls to a version that has no pods in a serving cluster. Tell the service's owners."
		}
		if mayRunElsewhere := version.cluster == "" && len(lacking) < len(c.servers); mayRunElsewhere {
			_, otherFix := c.describeProblem()
			fix += " " + otherFix
		}
		return fix
	}
	return ""
}

// RolloutWarnings returns the [Evaluator.VersionWarnings] for the objects that a rollout changes.
func (v *Evaluator) RolloutWarnings(r *intent.RolloutSpec) []warning.Warning {
	var changed []intent.Path
	for _, change := range r.Changes {
		changed = append(changed, change.Path)
	}
	return v.VersionWarnings(changed)
}

// VersionWarnings returns a warning for each version without pods of the changed services and groups.
func (v *Evaluator) VersionWarnings(changed []intent.Path) (out []warning.Warning) {
	var services []intent.Path
	for _, p := range changed {
		if service := p.Service(); service != "" {
			services = append(services, service)
		} else if p.Kind() == intent.KindGroup {
			for o := range v.state.List(intent.KindService, p) {
				services = append(services, o.Path)
			}
		}
	}
	slices.Sort(services)

	for _, p := range slices.Compact(services) {
		service := v.state.Get(p)
		for _, version := range routedVersions(v.state, p) {
			servers := topology.ServerClusters(v.state, service)
			if lacking := v.serversWithout(version, podsOfService(v.state, service), servers); len(lacking) > 0 {
				message := fmt.Sprintf("route %s sends calls to %s, which has no pods on %s",
					version.route, version.labels, topology.DescribeClusters(v.state, lacking))
				out = append(out, warning.About(warning.VersionWithoutPods, p, message))
			}
		}
	}
	return out
}
