package proxy

import (
	"context"

	dns "istio.io/istio/pkg/dns/proto"
)

const nameTableType = "type.googleapis.com/istio.networking.nds.v1.NameTable"

// FetchNames connects to istiod as a proxy and returns the host names that the proxy's DNS
// server answers, with their addresses.
func FetchNames(ctx context.Context, istiodXDSAddr string, node Node) (map[string][]string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s, err := connect(ctx, istiodXDSAddr, node)
	if err != nil {
		return nil, err
	}
	resources, err := s.subscribe(nameTableType, nil)
	if err != nil {
		return nil, err
	}
	names := map[string][]string{}
	for _, r := range resources {
		var table dns.NameTable
		if err := r.UnmarshalTo(&table); err != nil {
			return nil, err
		}
		for host, info := range table.GetTable() {
			names[host] = info.GetIps()
		}
	}
	return names, nil
}
