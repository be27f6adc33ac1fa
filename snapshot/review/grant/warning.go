package grant

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Warnings returns warnings for an admin who changes projects. They report intents that exceed the new grants
// but remain in effect, and grants that let one project affect others.
func Warnings(next *state.State, changes []state.Change) (out []warning.Warning) {
	for _, c := range changes {
		if c.Path.Kind() != intent.KindProject {
			continue
		}
		found := withdrawnConsentWarnings(next, c.Path)
		if p := newProject(next, c.Path); p != nil {
			found = slices.Concat(p.protectionWarnings(), p.istioWarnings(), p.overlapWarnings(), p.excessWarnings(), found)
		} else if len(plan.UnitsAt(next, c.Path)) > 0 {
			found = append(found, warning.New(warning.GrantsMissing, c.Path,
				"the project's intents remain in effect, but its editors can now only delete them"))
		}
		if more := len(found) - maxViolations; more > 0 {
			found = append(found[:maxViolations], warning.New(warning.WarningsOmitted, c.Path, abbrev.More(more)))
		}
		for _, w := range found {
			out = append(out, w.WithSubject("project "+c.Path.Name()))
		}
	}
	return out
}

func (p *project) excessWarnings() (out []warning.Warning) {
	checked := map[intent.Path]bool{}
	for _, unit := range plan.UnitsAt(p.state, p.path) {
		for _, path := range partsOf(p.state, unit) {
			o := p.state.Get(path)
			if o == nil || checked[path] {
				continue
			}
			checked[path] = true
			if err := p.checkIntent(o, p.state.Get); err != nil {
				v := err.Violations[0]
				out = append(out, warning.New(warning.GrantExceeded, path,
					fmt.Sprintf("%s exceeds the grants, but remains in effect until it is changed or deleted: %s %s",
						document.Name(path), v.Field, v.Message)))
			}
		}
	}
	return out
}

func withdrawnConsentWarnings(st *state.State, project intent.Path) (out []warning.Warning) {
	spec := st.Project(project)
	for group := range st.List(intent.KindGroup, project) {
		for client := range st.CrossGroupClients(group.Path) {
			if client.Project() == project {
				continue
			}
			hasConsent := spec != nil && slices.Contains(spec.ClientProjects, client.Project().Name())
			if !hasConsent {
				out = append(out, warning.New(warning.ClientConsentMissing, client,
					fmt.Sprintf("%s refers to one of the project's groups without consent, but remains in effect until it is changed or deleted",
						document.Name(client))))
			}
		}
	}
	return out
}

// protectionWarnings finds the protected namespaces that may be mistyped.
func (p *project) protectionWarnings() (out []warning.Warning) {
	for _, namespace := range p.ProtectedNamespaces {
		if !slices.Contains(p.Namespaces, namespace) && len(slices.Collect(topology.GroupsWithNamespace(p.state, namespace))) == 0 {
			out = append(out, warning.New(warning.ProtectedNamespaceUnused, p.path,
				"no group uses the protected namespace "+namespace+", and the project isn't granted it: check its spelling"))
		}
	}
	return out
}

func (p *project) istioWarnings() (out []warning.Warning) {
	var namespaces []string
	for cluster := range p.state.List(intent.KindCluster, "") {
		spec := cluster.ClusterSpec()
		for _, namespace := range p.Namespaces {
			hasGateway := slices.ContainsFunc(spec.Gateways, func(g v1.Gateway) bool { return g.Namespace == namespace })
			if (hasGateway || namespace == spec.RootNamespace()) && p.hasCluster(cluster) {
				namespaces = append(namespaces, namespace)
			}
		}
	}
	for _, namespace := range sorted.Unique(namespaces) {
		out = append(out, warning.New(warning.IstioNamespaceGranted, p.path,
			fmt.Sprintf("Istio or a gateway runs in namespace %s, so the project's editors can affect the traffic of all projects",
				namespace)))
	}
	return out
}

func (p *project) overlapWarnings() (out []warning.Warning) {
	for o := range p.state.List(intent.KindProject, "") {
		if o.Path == p.path {
			continue
		}
		other := o.ProjectSpec()
		var shared []string
		for _, namespace := range intersect(p.Namespaces, other.Namespaces) {
			shared = append(shared, "namespace "+namespace)
		}
		suffixes := slices.Concat(sharedHosts(p.state, p.ProjectSpec, other), sharedHosts(p.state, other, p.ProjectSpec))
		for _, suffix := range sorted.Unique(suffixes) {
			shared = append(shared, "hosts in "+suffix)
		}
		for _, port := range intersect(p.IngressPorts, other.IngressPorts) {
			shared = append(shared, "ingress port "+strconv.Itoa(port))
		}
		for _, name := range intersect(p.CredentialNames, other.CredentialNames) {
			shared = append(shared, "Secret "+name)
		}

		if len(shared) > 0 {
			out = append(out, warning.New(warning.GrantsOverlap, p.path,
				fmt.Sprintf("shares %s with project %s, so the editors of either project can disrupt the other",
					strings.Join(shared, ", "), o.Path.Name())))
		}
	}
	return out
}

func intersect[T comparable](a, b []T) []T {
	return slices.DeleteFunc(slices.Clone(a), func(v T) bool { return !slices.Contains(b, v) })
}

// sharedHosts returns the host suffixes granted to project one that overlap with hosts granted to project
// other.
func sharedHosts(st *state.State, one, other *v1.ProjectSpec) (out []string) {
	owned := slices.Concat(other.HostSuffixes, other.ExternalHosts)
	for _, namespace := range other.Namespaces {
		for _, domain := range namespaceDomains(st) {
			owned = append(owned, namespace+"."+domain)
		}
	}
	for _, suffix := range slices.Concat(one.HostSuffixes, one.ExternalHosts) {
		if isBelow(suffix, owned) || slices.ContainsFunc(owned, func(host string) bool { return isBelow(host, []string{suffix}) }) {
			out = append(out, suffix)
		}
	}
	return out
}
