package plan

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestDNSRecords checks which DNS records the hub itself publishes. A name's records point to all clusters that
// use the rfc2136 provider.
func TestDNSRecords(t *testing.T) {
	st := fleettest.ReadFleet(t, "../generate/testdata/external-dns-rfc2136/in.yaml")
	for _, test := range []struct {
		name    string
		records []DNSRecord
		omitted []string
	}{
		{"web.example.com", []DNSRecord{
			{DNSName: "web.example.com", RecordType: "A", Targets: []string{"203.0.113.10", "203.0.113.20"}},
			{DNSName: "web.example.com", RecordType: "AAAA", Targets: []string{"2001:db8::a"}},
		}, []string{"lb.cloud.example"}},
		{"shop.example.com", []DNSRecord{{DNSName: "shop.example.com", RecordType: "CNAME", Targets: []string{"lb.cloud.example"}}}, []string{}},
		{"other.example.com", nil, nil},
	} {
		records, omitted := DNSRecords(st, test.name)
		if diff := cmp.Diff(test.records, records); diff != "" {
			t.Errorf("records of %s (-want +got):\n%s", test.name, diff)
		}
		if diff := cmp.Diff(test.omitted, omitted); diff != "" {
			t.Errorf("host names that %s does not lead to (-want +got):\n%s", test.name, diff)
		}
	}
}
