package generate

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addDNSEndpoint adds a DNSEndpoint, which the cluster's external-dns uses to publish the external name.
//
// Each cluster that runs the service publishes its own records. If several clusters publish to the same zone,
// each record has a set identifier, so that the name resolves to all of those clusters. The zone's DNS provider
// must support such record sets.
func addDNSEndpoint(x *plan.Ingress, out output) {
	var spec kubernetes.DNSEndpointSpec
	for _, r := range x.DNSRecords {
		record := kubernetes.DNSRecord{DNSName: r.DNSName, RecordType: r.RecordType, Targets: r.Targets}
		if slices.Contains(x.SharedNames, r.DNSName) {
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
