package grant

import (
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// defaultClusterDomain is the one domain in which a project has the Kubernetes names of its
// services on every cluster. Any other domain could be somebody else's.
const defaultClusterDomain = "cluster.local"

// A project compares values with its grants. Each method with the prefix check returns the
// grant that is missing, as a sentence without its subject, or "".
type project struct {
	*intent.ProjectSpec
	path     intent.Path
	state    *state.State
	clusters map[string]bool // those of the spec, which may be thousands
}

// newProject returns the project that a path is in, or nil if it has no grants.
func newProject(st *state.State, p intent.Path) *project {
	spec := st.Project(p)
	if spec == nil {
		return nil
	}
	out := &project{ProjectSpec: spec, path: p.Project(), state: st, clusters: make(map[string]bool, len(spec.Clusters))}
	for _, name := range spec.Clusters {
		out.clusters[name] = true
	}
	return out
}

// require returns the sentence for a value that a list of the project lacks, unless it is granted.
func (p *project) require(isGranted bool, noun, value, list string) string {
	if isGranted {
		return ""
	}
	return fmt.Sprintf("needs the %s %q: an admin must add it to spec.%s of %s", noun, field.Clip(value), list, document.Name(p.path))
}

func (p *project) hasCluster(cluster *intent.Object) bool {
	return p.clusters[intent.AllClusters] || p.ClusterSelector.Matches(cluster.Metadata.Labels) || p.clusters[cluster.Path.ClusterName()]
}

func (p *project) checkCluster(name string) string {
	record := p.state.Get(intent.ParseClusterName(name))
	return p.require(p.clusters[intent.AllClusters] || p.clusters[name] || record != nil && p.hasCluster(record), "cluster", name, "clusters")
}

// checkSelector requires that all clusters with some labels are granted, including future ones.
func (p *project) checkSelector(labels map[string]string) string {
	if p.clusters[intent.AllClusters] || p.ClusterSelector.Matches(labels) {
		return ""
	}
	return fmt.Sprintf("could choose a cluster that is not granted: it must have all labels in spec.clusterSelector of %s, which an admin sets", document.Name(p.path))
}

func (p *project) checkNamespace(namespace string) string {
	return p.require(slices.Contains(p.Namespaces, namespace), "namespace", namespace, "namespaces")
}

// isBelow reports whether a host is one of some domains, or below one.
func isBelow(host string, domains []string) bool {
	return slices.ContainsFunc(domains, func(domain string) bool { return host == domain || strings.HasSuffix(host, "."+domain) })
}

// isInNamespace reports whether a host has the form name.namespace.domain, with a granted namespace.
func (p *project) isInNamespace(host, domain string) bool {
	rest, ok := strings.CutSuffix(host, "."+domain)
	dot := strings.LastIndexByte(rest, '.')
	return ok && dot > 0 && slices.Contains(p.Namespaces, rest[dot+1:])
}

// namespaceDomains returns the domains in which each namespace has the hosts of its services.
func namespaceDomains(st *state.State) []string {
	return []string{st.Settings().HostSuffix, "svc." + defaultClusterDomain, naming.IngressDomain, naming.PodsDomain}
}

func (p *project) ownsHost(host string) bool {
	return isBelow(host, p.HostSuffixes) || slices.ContainsFunc(namespaceDomains(p.state), func(domain string) bool { return p.isInNamespace(host, domain) })
}

func (p *project) checkHost(host string) string {
	return p.require(p.ownsHost(host), "host", host, "hostSuffixes")
}

// checkCalledHost checks a host that the project's own pods call.
func (p *project) checkCalledHost(host string) string {
	return p.require(p.ownsHost(host) || isBelow(host, p.ExternalHosts), "host", host, "externalHosts")
}

// parseAddresses parses an address or a CIDR.
func parseAddresses(text string) (netip.Prefix, bool) {
	if addr, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(addr.Unmap(), addr.Unmap().BitLen()), true
	}
	prefix, err := netip.ParsePrefix(text)
	return prefix, err == nil
}

// checkAddress checks an address, a CIDR or the host name of an endpoint.
func (p *project) checkAddress(text string) string {
	addresses, ok := parseAddresses(text)
	if !ok {
		return p.checkCalledHost(strings.ToLower(text))
	}
	isGranted := slices.ContainsFunc(p.CIDRs, func(cidr string) bool {
		granted, _ := parseAddresses(cidr)
		return granted.Bits() <= addresses.Bits() && granted.Contains(addresses.Addr())
	})
	return p.require(isGranted, "CIDR", addresses.String(), "cidrs")
}

func (p *project) checkIngressPort(port int) string {
	return p.require(slices.Contains(p.IngressPorts, port), "port", strconv.Itoa(port), "ingressPorts")
}

func (p *project) checkCredential(name string) string {
	return p.require(slices.Contains(p.CredentialNames, name), "Secret", name, "credentialNames")
}

func (p *project) checkJWKS(uri string) string {
	u, err := url.Parse(uri)
	if err != nil {
		return "has keys at an address that is no URL"
	}
	host := strings.ToLower(u.Hostname())
	return p.require(slices.Contains(p.JWKSHosts, host), "host", host, "jwksHosts")
}

// checkConsent requires that the project may name a group. The answer does not depend on whether the
// group or its project exists.
func (p *project) checkConsent(group intent.Path) string {
	if other := p.state.Project(group); group.Project() == p.path || other != nil && slices.Contains(other.ClientProjects, p.path.Name()) {
		return ""
	}
	return fmt.Sprintf("needs the consent to %q: an admin must add it to spec.clientProjects of %s", p.path.Name(), document.Name(group.Project()))
}
