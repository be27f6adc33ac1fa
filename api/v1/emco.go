package v1

import "github.com/meshwright/meshwright/api/intent/field"

// The types in this file appear under the key emco. They hold what EMCO's API stores and no other field of a document
// can express, so that an exported document loses nothing. Users without EMCO never need them.

// EMCOGroup is the EMCO data of a [Group].
type EMCOGroup struct {
	// The name of an EMCO logical cloud. If the project has a logical cloud with this name, the group must use the same
	// namespace, which is then the default.
	LogicalCloud string `json:"logicalCloud,omitempty"`
	// The EMCO deployments whose pods may be running. Meshwright maintains this list, and removes a deployment's
	// placements once EMCO has uninstalled it.
	AppContexts []AppContext `json:"appContexts,omitempty"`
}

// AppContext refers to one deployment of a group in EMCO's etcd.
type AppContext struct {
	// The ID of the app context, which is the record of the deployment in EMCO's etcd.
	ID string `json:"id"`
	// True from the time EMCO starts to install the apps until it starts to terminate the group.
	Active bool `json:"active,omitempty"`
	// True once EMCO has installed the successor of this deployment, or has deleted the pods that the successor doesn't
	// take over. Calls then go to the successor, and the policies of this deployment remain.
	Replaced bool `json:"replaced,omitempty"`
}

// EMCOPlacement is the EMCO data of a [Placement].
type EMCOPlacement struct {
	// The name of this placement in EMCO's API, in the form GENERIC-PLACEMENT-INTENT/APP-INTENT. Defaults to
	// placements/APP.
	PlacementIntent string `json:"placementIntent,omitempty"`
	EMCOSelector
}

// EMCOSelector selects clusters in addition to those of a [ClusterSelector].
type EMCOSelector struct {
	// Additional clusters, in EMCO's format. Unlike `selector`, each label selects clusters on its own, and only within
	// one provider.
	Clusters []EMCOClusterReference `json:"clusters,omitempty"`
}

// EMCOClusterReference refers to one cluster by name, or to clusters by one of EMCO's labels.
type EMCOClusterReference struct {
	// The provider of the clusters, such as edge.
	ClusterProvider string `json:"clusterProvider"`
	// The name of one cluster. It can't be combined with `clusterLabel`.
	Cluster string `json:"cluster,omitempty"`
	// Selects the provider's clusters that have this label without a value.
	ClusterLabel string `json:"clusterLabel,omitempty"`
}

// EMCOService is the EMCO data of a [Service]. It has no effect on any cluster, and the Service's other fields take
// precedence on EMCO's paths.
type EMCOService struct {
	// The `externalName` and `external` of a service without `externalSupport`. They become `expose` when an EMCO client
	// sets `externalSupport`.
	UnusedExpose *Expose `json:"unusedExpose,omitempty"`
	// The values in `management` that have no effect.
	Management EMCOManagement `json:"management,omitzero"`
	// The objects that EMCO's paths show although they are empty.
	EmptyObjects []string `json:"emptyObjects,omitempty" jsonschema:"enum=external,enum=externalCerts,enum=management"`
}

// EMCOManagement holds the values of EMCO's management that [ServiceSpec.Mesh] and [ServiceSpec.TLSMode] don't express.
type EMCOManagement struct {
	// A stated `yes`, or either value with `mesh: none`.
	SidecarProxy string `json:"sidecarProxy,omitempty" jsonschema:"enum=yes,enum=no"`
	// The value with `mesh: none`.
	TLSType string `json:"tlsType,omitempty" jsonschema:"enum=SIMPLE,enum=NONE"`
}

func (s *ServiceSpec) validateEMCO(v *field.Violations) {
	v.In("management").In("sidecarProxy").OneOf(s.EMCO.Management.SidecarProxy, "", "yes", "no")
	v.In("management").In("tlsType").OneOf(s.EMCO.Management.TLSType, "", "SIMPLE", "NONE")
	for i, name := range s.EMCO.EmptyObjects {
		v.In("emptyObjects").At(i).OneOf(name, "external", "externalCerts", "management")
	}
	switch unused := s.EMCO.UnusedExpose; {
	case unused == nil:
	case s.IsExposed() && unused.TLS != nil:
		v.In("unusedExpose").In("tls").Add("can't be combined with expose: move it to expose.tls, or remove it")
	default:
		unused.validate(v.In("unusedExpose"))
	}
}

// EMCOEntry is the EMCO data that every entry of a [Service] may have.
type EMCOEntry struct {
	// The `metadata.labels` of the resource on EMCO's paths. They have no effect on any cluster.
	Labels map[string]string `json:"labels,omitempty"`
}

// EMCOClient is the EMCO data of a [ClientEntry].
type EMCOClient struct {
	EMCOEntry
	// The client's own Kubernetes Service. It is not used to identify the caller.
	ServiceName string `json:"serviceName,omitempty"`
	// How EMCO's paths show the client's `access` field. With `implied`, they omit it although the client has allow
	// rules. With `all`, they show it although the client has no `allow` list. Neither value changes which calls are
	// allowed.
	Access string `json:"access,omitempty" jsonschema:"enum=implied,enum=all"`
	// The ALLOW rules of a client with `access: all`. They have no effect.
	IgnoredRules []Rule `json:"ignoredRules,omitempty"`
}

// The values of a client's access field. Deny rules apply in all cases.
const (
	AccessAll     = "all"     // the client may make every call
	AccessListed  = "listed"  // only in the stored form: the client may make only the calls that match its allow rules
	AccessImplied = "implied" // only in documents: the stored form omits the field, which its allow rules imply
)

// EMCORule is the EMCO data of a [Rule].
type EMCORule struct {
	EMCOEntry
	// The fields of the rule that match everything with an empty list instead of `*`.
	EmptyLists []string `json:"emptyLists,omitempty" jsonschema:"enum=access,enum=url"`
}
