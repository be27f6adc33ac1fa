package v1

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Project describes a project's grants and quota, which limit what its editors can do.
type Project struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata NamedMetadata `json:"metadata"`
	// A project's grants define what its tenants may configure. A tenant (an editor who may not edit all projects) can
	// write only intents whose generated objects stay within the grants, and can't write any intents until the project
	// has a Project object. Admins and editors of all projects don't need grants.
	Spec ProjectSpec `json:"spec,omitzero"`
	Exported
}

// AllClusters is the entry in [ProjectSpec.Clusters] that grants every cluster, including future ones.
const AllClusters = "*"

// ProjectSpec holds a project's grants. Grants restrict the project's tenants, which are editors who may not
// edit all projects. A project is not the parent of its groups: they can exist without it.
type ProjectSpec struct {
	// The clusters that the project may configure, such as `shop-1`, or `*` for all clusters. At most 10,000
	// entries.
	Clusters []string `json:"clusters,omitempty" max:"10000"`
	// Also grants every cluster that has all of these labels, in addition to `clusters`, such as `tier: shop`.
	ClusterSelector map[string]string `json:"clusterSelector,omitempty" jsonschema_extras:"minProperties=1"`
	// The namespaces that the project may configure. Granting a namespace also grants the host names of its services.
	Namespaces []string `json:"namespaces,omitempty"`
	// Additional host names that the project may use for its services, inside and outside the mesh. For example,
	// `games.example` grants that host and all of its subdomains.
	HostSuffixes []string `json:"hostSuffixes,omitempty"`
	// The domain suffixes of the hosts that the project's pods may call through external services and IstioResources.
	ExternalHosts []string `json:"externalHosts,omitempty"`
	// The IP ranges that the project's external services and IstioResources may use.
	CIDRs []string `json:"cidrs,omitempty"`
	// The ingress gateway ports on which the project may expose plain TCP services.
	IngressPorts []int `json:"ingressPorts,omitempty"`
	// The kinds that the project's IstioResources may have, such as AuthorizationPolicy.
	ResourceKinds []string `json:"resourceKinds,omitempty"`
	// The names of the Secrets that the project may refer to. These are Secrets that already exist in the clusters.
	// For `requireClientCertificate`, a name also covers the Secret {name}-cacert.
	CredentialNames []string `json:"credentialNames,omitempty"`
	// The hosts that the project may use in `jwksUri` to fetch token issuers' keys.
	JWKSHosts []string `json:"jwksHosts,omitempty"`
	// Other projects whose services may declare clients from this project's groups.
	ClientProjects []string `json:"clientProjects,omitempty"`
	// The Prometheus queries that the project's rollouts may use as their `metric`. A query must match exactly.
	MetricQueries []string `json:"metricQueries,omitempty"`
	// The namespaces in which only one of `approvers`, or an admin, can make a write that may give access to pods. This binds the
	// editors of all projects. Everybody who may edit can still revoke access. Protecting a namespace doesn't grant it.
	ProtectedNamespaces []string `json:"protectedNamespaces,omitempty"`
	// The users and groups who may give access in `protectedNamespaces`. They also need the editor role for what they write.
	Approvers []Subject `json:"approvers,omitempty"`
	// Limits for the project's viewers and editors. Omitted limits use their defaults.
	Quota Quota `json:"quota,omitzero"`
}

// Quota limits what a project's tenants can store and keep open. A zero field selects the default limit.
type Quota struct {
	// The maximum number of unfinished rollouts that the project's tenants may have. Defaults to 32.
	Rollouts int `json:"rollouts,omitempty"`
	// The maximum number of concurrent watches and waiting requests from the project's viewers and editors, per node.
	// Defaults to 256.
	Watches int `json:"watches,omitempty"`
	// The maximum number of services and external services with a virtual address. Defaults to 1/64 of the address
	// range, which is 1,024 for the default range.
	Addresses int `json:"addresses,omitempty"`
	// The maximum number of stored objects, including the versions that rollouts hold. Defaults to 10,000.
	Intents int `json:"intents,omitempty"`
	// The maximum total size of the project's stored objects, in bytes. Defaults to 32 MiB.
	IntentBytes int `json:"intentBytes,omitempty"`
	// The maximum number of `jwt` entries whose keys Meshwright fetches. Defaults to 256.
	KeySets int `json:"keySets,omitempty"`
}

// SelectsCluster reports whether ClusterSelector grants a cluster with these labels. An empty selector grants none.
func (p *ProjectSpec) SelectsCluster(labels map[string]string) bool {
	return (&Selector{MatchLabels: p.ClusterSelector}).Matches(labels)
}

// HasApprover reports whether a user, or one of the user's groups, is in Approvers.
func (p *ProjectSpec) HasApprover(user string, groups []string) bool {
	return slices.ContainsFunc(p.Approvers, func(s Subject) bool {
		return (s.User != "" && s.User == user) || (s.Group != "" && slices.Contains(groups, s.Group))
	})
}

// Normalize converts values to their canonical form, and fills in defaults.
func (p *ProjectSpec) Normalize() {
	for _, hosts := range [][]string{p.HostSuffixes, p.ExternalHosts, p.JWKSHosts} {
		for i, host := range hosts {
			hosts[i] = strings.ToLower(host)
		}
	}
}

// Validate adds the violations that can be detected without other documents to v.
func (p *ProjectSpec) Validate(v *field.Violations) {
	checkEach := func(name string, list []string, check func(string) string) {
		for i, s := range list {
			v.In(name).At(i).Check(check(s))
		}
	}
	checkEach("clusters", p.Clusters, func(s string) string {
		if s == AllClusters {
			return ""
		}
		return field.CheckClusterName(s)
	})
	if p.ClusterSelector != nil {
		validateMatchLabels(v.In("clusterSelector"), p.ClusterSelector)
	}
	checkEach("namespaces", p.Namespaces, field.CheckDNSLabel)
	checkEach("hostSuffixes", p.HostSuffixes, field.CheckHost)
	checkEach("externalHosts", p.ExternalHosts, field.CheckHost)
	checkEach("cidrs", p.CIDRs, field.CheckCIDR)
	for i, port := range p.IngressPorts {
		v.In("ingressPorts").At(i).Check(field.CheckPort(port))
	}
	checkEach("resourceKinds", p.ResourceKinds, checkKind)
	checkEach("credentialNames", p.CredentialNames, field.CheckDNSName)
	checkEach("jwksHosts", p.JWKSHosts, field.CheckHostOrIP)
	checkEach("clientProjects", p.ClientProjects, field.CheckName)
	checkEach("protectedNamespaces", p.ProtectedNamespaces, field.CheckDNSLabel)
	for i, s := range p.Approvers {
		s.validate(v.In("approvers").At(i))
	}
	if len(p.Approvers) > 0 && len(p.ProtectedNamespaces) == 0 {
		v.In("approvers").Add("has no effect without protectedNamespaces: list the namespaces to protect, or omit this field")
	}
	v.In("metricQueries").EachNotEmpty(p.MetricQueries)
	p.Quota.validate(v.In("quota"))
}

func (q Quota) validate(v *field.Violations) {
	check := func(name string, limit int) {
		if limit < 0 {
			v.In(name).Add("must not be negative: omit it to use the default")
		}
	}
	check("rollouts", q.Rollouts)
	check("watches", q.Watches)
	check("addresses", q.Addresses)
	check("intents", q.Intents)
	check("intentBytes", q.IntentBytes)
	check("keySets", q.KeySets)
}
