package intent

import (
	"strings"
)

// DNSZone is the zone in which the names of the cluster's externally reachable services are published.
type DNSZone struct {
	Provider string `json:"provider,omitempty"`
	Zone     string `json:"zone,omitempty"`
}

// ProviderRFC2136 is the DNS provider for zones that the hub updates itself, using RFC 2136 dynamic updates.
// For all other providers, the cluster's external-dns publishes the names.
const ProviderRFC2136 = "rfc2136"

// IsRFC2136 reports whether the hub itself updates the zone's name server.
func (z *DNSZone) IsRFC2136() bool { return z.Provider == ProviderRFC2136 }

// Contains reports whether a host belongs to the zone. A zone without a name
// contains every host.
func (z *DNSZone) Contains(host string) bool {
	return z.Zone == "" || host == z.Zone || strings.HasSuffix(host, "."+z.Zone)
}
