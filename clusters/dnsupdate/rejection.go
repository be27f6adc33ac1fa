package dnsupdate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// rejection is an answer by which a name server refuses a message.
type rejection struct {
	code    int
	message string
}

func (r *rejection) Error() string { return r.message }

// isUnmetPrerequisite reports whether a name has other records than the update expected.
func (r *rejection) isUnmetPrerequisite() bool {
	return slices.Contains([]int{dns.RcodeNXRrset, dns.RcodeYXRrset, dns.RcodeYXDomain, dns.RcodeNameError}, r.code)
}

// concernsNames reports whether the rejection may be due to single names of the message.
func (r *rejection) concernsNames() bool {
	return r.isUnmetPrerequisite() || slices.Contains([]int{dns.RcodeRefused, dns.RcodeNotZone, dns.RcodeFormatError, codeTooLarge}, r.code)
}

// codeTooLarge stands for a message that is too large to be sent.
const codeTooLarge = -1

func (s *nameServer) newRejection(code int, format string, args ...any) error {
	return &rejection{code, fmt.Sprintf("the name server of zone %s ", s.zone.Name) + fmt.Sprintf(format, args...)}
}

// explainSignature returns why the name server does not accept the signature of a message,
// or nil.
func (s *nameServer) explainSignature(answer *dns.Msg, key tsigKey) error {
	t := answer.IsTsig()
	if t == nil || t.Error == 0 {
		return nil
	}
	switch t.Error {
	case dns.RcodeBadTime:
		return s.newRejection(answer.Rcode, "does not accept the TSIG key %s (BADTIME): its clock and that of this member differ by more than %d seconds", key, tsigFudge)
	case dns.RcodeBadKey:
		return s.newRejection(answer.Rcode, "does not know the TSIG key %s with algorithm %s (BADKEY): give it the key of the zone's keyFile", key, strings.TrimSuffix(key.algorithm, "."))
	}
	return s.newRejection(answer.Rcode, "does not accept the TSIG key %s (%s): it has another secret than the zone's keyFile", key, dns.RcodeToString[int(t.Error)])
}

// explainCode returns the reason and the fix for the response code of an answer, or nil.
func (s *nameServer) explainCode(answer *dns.Msg, key tsigKey) error {
	switch answer.Rcode {
	case dns.RcodeSuccess:
		return nil
	case dns.RcodeNotAuth:
		return s.newRejection(answer.Rcode, "is not its primary server, or does not accept the TSIG key (NOTAUTH)")
	case dns.RcodeRefused:
		return s.newRejection(answer.Rcode, "refuses the message (REFUSED): allow the TSIG key %s to update the zone", key)
	case dns.RcodeServerFailure:
		return fmt.Errorf("the name server of zone %s failed (SERVFAIL): its log says why", s.zone.Name)
	}
	return s.newRejection(answer.Rcode, "answered %s", dns.RcodeToString[answer.Rcode])
}
