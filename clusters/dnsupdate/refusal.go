package dnsupdate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// refusal is an answer by which a name server refuses a message.
type refusal struct {
	code    int
	message string
}

func (r *refusal) Error() string { return r.message }

// isUnmetPrerequisite reports whether a name has other records than the update expected.
func (r *refusal) isUnmetPrerequisite() bool {
	return slices.Contains([]int{dns.RcodeNXRrset, dns.RcodeYXRrset, dns.RcodeYXDomain, dns.RcodeNameError}, r.code)
}

// concernsNames reports whether the refusal may be due to single names of the message.
func (r *refusal) concernsNames() bool {
	return r.isUnmetPrerequisite() || slices.Contains([]int{dns.RcodeRefused, dns.RcodeNotZone, dns.RcodeFormatError, codeTooLarge}, r.code)
}

// codeTooLarge stands for a message that is too large to be sent.
const codeTooLarge = -1

func (s *nameServer) newRefusal(code int, format string, args ...any) error {
	return &refusal{code, fmt.Sprintf("the name server of zone %s ", s.zone.Name) + fmt.Sprintf(format, args...)}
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
		return s.newRefusal(answer.Rcode, "does not accept the TSIG key %s (BADTIME): its clock and that of this member differ by more than %d seconds", key, tsigFudge)
	case dns.RcodeBadKey:
		return s.newRefusal(answer.Rcode, "does not know the TSIG key %s with algorithm %s (BADKEY): give it the key of the zone's keyFile", key, strings.TrimSuffix(key.algorithm, "."))
	}
	return s.newRefusal(answer.Rcode, "does not accept the TSIG key %s (%s): it has another secret than the zone's keyFile", key, dns.RcodeToString[int(t.Error)])
}

// explainCode returns the reason and the fix for the response code of an answer, or nil.
func (s *nameServer) explainCode(answer *dns.Msg, key tsigKey) error {
	switch answer.Rcode {
	case dns.RcodeSuccess:
		return nil
	case dns.RcodeNotAuth:
		return s.newRefusal(answer.Rcode, "is not its primary server, or does not accept the TSIG key (NOTAUTH)")
	case dns.RcodeRefused:
		return s.newRefusal(answer.Rcode, "refuses the message (REFUSED): allow the TSIG key %s to update the zone", key)
	case dns.RcodeServerFailure:
		return fmt.Errorf("the name server of zone %s failed (SERVFAIL): its log says why", s.zone.Name)
	}
	return s.newRefusal(answer.Rcode, "answered %s", dns.RcodeToString[answer.Rcode])
}
