package plan

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// A DNSRecord publishes an external name.
type DNSRecord struct {
	DNSName    string
	RecordType string // A, AAAA or CNAME
	Targets    []string
}

// DNSRecords returns the records for an external name that the hub publishes itself, which it does for clusters
// whose DNS provider is rfc2136. The records point to the ingress gateways of all such clusters that run a
// service with this name. omitted lists the gateway host names that the records can't include, because a DNS
// name can have either address records or a single CNAME.
func DNSRecords(st *state.State, host string) (records []DNSRecord, omitted []string) {
	var addresses []string
	for svc := range topology.ServicesWithExternalHost(st, host) {
		spec := svc.ServiceSpec()
		if !spec.IsInMesh() {
			continue // no ingress gateway routes to it
		}
		for _, path := range topology.ServerClusters(st, svc) {
			cluster := st.Get(path)
			p := &service{
				Service:     Service{IsLocal: true},
				state:       st,
				intent:      svc,
				spec:        spec,
				cluster:     cluster,
				clusterSpec: cluster.ClusterSpec(),
			}
			zone := p.clusterSpec.DNS
			if p.clusterSpec.Planned {
				continue
			}
			if zone == nil || !zone.IsRFC2136() || !zone.Contains(host) {
				continue
			}
			if x := newIngress(p, nil); x != nil { // the cluster's own plan reports any problems
				addresses = append(addresses, publishedAddresses(x)...)
			}
		}
	}
	return newDNSRecords(host, addresses)
}

// planDNSRecords returns the records that the cluster's external-dns publishes for the external name: A and
// AAAA records for the ingress gateways' addresses, or a CNAME record if the gateways have a host name. If the
// cluster's DNS provider is rfc2136, the hub publishes the name instead; see [DNSRecords].
func planDNSRecords(p *service, x *Ingress, host string, out *report) []DNSRecord {
	zone := p.clusterSpec.DNS
	if zone == nil || p.clusterSpec.Planned {
		return nil
	}
	if !zone.Contains(host) {
		if !slices.ContainsFunc(x.Hosts, zone.Contains) { // otherwise the host may be meant for another cluster's zone
			out.problem(warning.DNSNameNotPublished, p.intent.Path,
				"%s is not published, because it is not in this cluster's DNS zone %s: choose a host in that zone",
				host, zone.Zone)
		}
		return nil
	}
	if zone.IsRFC2136() {
		dnsRecords(p, x, host, out) // reports the gateways that can't be published
		return nil
	}
	return dnsRecords(p, x, host, out)
}

// dnsRecords returns the records of the external name.
func dnsRecords(p *service, x *Ingress, host string, out *report) []DNSRecord {
	records, omitted := newDNSRecords(host, publishedAddresses(x))
	switch {
	case len(records) == 0:
		out.problem(warning.DNSNameNotPublished, p.intent.Path,
			"%s is not published, because this cluster's ingress gateways have no address: add an address to the cluster record",
			host)
	case len(omitted) > 0:
		out.problem(warning.DNSAddressOmitted, p.intent.Path,
			"%s is not published for the gateways at %s, because a DNS name can have either address records or a single CNAME",
			host, strings.Join(omitted, ", "))
	}
	return records
}

func publishedAddresses(x *Ingress) []string {
	var addresses []string
	for _, g := range x.Gateways {
		addresses = append(addresses, g.Addresses...)
	}
	return addresses
}

// newDNSRecords returns the records that point name to addresses, which may be IP addresses or host names.
// omitted lists the host names that could not be included.
func newDNSRecords(name string, addresses []string) (records []DNSRecord, omitted []string) {
	var v4, v6, hosts []string
	for _, a := range addresses {
		switch addr, err := netip.ParseAddr(a); {
		case err != nil:
			hosts = append(hosts, strings.TrimSuffix(a, "."))
		case addr.Unmap().Is4():
			v4 = append(v4, addr.Unmap().String())
		default:
			v6 = append(v6, addr.String())
		}
	}
	v4 = sorted.Unique(v4)
	v6 = sorted.Unique(v6)
	hosts = sorted.Unique(hosts)
	if len(v4) > 0 {
		records = append(records, DNSRecord{DNSName: name, RecordType: "A", Targets: v4})
	}
	if len(v6) > 0 {
		records = append(records, DNSRecord{DNSName: name, RecordType: "AAAA", Targets: v6})
	}
	if len(records) == 0 && len(hosts) > 0 {
		return []DNSRecord{{DNSName: name, RecordType: "CNAME", Targets: hosts[:1]}}, hosts[1:]
	}
	return records, hosts
}

// sharesZone reports whether another cluster publishes the same name in this
// cluster's zone.
func sharesZone(p *service, host string) bool {
	var clusters []intent.Path
	for _, in := range append(topology.ServicesOfHost(p.state, p.intent, host), p.intent) {
		clusters = append(clusters, topology.ServerClusters(p.state, in)...)
	}
	return slices.ContainsFunc(clusters, func(path intent.Path) bool {
		other := p.state.Get(path).ClusterSpec()
		isOtherInZone := path != p.cluster.Path && other.DNS != nil && *other.DNS == *p.clusterSpec.DNS
		return isOtherInZone && len(other.GatewaysOf(v1.Ingress)) > 0
	})
}
