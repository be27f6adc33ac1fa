package resource_test

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/snapshot/resource"
)

func TestPolicyRules(t *testing.T) {
	const (
		onPath   = `{"rules":[{"to":[{"operation":{"paths":["/admin"]}}]}]}`
		onHeader = `{"rules":[{"when":[{"key":"request.headers[key]","notValues":["(hidden %.8s-1)"]}]}]}`
		onMethod = `{"rules":[{"when":[{"key":"request.headers[:method]","values":["GET"]}]}]}`
	)
	// Users keep these digests in their documents, so they must never change.
	for _, c := range []struct{ spec, digest, rules string }{
		{onPath, "0f6f9f18ec09360e", onPath},
		{`{"action": "DENY", "selector": {}, "rules": [{"when": null, "to": [{"operation": {"ports": [], "paths": ["/admin"]}}], "from": []}]}`, "0f6f9f18ec09360e", onPath},
		{"", "44136fa355b3678a", "{}"},
		{`{"rules": []}`, "44136fa355b3678a", "{}"},
		{`{"rules": [{}]}`, "28b437499a16b778", `{"rules":[{}]}`},
		{`{"rules": [{}], "provider": {"name": "opa"}}`, "9da8f28752c39f8d", `{"rules":[{}]}`},
		{`{"rules": [{"unless": true}]}`, "76f8e6bdfa0a7f7d", `{"rules":[{"unless":true}]}`},
		{`{"rules": [{"when": [{"key": "request.headers[key]", "notValues": ["sesame"]}]}]}`, "9cc2970828e2af8e", fmt.Sprintf(onHeader, "9cc2970828e2af8e")},
		{`{"rules": [{"when": [{"key": "request.headers[key]", "notValues": ["*"]}]}]}`, "471d0d312ffcf958", fmt.Sprintf(onHeader, "471d0d312ffcf958")},
		{onMethod, "864001db4485082b", onMethod},
	} {
		if digest, rules := resource.PolicyRules([]byte(c.spec)); digest != c.digest || string(rules) != c.rules {
			t.Errorf("%s: got %s %s, want %s %s", c.spec, digest, rules, c.digest, c.rules)
		}
	}
}
