package lint

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestVoidDeniedPorts denies ports that a service doesn't list. That is void, unless something else lets the client call them.
func TestVoidDeniedPorts(t *testing.T) {
	const (
		known = "port: 80, targetPort: 8080, protocol: HTTP, "
		deny  = "clients: [{name: web, deny: [{ports: [9090]}]}]"
		void  = "web/deny-1: port 9090 is not a port of the service, so this rule denies nothing there: " +
			"write the number of one of its ports (pod port 8080), or remove 9090"
	)
	for spec, want := range map[string]string{
		known + deny: void,
		known + "clients: [{name: web, deny: [{ports: [80, 9090], methods: [DELETE]}]}]": void,
		known + "authorization: open, " + deny:                                           "accepted: " + void,

		known + "clients: [{name: web, deny: [{ports: [80, 8080]}]}]":                                       "",
		known + "clients: [{name: web, allow: [{ports: [9090]}], deny: [{ports: [9090], methods: [PUT]}]}]": "",
		known + "clients: [{name: api, deny: [{ports: [9090]}]}]":                                           "",
		known + "callsBetweenReplicas: allow, " + deny:                                                      "",
		known + "openPorts: [9090], " + deny:                                                                "",
		known + "keptPolicies: [{name: chart, action: ALLOW}], " + deny:                                     "",
		known + "mesh: none, " + deny:                                                                       "", // RulePortIgnored reports it
		"port: 80, targetPort: any, " + deny:                                                                "",
	} {
		if diff := cmp.Diff(want, strings.Join(faultsOf(t, voidDeniedPorts, spec), "\n")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", spec, diff)
		}
	}
}
