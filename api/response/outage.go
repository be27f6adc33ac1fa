package response

import "github.com/meshwright/meshwright/api/intent"

// Outage is the impact that the loss of a cluster would have on the other clusters.
type Outage struct {
	Cluster  string        `json:"cluster"`
	Services []ServiceLoss `json:"services"` // services that run on the cluster
	Calls    []CallLoss    `json:"calls"`    // calls from other clusters that this cluster currently serves

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"` // the groups named in the cluster lists
}

// ServiceLoss is a service that loses its instances on a cluster.
type ServiceLoss struct {
	Intent   intent.Path `json:"intent"`
	Host     string      `json:"host"`
	Clusters []string    `json:"clusters"` // clusters that still run the service; empty if the service is lost entirely
	Text     string      `json:"text"`     // the loss in one sentence
}

// CallLoss is the impact of an outage on one caller's calls to one port.
type CallLoss struct {
	From     TrafficNode `json:"from"`
	Host     string      `json:"host"`
	Port     int         `json:"port"`
	Clusters []string    `json:"clusters"` // the callers' clusters
	Effect   Loss        `json:"effect"`
	To       []string    `json:"to"`   // the clusters that would serve the calls during the outage; see [OwnCluster]
	Text     string      `json:"text"` // the loss in one sentence
}

// Loss is the kind of a [CallLoss].
type Loss string

// Valid values of [Loss].
const (
	AllFail  Loss = "fail"
	SomeFail Loss = "someFail"
	Stay     Loss = "stay"     // instances in other clusters, which already serve some of the calls, serve all of them
	FailOver Loss = "failOver" // instances in other clusters start serving the calls
)
