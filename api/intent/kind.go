package intent

import (
	"slices"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// Kind is the type of an object.
type Kind string

// Valid values of [Kind]. [Kind.Template] returns each kind's path template.
const (
	KindCluster         Kind = "Cluster"
	KindLogicalCloud    Kind = "LogicalCloud"
	KindGroup           Kind = "Group"
	KindTrafficGroup    Kind = "TrafficGroup" // only the EMCO adapter reads it
	KindService         Kind = "Service"
	KindClient          Kind = "Client"
	KindClientRule      Kind = "ClientRule"
	KindRoute           Kind = "Route"
	KindExternalService Kind = "ExternalService"
	KindIstioResource   Kind = "IstioResource"
	KindProject         Kind = "Project"
	KindRoleBinding     Kind = "RoleBinding"

	KindGenerator       Kind = "Generator"
	KindGeneratorResult Kind = "GeneratorResult" // written by Meshwright only

	KindAgentCA     Kind = "AgentCA"     // singleton
	KindAgent       Kind = "Agent"       // written by Meshwright only
	KindSharedToken Kind = "SharedToken" // written by Meshwright only
	KindJoinRequest Kind = "JoinRequest" // written by Meshwright only

	KindMeshCA       Kind = "MeshCA"       // singleton
	KindFormerDomain Kind = "FormerDomain" // written by Meshwright only

	KindRollout Kind = "Rollout" // written by Meshwright only
	KindKeySet  Kind = "KeySet"  // written by Meshwright only

	KindDrainingRoute Kind = "DrainingRoute" // written by Meshwright only
	KindDeadline      Kind = "Deadline"      // written by Meshwright only
)

// Kinds lists the user-writable kinds, parents before children. It excludes the agent CA, which has a dedicated
// path.
var Kinds = []Kind{
	KindCluster, KindLogicalCloud, KindGroup, KindTrafficGroup, KindService, KindClient,
	KindClientRule, KindRoute, KindExternalService, KindIstioResource, KindProject, KindRoleBinding, KindGenerator,
}

// AllKinds lists all kinds, in the order in which a State stores its records.
var AllKinds = append(slices.Clone(Kinds), KindGeneratorResult, KindAgentCA, KindAgent, KindRollout, KindKeySet, KindSharedToken,
	KindJoinRequest, KindDrainingRoute, KindMeshCA, KindFormerDomain, KindDeadline)

// kindDetails holds each kind's noun for use in messages, and a constructor for its spec.
var kindDetails = map[Kind]struct {
	noun    string
	newSpec func() Spec
}{
	KindCluster:         {"cluster", func() Spec { return &v1.ClusterSpec{} }},
	KindLogicalCloud:    {"logical cloud", func() Spec { return &v1.LogicalCloudSpec{} }},
	KindGroup:           {"group", func() Spec { return &GroupSpec{} }},
	KindTrafficGroup:    {"traffic group", func() Spec { return &TrafficGroupSpec{} }},
	KindService:         {"service", func() Spec { return &v1.ServiceSpec{} }},
	KindClient:          {"client", func() Spec { return &ClientSpec{} }},
	KindClientRule:      {"rule", func() Spec { return &v1.ClientRuleSpec{} }},
	KindRoute:           {"route", func() Spec { return &v1.RouteSpec{} }},
	KindExternalService: {"external service", func() Spec { return &v1.ExternalServiceSpec{} }},
	KindIstioResource:   {"Istio resource", func() Spec { return &IstioResourceSpec{} }},
	KindProject:         {"project", func() Spec { return &v1.ProjectSpec{} }},
	KindRoleBinding:     {"role binding", func() Spec { return &v1.RoleBindingSpec{} }},
	KindGenerator:       {"generator", func() Spec { return &v1.GeneratorSpec{} }},
	KindGeneratorResult: {"generator result", func() Spec { return &v1.GeneratorResultSpec{} }},
	KindAgentCA:         {"agent CA", func() Spec { return &v1.AgentCASpec{} }},
	KindAgent:           {"agent record", func() Spec { return &AgentSpec{} }},
	KindSharedToken:     {"shared token", func() Spec { return &SharedTokenSpec{} }},
	KindJoinRequest:     {"join request", func() Spec { return &JoinRequestSpec{} }},
	KindRollout:         {"rollout", func() Spec { return &RolloutSpec{} }},
	KindMeshCA:          {"mesh CA", func() Spec { return &MeshCASpec{} }},
	KindFormerDomain:    {"former trust domain", func() Spec { return &FormerDomainSpec{} }},
	KindKeySet:          {"key set", func() Spec { return &KeySetSpec{} }},
	KindDrainingRoute:   {"draining route", func() Spec { return &DrainingRouteSpec{} }},
	KindDeadline:        {"deadline", func() Spec { return &DeadlineSpec{} }},
}

// Noun returns the name that messages use for an object of kind k, such as "external service".
func (k Kind) Noun() string { return kindDetails[k].noun }

// NewSpec returns an empty spec of kind k to decode into, or nil if k is unknown.
func NewSpec(k Kind) Spec {
	if details, ok := kindDetails[k]; ok {
		return details.newSpec()
	}
	return nil
}

// Template returns the path of a kind's objects with names in braces, such as
// /v2/cluster-providers/{provider}/clusters/{cluster}.
func (k Kind) Template() string { return templates[k] }

// Parent returns the parent kind of k, or "" if it has none.
func (k Kind) Parent() Kind { return Path(k.Template()).Parent().Kind() }

// IsEntry reports whether objects of kind k are entries of a service's document.
func (k Kind) IsEntry() bool { return k == KindClient || k == KindClientRule || k == KindRoute }

// IsDelivered reports whether the objects of a user-writable kind take effect on clusters, and so have a status.
func (k Kind) IsDelivered() bool { return k != KindRoleBinding && k != KindLogicalCloud }

var templates = addTemplates(map[Kind]string{}, "/v2", pathTree)

func addTemplates(all map[Kind]string, prefix string, nodes []pathNode) map[Kind]string {
	for _, n := range nodes {
		all[n.kind] = prefix + n.pattern
		addTemplates(all, all[n.kind], n.children)
	}
	return all
}
