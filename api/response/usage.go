package response

// Usage compares the objects that a project generates with its quota.
type Usage struct {
	Objects        Amount `json:"objects"` // those of equal clusters count once
	Bytes          Amount `json:"bytes"`
	ClusterObjects Amount `json:"clusterObjects"` // on the cluster that has the most
	ClusterBytes   Amount `json:"clusterBytes"`
}

// Amount is the used part of a limit.
type Amount struct {
	Used  int `json:"used"`
	Limit int `json:"limit"`
}
