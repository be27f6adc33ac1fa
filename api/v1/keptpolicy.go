package v1

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// A KeptPolicy accepts an AuthorizationPolicy that Meshwright does not manage, such as a policy in the app's chart.
type KeptPolicy struct {
	// The policy's name.
	Name string `json:"name"`
	// The policy's namespace, if it is Istio's root namespace. Defaults to the namespace of the pods.
	Namespace string `json:"namespace,omitempty" jsonschema:"minLength=1"`
	// The policy's action.
	Action Action `json:"action" jsonschema:"enum=ALLOW,enum=DENY,enum=CUSTOM"`
	// The digest of the policy's rules and provider, as `meshwright init` and `meshwright doctor` print it. If it is omitted,
	// any version is accepted, even one that admits every caller or refuses none. To accept two versions while a chart is
	// upgraded, list the policy twice.
	Digest string `json:"digest,omitempty" jsonschema:"pattern=^[0-9a-f]{16}$"`
}

// Custom is the action of a policy that leaves the decision to an external authorizer. Only a [KeptPolicy] can have it.
const Custom Action = "CUSTOM"

// For returns the entry with which pods in namespace should accept p, whose Namespace must be set. A policy in the root
// namespace is accepted in any version, because its owner can't edit every team's documents.
func (p KeptPolicy) For(namespace string) KeptPolicy {
	if p.Namespace == namespace {
		p.Namespace = ""
	} else {
		p.Digest = ""
	}
	return p
}

// Names reports whether the entry p, in the list for pods in namespace, is about any version of policy, whose Namespace must be set.
func (p KeptPolicy) Names(policy KeptPolicy, namespace string) bool {
	hasAction := strings.EqualFold(string(p.Action), string(policy.Action)) // p may not be normalized
	return p.Name == policy.Name && hasAction && cmp.Or(p.Namespace, namespace) == policy.Namespace
}

// Accepts is like [KeptPolicy.Names], but also compares the versions.
func (p KeptPolicy) Accepts(policy KeptPolicy, namespace string) bool {
	return p.Names(policy, namespace) && (p.Digest == "" || p.Digest == policy.Digest)
}

// Allows reports whether the policy's action is ALLOW.
func (p KeptPolicy) Allows() bool { return p.Action == Allow }

// String returns the entry as one line of YAML.
func (p KeptPolicy) String() string {
	text := "{name: " + p.Name
	if p.Namespace != "" {
		text += ", namespace: " + p.Namespace
	}
	text += ", action: " + string(p.Action)
	if p.Digest != "" {
		text += fmt.Sprintf(", digest: %q", p.Digest) // YAML reads some digests as numbers
	}
	return text + "}"
}

func normalizeKeptPolicies(list []KeptPolicy) {
	for i := range list {
		list[i].Action = Action(strings.ToUpper(string(list[i].Action)))
	}
}

var policyDigest = regexp.MustCompile(`^[0-9a-f]{16}$`)

func validateKeptPolicies(v *field.Violations, list []KeptPolicy) {
	for i, p := range list {
		at := v.At(i)
		at.In("name").Check(field.CheckDNSName(p.Name))
		if p.Namespace != "" {
			at.In("namespace").Check(field.CheckDNSLabel(p.Namespace))
		}
		at.In("action").OneOf(string(p.Action), string(Allow), string(Deny), string(Custom))
		if p.Digest != "" && !policyDigest.MatchString(p.Digest) {
			at.In("digest").Add("%q is not 16 hexadecimal digits: copy the entry that `meshwright init` or `meshwright doctor` prints",
				field.Clip(p.Digest))
		}
		if first := slices.Index(list, p); first < i {
			at.Add("is already at index %d", first)
		}
	}
}
