package intent

import (
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// FailedCallsPort is the port on which an agent that is installed with its Helm chart receives reports of failed
// calls.
const FailedCallsPort = 15019

// ReportingReleases are the consecutive minor releases of Istio with which reports of failed calls are tested. The
// reports are configured in Envoy's own API, and a proxy rejects its listeners if it doesn't know one of the fields.
var ReportingReleases = []int{30, 31}

// FailedCallsReceiver returns the host and port at which proxies reach the agent. The default is the Service of the
// agent that the join script installs. The record must be valid.
func (c *ClusterSpec) FailedCallsReceiver() (host string, port int) {
	if c.FailedCallsAddress == "" {
		return "agent.istio-system.svc." + c.ClusterDomain + ".", FailedCallsPort // the final dot skips the pod's search domains
	}
	return splitHostPort(c.FailedCallsAddress)
}

// CanReportFailedCalls reports whether the record may set ReportFailedCalls, which requires that it states either
// no Istio release or a tested release.
func (c *ClusterSpec) CanReportFailedCalls() bool {
	minor, isStated := c.Istio.MinorRelease()
	return !isStated || slices.Contains(ReportingReleases, minor)
}

func (c *ClusterSpec) validateFailedCalls(v *field.Violations) {
	if c.ReportFailedCalls && !c.CanReportFailedCalls() {
		v.In("reportFailedCalls").Add("is tested only with Istio 1.%d to 1.%d, and the proxies of Istio %s might reject their configuration: remove this field",
			slices.Min(ReportingReleases), slices.Max(ReportingReleases), field.Clip(c.Istio.Version))
	}
	if c.FailedCallsAddress == "" {
		return
	}
	if host, port := c.FailedCallsReceiver(); !isHostOrIP(host) || field.CheckPort(port) != "" {
		v.In("failedCallsAddress").Add("%q must be a host and port, such as agent.istio-system.svc:%d", field.Clip(c.FailedCallsAddress), FailedCallsPort)
	}
}

// splitHostPort returns zero values for the parts of address that are malformed.
func splitHostPort(address string) (host string, port int) {
	host, portText, _ := net.SplitHostPort(address)
	port, _ = strconv.Atoi(portText)
	return host, port
}

// isHostOrIP reports whether host is an IP address, or a host name that may end with a dot.
func isHostOrIP(host string) bool {
	return field.CheckHostOrIP(host) == "" || field.CheckHost(strings.TrimSuffix(host, ".")) == ""
}
