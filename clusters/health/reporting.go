package health

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// Reporting says whether cluster reports the calls that fail.
func (x *CallExaminer) Reporting(cluster intent.Path) response.Reporting {
	switch r := x.Report(cluster); {
	case r.facts == nil || !r.facts.ReceivesFailedCalls || !x.State.ForCluster(cluster).Get(cluster).ClusterSpec().ReportsFailedCalls():
		return response.ReportingOff
	case !r.isCurrent:
		return response.ReportingStale
	}
	return response.ReportingCurrent
}
