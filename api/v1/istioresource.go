package v1

// IstioResource describes an Istio object that you write yourself, and the clusters that receive it.
type IstioResource struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata IntentMetadata `json:"metadata"`
	// The object and its clusters.
	Spec IstioResourceSpec `json:"spec"`
	Exported
}

// IstioResourceSpec is the spec of an [IstioResource].
type IstioResourceSpec struct {
	ClusterSelector
	// The Kubernetes object to deliver. Its spec is validated with Istio's own rules.
	Resource KubernetesObject `json:"resource"`
	// What EMCO's API has stored in the IstioResource.
	EMCO EMCOSelector `json:"emco,omitzero"`
}
