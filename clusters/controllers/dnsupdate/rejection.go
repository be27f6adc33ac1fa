package dnsupdate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// rejection is the error for a message that a name server refused.
type rejection struct {
	code    int
	message string
}

func (r *rejection) Error() string { return r.message }

// isUnmetPrerequisite reports whether a name's records differ from what the update expected.
func (r *rejection) isUnmetPrerequisite() bool {
	return slices.Contains([]int{dns.RcodeNXRrset, dns.RcodeYXRrset, dns.RcodeYXDomain, dns.RcodeNameError}, r.code)
}

// concernsNames reports whether the rejection may have been caused by individual names in the message.
func (r *rejection) concernsNames() bool {
	return r.isUnmetPrerequisite() || slices.Contains([]int{dns.RcodeRefused, dns.RcodeNotZone, dns.RcodeFormatError, codeTooLarge}, r.code)
}

// codeTooLarge is a pseudo response code for a message that is too large to send.
const codeTooLarge = -1

func (s *nameServer) newRejection(code int, format string, args ...any) error {
	return &rejection{code, fmt.Sprintf("the name server for zone %s ", s.zone.Name) + fmt.Sprintf(format, args...)}
}

// explainSignature returns an error that explains why the name server rejected a message's signature, or nil if
// it did not.
func (s *nameServer) explainSignature(answer *dns.Msg, key tsigKey) error {
	t := answer.IsTsig()
	if t == nil || t.Error == 0 {
		return nil
	}
	switch t.Error {
	case dns.RcodeBadTime:
		return s.newRejection(answer.Rcode,
			"rejected the TSIG key %s (BADTIME): its clock differs from this node's by more than %d seconds",
			key, tsigFudge)
	case dns.RcodeBadKey:
		return s.newRejection(answer.Rcode,
			"does not recognize the TSIG key %s with algorithm %s (BADKEY): configure it with the key in the zone's keyFile",
			key, strings.TrimSuffix(key.algorithm, "."))
	}
	return s.newRejection(answer.Rcode, "rejected the TSIG key %s (%s): its secret differs from the secret in the zone's keyFile",
		key, dns.RcodeToString[int(t.Error)])
}

// explainCode returns an error that explains the response code in answer and how to fix it, or nil on success.
func (s *nameServer) explainCode(answer *dns.Msg, key tsigKey) error {
	switch answer.Rcode {
	case dns.RcodeSuccess:
		return nil
	case dns.RcodeNotAuth:
		return s.newRejection(answer.Rcode, "is not the zone's primary server, or does not accept the TSIG key (NOTAUTH)")
	case dns.RcodeRefused:
		return s.newRejection(answer.Rcode, "refused the message (REFUSED): allow the TSIG key %s to update the zone", key)
	case dns.RcodeServerFailure:
		return fmt.Errorf("the name server for zone %s failed (SERVFAIL): check its log", s.zone.Name)
	}
	return s.newRejection(answer.Rcode, "responded with %s", dns.RcodeToString[answer.Rcode])
}
