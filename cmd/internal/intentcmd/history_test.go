package intentcmd

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

func TestListDifferences(t *testing.T) {
	for _, c := range []struct {
		before, after string
		want          []string
	}{
		{"{port: 80}", "{port: 81}", []string{"spec.port 80 → 81"}},
		{"{}", "{clients: [till], routes: [{name: slow}]}", []string{"spec.clients.till added", "spec.routes.slow added"}},
		{"{clients: [web, till]}", "{clients: [web]}", []string{"spec.clients.till removed"}},
		{"{clients: [till]}", "{}", []string{"spec.clients.till removed"}},
		{"{clients: [web, till]}", "{clients: [till, web]}", []string{"spec.clients reordered"}},
		{"{clients: [till]}", "{clients: [{name: till, serviceAccount: cashier}]}", []string{"spec.clients.till.serviceAccount - → cashier"}},
		{"{routes: [{name: slow, timeout: 1s}]}", "{routes: [{name: slow, timeout: 9s}]}", []string{"spec.routes.slow.timeout 1s → 9s"}},
		{
			"{clients: [{name: till, allow: [GET /a, POST /b]}]}", "{clients: [{name: till, allow: [GET /a, PUT /b]}]}",
			[]string{`spec.clients.till.allow "POST /b" removed`, `spec.clients.till.allow "PUT /b" added`},
		},
		{"{clients: [till]}", "{clients: [{name: till, allow: [GET /a]}]}", []string{`spec.clients.till.allow - → ["GET /a"]`}},
		{"{clients: [{name: till, allow: []}]}", "{clients: [till]}", []string{"spec.clients.till.allow [] → -"}},
		{"{clients: [till]}", "{clients: [{name: till, accessPoints: [{name: keep}]}]}", []string{"spec.clients.till.accessPoints.keep added"}},
		{"{allow: {fields: [zone]}}", "{allow: {fields: [region]}}", []string{`spec.allow.fields ["zone"] → ["region"]`}},
	} {
		var specs []any
		if err := yaml.Unmarshal([]byte("["+c.before+", "+c.after+"]"), &specs); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(c.want, listDifferences("spec", specs[0], specs[1])); diff != "" {
			t.Errorf("%s to %s (-want +got):\n%s", c.before, c.after, diff)
		}
	}
}
