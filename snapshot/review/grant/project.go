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
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// defaultClusterDomain is the only cluster domain in which a project owns its services' Kubernetes names on
// every cluster. Any other domain could belong to someone else.
const defaultClusterDomain = "cluster.local"

// A project checks values against a project's grants. Each check method returns a description of the missing
// grant, as a sentence without a subject, or "" if the value is granted.
type project struct {
	*v1.ProjectSpec
	path     intent.Path
	state    *state.State
	clusters map[string]bool // the spec's clusters as a set, since there may be thousands
}

// newProject returns the project that contains p, or nil if that project has no grants.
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

// require returns "" if isGranted is true. Otherwise it returns a message that says that value must be added to
// the given list in the project's spec.
func (p *project) require(isGranted bool, noun, value, list string) string {
	if isGranted {
		return ""
	}
	return fmt.Sprintf("needs the %s %q: an admin must add it to spec.%s of %s", noun, field.Clip(value), list, document.Name(p.path))
}

func (p *project) hasCluster(cluster *intent.Object) bool {
	return p.clusters[v1.AllClusters] ||
		p.SelectsCluster(cluster.Metadata.Labels) ||
		p.clusters[cluster.Path.ClusterName()]
}

func (p *project) checkCluster(name string) string {
	record := p.state.Get(intent.ParseClusterName(name))
	isListed := p.clusters[v1.AllClusters] || p.clusters[name]
	isGranted := isListed || (record != nil && p.hasCluster(record))
	return p.require(isGranted, "cluster", name, "clusters")
}

// checkSelector checks that all clusters with the given labels are granted, including clusters that are added
// later.
func (p *project) checkSelector(labels map[string]string) string {
	if p.clusters[v1.AllClusters] || p.SelectsCluster(labels) {
		return ""
	}
	return fmt.Sprintf("could select a cluster that is not granted: the selector must include all labels in spec.clusterSelector of %s, which an admin sets",
		document.Name(p.path))
}

func (p *project) checkNamespace(namespace string) string {
	return p.require(slices.Contains(p.Namespaces, namespace), "namespace", namespace, "namespaces")
}

// isBelow reports whether host equals, or is a subdomain of, one of the domains.
func isBelow(host string, domains []string) bool {
	return slices.ContainsFunc(domains, func(domain string) bool { return host == domain || strings.HasSuffix(host, "."+domain) })
}

// isInNamespace reports whether a host has the form name.namespace.domain, with a granted namespace.
func (p *project) isInNamespace(host, domain string) bool {
	rest, ok := strings.CutSuffix(host, "."+domain)
	dot := strings.LastIndexByte(rest, '.')
	return ok && dot > 0 && slices.Contains(p.Namespaces, rest[dot+1:])
}

// namespaceDomains returns the domains under which each namespace owns its services' host names.
func namespaceDomains(st *state.State) []string {
	return []string{st.Settings().HostSuffix, "svc." + defaultClusterDomain, naming.IngressDomain, naming.PodsDomain}
}

func (p *project) ownsHost(host string) bool {
	isInOwnNamespace := func(domain string) bool { return p.isInNamespace(host, domain) }
	return isBelow(host, p.HostSuffixes) || slices.ContainsFunc(namespaceDomains(p.state), isInOwnNamespace)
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
		return "has a JWKS address that is not a valid URL"
	}
	host := strings.ToLower(u.Hostname())
	return p.require(slices.Contains(p.JWKSHosts, host), "host", host, "jwksHosts")
}

// checkConsent checks that the project is allowed to refer to group. The result does not reveal whether the
// group or its project exists.
func (p *project) checkConsent(group intent.Path) string {
	other := p.state.Project(group)
	if group.Project() == p.path || (other != nil && slices.Contains(other.ClientProjects, p.path.Name())) {
		return ""
	}
	return fmt.Sprintf("needs the other project's consent: an admin must add %q to spec.clientProjects of %s",
		p.path.Name(), document.Name(group.Project()))
}
