package grant

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A finder returns the intent at a path, or nil.
type finder func(intent.Path) *intent.Object

// namespaceOf returns the namespace of the group that a path is in, or "" if it is unknown.
func (find finder) namespaceOf(p intent.Path) string {
	if group := find(p.Group()); group != nil {
		return group.GroupSpec().Namespace
	}
	return ""
}

// checkIntent requires the grants that the objects of an intent need on any cluster. It leaves out
// the default host names, which follow from the namespace of the group.
func (p *project) checkIntent(o *intent.Object, find finder) *intent.Error {
	var all field.Violations
	v := all.In("spec")
	switch spec := o.Spec.(type) {
	case *intent.LogicalCloudSpec:
		v.In("namespace").Check(p.checkNamespace(spec.Namespace))
	case *intent.GroupSpec:
		if spec.Namespace != "" { // the store fills in that of the logical cloud
			v.In("namespace").Check(p.checkNamespace(spec.Namespace))
		}
		for i := range spec.Placements {
			p.checkClusterSelector(spec.Placements[i].ClusterSelector(), v.In("placements").At(i))
		}
	case *intent.ServiceSpec:
		p.checkService(spec, v)
	case *intent.ClientSpec:
		p.checkClient(o, find, v)
	case *intent.RoutingRuleSpec:
		for i, split := range spec.Split {
			if split.Cluster != "" {
				v.In("split").At(i).In("cluster").Check(p.checkCluster(split.Cluster))
			}
		}
	case *intent.ExternalServiceSpec:
		v.In("externalServiceName").Check(p.checkCalledHost(spec.ExternalServiceName))
		for i, address := range spec.Endpoints {
			v.In("endpoints").At(i).Check(p.checkAddress(address))
		}
		if spec.TLS != nil && spec.TLS.CredentialName != "" {
			v.In("tls").In("credentialName").Check(p.checkCredential(spec.TLS.CredentialName))
		}
	case *intent.IstioResourceSpec:
		// A refused transaction may have no group, or one without its namespace. Any granted one stands in.
		namespace := cmp.Or(spec.Resource.Metadata.Namespace, find.namespaceOf(o.Path), cmp.Or(p.Namespaces...))
		config, violation := generate.Decode(plan.RawObject{Object: &spec.Resource, Namespace: namespace})
		if violation != nil {
			return &intent.Error{Kind: intent.Invalid, Path: o.Path, Detail: "the Istio resource can't be delivered", Violations: []field.Violation{*violation}}
		}
		p.checkClusterSelector(spec.Clusters, v.In("clusters"))
		resource.CompleteHosts(config.Spec, config.Namespace, defaultClusterDomain)
		for _, fault := range p.checkObject(config, nil) {
			v.In("resource").Add("%s", fault)
		}
	}
	return p.refuse(o.Path, all.All())
}

func (p *project) checkClusterSelector(selector intent.ClusterSelector, v *field.Violations) {
	if p.clusters[intent.AllClusters] {
		return
	}
	for i, ref := range selector.Clusters {
		if ref.ClusterLabel != "" {
			v.In("clusters").At(i).Check(p.checkSelector(map[string]string{ref.ClusterLabel: ""}))
		} else {
			v.In("clusters").At(i).Check(p.checkCluster(ref.Path().ClusterName()))
		}
	}
	if selector.Selector != nil {
		v.In("selector").Check(p.checkSelector(selector.Selector.MatchLabels))
	}
}

func (p *project) checkService(spec *intent.ServiceSpec, v *field.Violations) {
	if spec.GlobalName != "" {
		v.In("globalName").Check(p.checkHost(spec.GlobalName))
	}
	if spec.ExternalSupport && spec.ExternalName != "" {
		v.In("externalName").Check(p.checkHost(spec.ExternalName))
	}
	exposures, _ := spec.Exposures()
	for _, e := range exposures {
		if e.IngressPort == intent.IngressServicePort {
			v.In("externalSupport").Check(p.checkIngressPort(e.Port.Port))
		}
	}
	if certs := spec.Certificates(); certs != nil && certs.CredentialName != "" {
		v.In("external").In("externalCerts").In("credentialName").Check(p.checkCredential(certs.CredentialName))
	}
	for i, rule := range spec.JWT {
		if rule.JWKSURI != "" {
			v.In("jwt").At(i).In("jwksUri").Check(p.checkJWKS(rule.JWKSURI))
		}
	}
}

// checkClient requires that the namespaces of a client are granted, or that of a group whose project consents.
func (p *project) checkClient(client *intent.Object, find finder, v *field.Violations) {
	group := intent.ClientGroup(client)
	if missing := p.checkConsent(group); missing != "" {
		v.In("group").Check(missing)
		return
	}
	for i, namespace := range client.ClientSpec().Namespaces {
		if group.Project() == p.path || namespace != find.namespaceOf(group) {
			v.In("namespaces").At(i).Check(p.checkNamespace(namespace))
		}
	}
}

// maxViolations limits the violations in one rejection, and the warnings about one project.
const maxViolations = 20

// refuse returns the rejection of an intent, or nil if there are no violations.
func (p *project) refuse(path intent.Path, violations []field.Violation) *intent.Error {
	if len(violations) == 0 {
		return nil
	}
	return &intent.Error{
		Kind: intent.Forbidden, Path: path, Violations: slices.Clip(violations[:min(len(violations), maxViolations)]),
		Detail: "the " + path.Kind().Noun() + " needs more than project " + p.path.Name() + " is granted",
	}
}
