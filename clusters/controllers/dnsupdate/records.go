package dnsupdate

import (
	"net"
	"slices"

	"github.com/miekg/dns"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// recordsOf returns the desired records for name, and the gateway host names that those records cannot include.
func recordsOf(st *state.State, name string) (records []response.DNSRecord, omitted []string) {
	wanted, omitted := plan.DNSRecords(st, name)
	for _, r := range wanted {
		records = append(records, response.DNSRecord{Type: r.RecordType, Values: slices.Clone(r.Targets)})
	}
	return records, omitted
}

func equalRecords(a, b []response.DNSRecord) bool {
	return slices.EqualFunc(a, b, func(r, s response.DNSRecord) bool { return r.Type == s.Type && slices.Equal(r.Values, s.Values) })
}

// isAlias reports whether records is a single CNAME record.
func isAlias(records []response.DNSRecord) bool {
	return len(records) == 1 && records[0].Type == "CNAME"
}

// resourceRecords converts records to the types of package dns.
func resourceRecords(name string, ttl uint32, records []response.DNSRecord) []dns.RR {
	var out []dns.RR
	for _, r := range records {
		header := newHeader(name, dns.StringToType[r.Type], ttl)
		for _, value := range r.Values {
			switch header.Rrtype {
			case dns.TypeA:
				out = append(out, &dns.A{Hdr: header, A: net.ParseIP(value)})
			case dns.TypeAAAA:
				out = append(out, &dns.AAAA{Hdr: header, AAAA: net.ParseIP(value)})
			case dns.TypeCNAME:
				out = append(out, &dns.CNAME{Hdr: header, Target: dns.CanonicalName(value)})
			}
		}
	}
	return out
}

func newHeader(name string, rrtype uint16, ttl uint32) dns.RR_Header {
	return dns.RR_Header{Name: dns.CanonicalName(name), Rrtype: rrtype, Class: dns.ClassINET, Ttl: ttl}
}

// sortedTexts returns records in zone file format, sorted for comparison.
func sortedTexts(records []dns.RR) []string {
	var out []string
	for _, rr := range records {
		out = append(out, rr.String())
	}
	slices.Sort(out)
	return out
}
