package intent

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// AllClusters is the entry in the clusters of a project that grants every cluster, including future ones.
const AllClusters = "*"

// ProjectSpec has the grants of a project. They limit its tenants, the editors who may not edit
// all projects. A project is not the parent of its groups, which exist with or without it.
type ProjectSpec struct {
	Clusters        []string  `json:"clusters,omitempty" max:"10000"` // provider/cluster, or AllClusters
	ClusterSelector *Selector `json:"clusterSelector,omitempty"`      // grants clusters in addition to those
	Namespaces      []string  `json:"namespaces,omitempty"`
	HostSuffixes    []string  `json:"hostSuffixes,omitempty"`    // each grants a host and all below it
	ExternalHosts   []string  `json:"externalHosts,omitempty"`   // suffixes of the hosts that only its own pods call
	CIDRs           []string  `json:"cidrs,omitempty"`           // for the addresses in its external services and Istio resources
	IngressPorts    []int     `json:"ingressPorts,omitempty"`    // plain TCP ports of the ingress gateways
	ResourceKinds   []string  `json:"resourceKinds,omitempty"`   // of its Istio resources
	CredentialNames []string  `json:"credentialNames,omitempty"` // of Secrets that exist in the clusters
	JWKSHosts       []string  `json:"jwksHosts,omitempty"`
	ClientProjects  []string  `json:"clientProjects,omitempty"` // whose clients may name the groups of this project
	MetricQueries   []string  `json:"metricQueries,omitempty"`  // that its rollouts may send to Prometheus, to the letter
	Quota           Quota     `json:"quota,omitzero"`
}

// Quota limits what the tenants of a project can store and keep open. Zero stands for the default.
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
			v.In(name).Add("must not be negative: leave it out for the default")
		}
	}
	check("rollouts", q.Rollouts)
	check("watches", q.Watches)
	check("addresses", q.Addresses)
	check("intents", q.Intents)
	check("intentBytes", q.IntentBytes)
	check("keySets", q.KeySets)
}
