package response

import "github.com/meshwright/meshwright/api/intent"

// AppCalls lists the calls of one app on one cluster.
type AppCalls struct {
	App     string `json:"app"`     // the app, as project/group/app
	Cluster string `json:"cluster"` // the app's cluster
	// The number of the app's clusters that were not examined, if the question names no cluster. The verdict is then never allowed.
	OtherClusters int `json:"otherClusters,omitempty"`
	// The worst verdict of the app's declared calls and recently failed calls. A call that is limited to some requests
	// counts as allowed. Unknown if there are no such calls.
	Verdict Verdict `json:"verdict"`

	Calls []DeclaredCall `json:"calls"` // the calls that the intents declare, the worst first
	// The calls from and to the app that proxies have reported, most severe first. An empty list does not prove that
	// no call fails.
	FailedCalls []FailedCall `json:"failedCalls"`
	// Whether the app's cluster reports failed calls. Stale means that its agent is offline.
	Reporting Reporting `json:"reporting,omitempty"`

	Clusters []ClusterEvidence `json:"clusters"`        // the evaluated clusters, starting with the app's cluster
	Notes    []string          `json:"notes,omitempty"` // with `at`, what the answer is based on
}

// A DeclaredCall is the outcome of an [Explanation] without a method or path, for a call that an intent declares.
type DeclaredCall struct {
	Service intent.Path `json:"service"` // the path of the service or external service
	Host    string      `json:"host"`    // the global name of the service, or the host outside the mesh
	Port    int         `json:"port"`    // the called port
	Outcome
	Pending *Outcome `json:"pending,omitempty"` // the outcome after the pending changes, if it differs
}

// Reporting says whether a cluster reports the calls that fail, and if not, why.
type Reporting string

// Valid values of [Reporting].
const (
	ReportingCurrent      Reporting = "Current"
	ReportingStale        Reporting = "Stale"        // the agent is offline, so the hub lacks its latest records
	ReportingOff          Reporting = "Off"          // the cluster record doesn't set reportFailedCalls
	ReportingNoAgent      Reporting = "NoAgent"      // no agent has reported the cluster's facts
	ReportingNotListening Reporting = "NotListening" // the agent runs without --failed-calls-addr
	ReportingUnsupported  Reporting = "Unsupported"  // all proxies are ztunnels, or older than Istio 1.30
)

// IsSetUp reports whether the cluster reports failed calls while its agent is online.
func (r Reporting) IsSetUp() bool { return r == ReportingCurrent || r == ReportingStale }

// Reason returns a clause that says why the hub doesn't learn of failed calls, or "" if it does.
func (r Reporting) Reason() string { return reportingReasons[r] }

var reportingReasons = map[Reporting]string{
	ReportingStale:        "the agent is offline",
	ReportingOff:          "the cluster record does not set reportFailedCalls",
	ReportingNoAgent:      "no agent has connected",
	ReportingNotListening: "the agent runs without --failed-calls-addr",
	ReportingUnsupported:  "no pod has a sidecar of Istio 1.30 or later",
}
