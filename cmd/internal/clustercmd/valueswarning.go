package clustercmd

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// firstTLSRelease is the first minor release of Istio in which istiod reads a configuration source's tlsSettings.
const firstTLSRelease = 26

// istiodWarnings returns the reasons why the values for the istiod chart may not work for a cluster.
func istiodWarnings(record *v1.ClusterSpec, source configSource, hasAgent bool) (warnings []string) {
	if record.DataPlane.HasZtunnel() && !record.Istio.Supports(plan.FirstAmbientRelease) {
		warnings = append(warnings, fmt.Sprintf("ambient mode requires Istio 1.%d or later, but the cluster record specifies %s; upgrade Istio, and update istio.version",
			plan.FirstAmbientRelease, record.Istio.Version))
	}
	if source.caFile != "" && !record.Istio.Supports(firstTLSRelease) {
		warnings = append(warnings, fmt.Sprintf("istiod %s ignores the TLS settings and connects in plaintext; upgrade to Istio 1.%d or later, or connect istiod to an agent without TLS",
			record.Istio.Version, firstTLSRelease))
	}
	if source == (configSource{}) && record.Delivery == v1.DeliverBundle {
		return warnings
	}

	host, _, _ := net.SplitHostPort(source.address) // istiodValues has validated the address
	host = field.NormalizeAuthority(host)
	if record.ReportsFailedCalls() && record.FailedCallsAddress == "" && !isDefaultAgent(record, host) {
		warnings = append(warnings,
			"proxies will report failed calls to the Service agent in istio-system, which is not the configuration source; "+
				"if the agent has another address, set failedCallsAddress in the cluster record")
	}
	switch {
	case source.address == "" || slices.Contains(record.ConfigSourceHosts, host):
		return append(warnings, directIstiodWarnings(record, source, hasAgent)...)
	case !hasAgent && !isClusterLocal(host):
		return append(warnings, fmt.Sprintf("if %s is the hub, it will refuse istiod, because the name is not among the cluster record's configSourceHosts; add the name there",
			host))
	}
	return warnings
}

// directIstiodWarnings returns the warnings for an istiod that connects to the hub.
func directIstiodWarnings(record *v1.ClusterSpec, source configSource, hasAgent bool) (warnings []string) {
	if hasAgent {
		return []string{"the hub will refuse istiod, because the cluster has an agent; specify the agent's address with --config-source"}
	}
	if source.caFile == "" {
		warnings = append(warnings, "istiod will connect without TLS; specify --config-source-ca unless you trust the network")
	}
	if !record.AllowUnauthenticated {
		warnings = append(warnings,
			"a hub that requires credentials will refuse istiod; set allowUnauthenticated in the cluster record, or specify an agent with --config-source")
	}
	if record.MeshCA == v1.CAFromHub {
		warnings = append(warnings,
			`istiod will not receive a mesh CA, because only an agent can obtain one from the hub; set "meshCA: cluster" in the cluster record, or specify an agent with --config-source`)
	}
	if record.Delivery == v1.DeliverBoth && !record.DataPlane.HasZtunnel() { // ambient pods need the copies
		warnings = append(warnings, "the cluster's bundle duplicates the objects that istiod receives from the hub, "+
			"and an applied copy of a policy stays in effect after a revocation: set delivery: xds in the cluster record; see `meshwright help tasks/delivery#prepare-a-direct-connection`")
	}
	return warnings
}

// isDefaultAgent reports whether host is a name of the Service to which proxies report failed calls by default.
func isDefaultAgent(record *v1.ClusterSpec, host string) bool {
	receiver, _ := record.FailedCallsReceiver()
	return strings.HasPrefix(receiver, host+".")
}

// isClusterLocal reports whether host is a loopback address or looks like the name of a Kubernetes Service, as an
// agent's address does.
func isClusterLocal(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.IsLoopback()
	}
	labels := strings.Split(host, ".")
	return len(labels) == 1 || slices.Contains(labels, "svc")
}
