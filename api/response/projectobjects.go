package response

// ProjectObjects lists the objects that one project's intents generate for a cluster, without Secrets.
// For the project "*", it lists all objects except Secrets. It is deliberately not a Kubernetes List: a tool that
// pruned by it would delete all other objects.
type ProjectObjects struct {
	Cluster string           `json:"cluster"` // the cluster, as provider/cluster
	Project string           `json:"project"`
	Objects []map[string]any `json:"objects"` // manifests
}
