package dnsupdate

import (
	"net"
	"slices"
	"time"

	"github.com/miekg/dns"

	"github.com/meshwright/meshwright/api/response"
)

// publishedName is a name that is published, or has to be withdrawn.
type publishedName struct {
	records []response.DNSRecord // that it should have; none if it has to be withdrawn
	isOurs  bool                 // it has our mark, as far as known
	isTaken bool                 // it has records of somebody else, as far as known
	// isRefused is true after the name server has refused to change the name for another
	// reason.
	isRefused bool
	state     response.DNSState
	message   string
	since     time.Time // when it got into the state
}

func (n *publishedName) setState(s response.DNSState, message string) {
	if n.state != s {
		n.since = time.Now()
	}
	n.state, n.message = s, message
}

func equalRecords(a, b []response.DNSRecord) bool {
	return slices.EqualFunc(a, b, func(r, s response.DNSRecord) bool { return r.Type == s.Type && slices.Equal(r.Values, s.Values) })
}

// isAlias reports whether records lead to another name.
func isAlias(records []response.DNSRecord) bool {
	return len(records) == 1 && records[0].Type == "CNAME"
}

// resourceRecords returns records as package dns has them.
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

// sortedTexts returns records in the text form of a zone file, to compare them.
func sortedTexts(records []dns.RR) []string {
	var out []string
	for _, rr := range records {
		out = append(out, rr.String())
	}
	slices.Sort(out)
	return out
}
