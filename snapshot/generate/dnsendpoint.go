package generate

import (
	"strings"

	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addDNSEndpoint adds a DNSEndpoint, with which the cluster's external-dns publishes the
// external name.
//
// Each cluster on which the service runs publishes its own records. If several do so
// in one zone, each record has a set identifier, so that the name resolves to all of
// them. The zone's DNS provider must support such record sets.
func addDNSEndpoint(x *plan.Ingress, out output) {
	var spec kubernetes.DNSEndpointSpec
	for _, r := range x.DNSRecords {
		record := kubernetes.DNSRecord{DNSName: r.DNSName, RecordType: r.RecordType, Targets: r.Targets}
		if x.SharesZone {
			record.SetIdentifier = out.cluster.Record.Path.ClusterName()
			if strings.EqualFold(out.cluster.DNS.Provider, "aws") { // Route 53 requires a routing policy for each record set
				record.ProviderSpecific = []kubernetes.DNSProperty{{Name: "aws/weight", Value: "100"}}
			}
		}
		spec.Endpoints = append(spec.Endpoints, record)
	}
	if len(spec.Endpoints) > 0 {
		out.add(resource.DNSEndpoint, x.Namespace, roleExternal, kubernetes.NewSpec(&kubernetes.DNSEndpoint{Spec: spec}))
	}
}
