package response

import "github.com/meshwright/meshwright/api/intent"

// Outage is the impact that the loss of a cluster would have on the other clusters.
type Outage struct {
	Cluster  string        `json:"cluster"`
	Services []ServiceLoss `json:"services"` // that run on the cluster
	Calls    []CallLoss    `json:"calls"`    // from other clusters, which the cluster answers now

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"` // whose names stand in the lists of clusters
}

// ServiceLoss is a service that loses its instances on a cluster.
type ServiceLoss struct {
	Intent   intent.Path `json:"intent"`
	Host     string      `json:"host"`
	Clusters []string    `json:"clusters"` // on which it still runs; none: it is lost
	Text     string      `json:"text"`     // the loss in one sentence
}

// CallLoss is the impact of an outage on the calls of one caller to one port.
type CallLoss struct {
	From     TrafficNode `json:"from"`
	Host     string      `json:"host"`
	Port     int         `json:"port"`
	Clusters []string    `json:"clusters"` // of the callers
	Effect   Loss        `json:"effect"`
	To       []string    `json:"to"`   // the clusters that answer the calls then; see [OwnCluster]
	Text     string      `json:"text"` // the loss in one sentence
}

// Loss is the kind of a [CallLoss].
type Loss string

// The losses.
const (
	AllFail  Loss = "fail"
	SomeFail Loss = "someFail"
	Stay     Loss = "stay"     // instances on other clusters, which answer some of the calls already, answer all
	FailOver Loss = "failOver" // instances on other clusters begin to answer them
)
