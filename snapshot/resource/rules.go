package resource

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// PolicyRules takes the spec of an AuthorizationPolicy as JSON. It returns the digest of its rules and provider, as 16 hexadecimal
// digits, and a spec that has only the rules. Both are the same for a manifest and for istiod's copy of it. The returned spec hides the
// values of headers, which may be API keys.
//
// The spec is not decoded into Istio's type, so that the digest also covers the fields of later releases. Users keep digests in
// their documents, so the algorithm must never change.
func PolicyRules(spec []byte) (digest string, rules []byte) {
	var parts struct {
		Rules    []any `json:"rules,omitempty"`
		Provider any   `json:"provider,omitempty"`
	}
	_ = json.Unmarshal(spec, &parts) // a policy may have no spec
	eachObject(parts.Rules, func(o map[string]any) {
		maps.DeleteFunc(o, func(_ string, value any) bool { // istiod omits these fields
			list, isList := value.([]any)
			return value == nil || (isList && len(list) == 0)
		})
	})
	text, _ := json.Marshal(parts) //nolint:errchkjson // It was JSON.
	sum := sha256.Sum256(text)

	digest = hex.EncodeToString(sum[:8])

	// The placeholders must differ, or a DENY rule would seem to match the same requests as any ALLOW rule for its header.
	hidden := 0
	for _, rule := range parts.Rules {
		fields, _ := rule.(map[string]any)
		eachObject(fields["when"], func(condition map[string]any) {
			key, _ := condition["key"].(string)
			isSecret := strings.HasPrefix(key, "request.headers") && key != "request.headers[:method]"
			for _, name := range slices.Sorted(maps.Keys(condition)) {
				if isSecret && name != "key" {
					hidden++
					condition[name] = []string{fmt.Sprintf("(hidden %.8s-%d)", digest, hidden)}
				}
			}
		})
	}
	parts.Provider = nil
	rules, _ = json.Marshal(parts) //nolint:errchkjson // It was JSON.
	return digest, rules
}

// eachObject calls visit for each object in a decoded JSON value, the outer objects first.
func eachObject(value any, visit func(map[string]any)) {
	switch v := value.(type) {
	case []any:
		for _, element := range v {
			eachObject(element, visit)
		}
	case map[string]any:
		visit(v)
		for _, element := range v {
			eachObject(element, visit)
		}
	}
}
