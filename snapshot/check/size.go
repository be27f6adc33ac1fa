package check

import (
	"fmt"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/snapshot/resource"
)

const (
	// maxObject is the maximum size of an object, in bytes. Kubernetes rejects larger objects, and every proxy
	// receives the whole object. Even a small intent can generate a large object.
	maxObject = 1 << 20

	// MaxPolicyRules is the maximum number of rules in an AuthorizationPolicy, according to Istio's
	// CustomResourceDefinition. istiod itself has no such limit.
	MaxPolicyRules = 512

	// maxMatches is the maximum number of matches in a VirtualService. Istio's validation compares each match
	// with every other match.
	maxMatches = 1000

	// maxExcludedPaths is the maximum length, in bytes, of the regular expression that a route uses to exclude
	// other services' path prefixes. Envoy compiles each byte to one instruction, and rejects all routes if an
	// expression has more than 32768 instructions.
	maxExcludedPaths = 16384

	// maxServerName is the maximum length, in bytes, of a server name (SNI) for mutual TLS. Envoy rejects a
	// cluster with a longer name.
	maxServerName = 255
)

// ValidateSize returns an error if an object is too large for Kubernetes or would be too slow to validate.
func ValidateSize(r *resource.Config) error {
	if spec, ok := r.Spec.(*security.AuthorizationPolicy); ok {
		return validatePolicySize(spec)
	}
	if size := proto.Size(r.Spec); size > maxObject {
		return fmt.Errorf("would generate an object of %d bytes, but the limit is %d; split it into several services", size, maxObject)
	}
	if spec, ok := r.Spec.(*networking.VirtualService); ok {
		matches := 0
		for _, route := range spec.Http {
			matches += len(route.Match)
			for _, m := range route.Match {
				if size := len(m.GetWithoutHeaders()[":path"].GetRegex()); size > maxExcludedPaths {
					return fmt.Errorf("would generate a route that excludes %d bytes of other services' path prefixes, but the limit is %d; use shorter prefixes or several hosts",
						size, maxExcludedPaths)
				}
			}
		}
		if matches > maxMatches {
			return fmt.Errorf("would generate a VirtualService with %d matches, but the limit is %d; each match in a route counts once per HTTP port",
				matches, maxMatches)
		}
	}
	return nil
}

// validatePolicySize returns an error if a policy has too many rules, or too many bytes as JSON, which is how the API
// server stores it.
func validatePolicySize(spec *security.AuthorizationPolicy) error {
	if len(spec.Rules) > MaxPolicyRules {
		return fmt.Errorf("would generate a policy with %d rules, and the limit is %d; give clients the same allow list and the same until, so that they share a rule, or split the service",
			len(spec.Rules), MaxPolicyRules)
	}
	const maxGrowth = 8 // from protobuf to JSON, which is much slower to encode
	if proto.Size(spec)*maxGrowth <= maxObject {
		return nil
	}
	text, _ := spec.MarshalJSON() // NewResource reports a spec that can't be encoded
	if len(text) <= maxObject {
		return nil
	}
	return fmt.Errorf("would generate a policy with %d bytes, and the limit is %d; use a trust domain pattern for the clients' clusters, list fewer paths, or split the service",
		len(text), maxObject)
}

// validateServerName returns an error if a DestinationRule results in server names that are too long for Envoy.
func validateServerName(r *resource.Config) error {
	if spec, ok := r.Spec.(*networking.DestinationRule); ok {
		if n := longestServerName(spec); n > maxServerName {
			return fmt.Errorf("would generate a TLS server name (SNI) of %d bytes, but the limit is %d; shorten the host name by at least %d characters",
				n, maxServerName, n-maxServerName)
		}
	}
	return nil
}

// longestServerName returns the length of the longest server name that Istio builds from the rule's host and
// subsets, assuming a five-digit port.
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
