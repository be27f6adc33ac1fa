package intent

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// AllClusters is the entry in [ProjectSpec.Clusters] that grants every cluster, including future ones.
const AllClusters = "*"

// ProjectSpec holds a project's grants. Grants restrict the project's tenants, which are editors who may not
// edit all projects. A project is not the parent of its groups: they can exist without it.
type ProjectSpec struct {
	Clusters        []string  `json:"clusters,omitempty" max:"10000"` // provider/cluster, or AllClusters
	ClusterSelector *Selector `json:"clusterSelector,omitempty"`      // grants matching clusters in addition to Clusters
	Namespaces      []string  `json:"namespaces,omitempty"`
	HostSuffixes    []string  `json:"hostSuffixes,omitempty"`    // each entry grants a host and its subdomains
	ExternalHosts   []string  `json:"externalHosts,omitempty"`   // suffixes of hosts that are called only by the project's own pods
	CIDRs           []string  `json:"cidrs,omitempty"`           // address ranges allowed in external services and Istio resources
	IngressPorts    []int     `json:"ingressPorts,omitempty"`    // plain TCP ports of the ingress gateways
	ResourceKinds   []string  `json:"resourceKinds,omitempty"`   // kinds allowed in Istio resources
	CredentialNames []string  `json:"credentialNames,omitempty"` // names of existing Secrets in the clusters
	JWKSHosts       []string  `json:"jwksHosts,omitempty"`
	ClientProjects  []string  `json:"clientProjects,omitempty"` // projects whose clients may refer to this project's groups
	MetricQueries   []string  `json:"metricQueries,omitempty"`  // exact Prometheus queries that the project's rollouts may use
	Quota           Quota     `json:"quota,omitzero"`
}

// Quota limits what a project's tenants can store and keep open. A zero field selects the default limit.
type Quota struct {
	Rollouts    int `json:"rollouts,omitempty"`
	Watches     int `json:"watches,omitempty"`
	Addresses   int `json:"addresses,omitempty"`
	Intents     int `json:"intents,omitempty"`
	IntentBytes int `json:"intentBytes,omitempty"`
	KeySets     int `json:"keySets,omitempty"`
}

// ProjectPath returns the path of a project.
func ProjectPath(name string) Path { return Path("/v2/projects/" + name) }

func (p *ProjectSpec) normalize() {
	for _, hosts := range [][]string{p.HostSuffixes, p.ExternalHosts, p.JWKSHosts} {
		for i, host := range hosts {
			hosts[i] = strings.ToLower(host)
		}
	}
}

func (p *ProjectSpec) validate(v *field.Violations) {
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
	p.ClusterSelector.validate(v.In("clusterSelector"))
	checkEach("namespaces", p.Namespaces, field.CheckDNSLabel)
	checkEach("hostSuffixes", p.HostSuffixes, field.CheckHost)
	checkEach("externalHosts", p.ExternalHosts, field.CheckHost)
	checkEach("cidrs", p.CIDRs, checkCIDR)
	for i, port := range p.IngressPorts {
		v.In("ingressPorts").At(i).Check(field.CheckPort(port))
	}
	checkEach("resourceKinds", p.ResourceKinds, checkKind)
	checkEach("credentialNames", p.CredentialNames, field.CheckDNSName)
	checkEach("jwksHosts", p.JWKSHosts, field.CheckHostOrIP)
	checkEach("clientProjects", p.ClientProjects, field.CheckName)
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
