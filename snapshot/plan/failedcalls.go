package plan

import "github.com/meshwright/meshwright/api/intent"

// FailedCallReports is the plan for a cluster's reports of failed calls. It depends only on the cluster record, so
// it is not part of any unit. It does not identify the cluster, so that equivalent clusters share the resulting
// object. The zero value means that the cluster's proxies report nothing.
type FailedCallReports struct {
	RootNamespace string
	Host          string // the agent's host name or IP address
	Port          int
}

// FailedCallReportsOf returns the plan for a cluster record, which may be nil. A cluster that is shut out has no
// objects at all.
func FailedCallReportsOf(cluster *intent.Object) FailedCallReports {
	if cluster == nil || cluster.IsShutOut() || !cluster.ClusterSpec().ReportsFailedCalls() {
		return FailedCallReports{}
	}
	host, port := cluster.ClusterSpec().FailedCallsReceiver()
	return FailedCallReports{RootNamespace: cluster.ClusterSpec().RootNamespace(), Host: host, Port: port}
}
