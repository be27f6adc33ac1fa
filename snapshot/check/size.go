package check

import (
	"fmt"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/resource"
)

const (
	// maxObject is the largest object in bytes. Kubernetes takes no larger one, and
	// every proxy gets it whole. A small intent can make a large object.
	maxObject = 1 << 20

	// maxMatches is the largest number of matches in a VirtualService. Istio's
	// validation compares each with all others.
	maxMatches = 1000

	// maxExcludedPaths is the longest regular expression, in bytes, with which a route excludes the path prefixes of
	// other services. Envoy needs an instruction for each byte, and rejects all routes if there are more than 32768.
	maxExcludedPaths = 16384

	// maxServerName is the longest server name for mutual TLS in bytes. Envoy refuses
	// a cluster with a longer one.
	maxServerName = 255
)

// ValidateSize refuses an object that is too large for Kubernetes, or too slow to validate.
func ValidateSize(r *resource.Config) error {
	if size := proto.Size(r.Spec); size > maxObject {
		return fmt.Errorf("would generate an object of %d bytes, the limit is %d: split it into several services", size, maxObject)
	}
	if spec, ok := r.Spec.(*networking.VirtualService); ok {
		matches := 0
		for _, route := range spec.Http {
			matches += len(route.Match)
			for _, m := range route.Match {
				if size := len(m.GetWithoutHeaders()[":path"].GetRegex()); size > maxExcludedPaths {
					return fmt.Errorf("would exclude %d bytes of other services' path prefixes, the limit is %d: use shorter prefixes, or several hosts", size, maxExcludedPaths)
				}
			}
		}
		if matches > maxMatches {
			return fmt.Errorf("would generate a VirtualService with %d matches, the limit is %d: each match of a route counts once for every HTTP port", matches, maxMatches)
		}
	}
	return nil
}

// validateServerName refuses a DestinationRule whose server names are too long for Envoy.
func validateServerName(r *resource.Config) error {
	if spec, ok := r.Spec.(*networking.DestinationRule); ok {
		if n := longestServerName(spec); n > maxServerName {
			return fmt.Errorf("would have proxies ask for a server name of %d bytes, %d at most can be: choose a host name that is shorter by %d", n, maxServerName, n-maxServerName)
		}
	}
	return nil
}

// longestServerName returns the length of the longest server name that Istio forms of a
// rule's host and subsets, for a port of five digits.
func longestServerName(rule *networking.DestinationRule) int {
	if tls := rule.GetTrafficPolicy().GetTls(); tls.GetMode() != networking.ClientTLSSettings_ISTIO_MUTUAL || tls.GetSni() != "" {
		return 0
	}
	subset := 0
	for _, s := range rule.Subsets {
		subset = max(subset, len(s.Name))
	}
	return len("outbound_.65535_._.") + subset + len(rule.Host)
}
