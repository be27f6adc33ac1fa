package intent

// Each accessor panics if the object is of a different kind. Use a type switch on Spec when the kind is
// unknown.

// ClusterSpec returns the spec of a cluster.
func (o *Object) ClusterSpec() *ClusterSpec { return o.Spec.(*ClusterSpec) }

// LogicalCloudSpec returns the spec of a logical cloud.
func (o *Object) LogicalCloudSpec() *LogicalCloudSpec { return o.Spec.(*LogicalCloudSpec) }

// GroupSpec returns the spec of a group.
func (o *Object) GroupSpec() *GroupSpec { return o.Spec.(*GroupSpec) }

// ServiceSpec returns the spec of a service.
func (o *Object) ServiceSpec() *ServiceSpec { return o.Spec.(*ServiceSpec) }

// ClientSpec returns the spec of a client.
func (o *Object) ClientSpec() *ClientSpec { return o.Spec.(*ClientSpec) }

// AccessPointSpec returns the spec of an access point.
func (o *Object) AccessPointSpec() *AccessPointSpec { return o.Spec.(*AccessPointSpec) }

// RoutingRuleSpec returns the spec of a routing rule.
func (o *Object) RoutingRuleSpec() *RoutingRuleSpec { return o.Spec.(*RoutingRuleSpec) }

// ExternalServiceSpec returns the spec of an external service.
func (o *Object) ExternalServiceSpec() *ExternalServiceSpec { return o.Spec.(*ExternalServiceSpec) }

// IstioResourceSpec returns the spec of an Istio resource.
func (o *Object) IstioResourceSpec() *IstioResourceSpec { return o.Spec.(*IstioResourceSpec) }

// ProjectSpec returns the spec of a project.
func (o *Object) ProjectSpec() *ProjectSpec { return o.Spec.(*ProjectSpec) }

// RoleBindingSpec returns the spec of a role binding.
func (o *Object) RoleBindingSpec() *RoleBindingSpec { return o.Spec.(*RoleBindingSpec) }

// GeneratorSpec returns the spec of a generator.
func (o *Object) GeneratorSpec() *GeneratorSpec { return o.Spec.(*GeneratorSpec) }

// GeneratorResultSpec returns the spec of a generator result.
func (o *Object) GeneratorResultSpec() *GeneratorResultSpec { return o.Spec.(*GeneratorResultSpec) }

// AgentCASpec returns the spec of an agent CA.
func (o *Object) AgentCASpec() *AgentCASpec { return o.Spec.(*AgentCASpec) }

// AgentSpec returns the spec of an agent.
func (o *Object) AgentSpec() *AgentSpec { return o.Spec.(*AgentSpec) }

// SharedTokenSpec returns the spec of a shared token.
func (o *Object) SharedTokenSpec() *SharedTokenSpec { return o.Spec.(*SharedTokenSpec) }

// JoinRequestSpec returns the spec of a join request.
func (o *Object) JoinRequestSpec() *JoinRequestSpec { return o.Spec.(*JoinRequestSpec) }

// RolloutSpec returns the spec of a rollout.
func (o *Object) RolloutSpec() *RolloutSpec { return o.Spec.(*RolloutSpec) }

// KeySetSpec returns the spec of a key set.
func (o *Object) KeySetSpec() *KeySetSpec { return o.Spec.(*KeySetSpec) }

// DrainingRouteSpec returns the spec of a draining route.
func (o *Object) DrainingRouteSpec() *DrainingRouteSpec { return o.Spec.(*DrainingRouteSpec) }
