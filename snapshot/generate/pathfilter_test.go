package generate_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// generateCatalog returns the objects for a service that has a client in the namespace office. groupFields and
// serviceFields are added to the group's and the service's spec. below contains the specs of additional
// intents, keyed by their paths relative to the service.
func generateCatalog(t *testing.T, groupFields, serviceFields string, below map[string]string) []resource.Config {
	t.Helper()
	const (
		cluster = "/v2/cluster-providers/edge/clusters/a"
		group   = "/v2/projects/p/groups/g"
		service = group + "/services/catalog"
	)
	specs := map[string]string{
		cluster:                `"gateways":[{"name":"in","role":"ingress","namespace":"edge","addresses":["192.0.2.1"]}]`,
		group:                  groupFields + `"namespace":"shop","placements":[{"app":"web","clusters":[{"clusterProvider":"edge","cluster":"a"}]}]`,
		service:                serviceFields + `"app":"web","labels":{"app":"catalog"},"serviceName":"catalog","ports":[{"port":80,"protocol":"HTTP","targetPort":8080},{"port":90,"targetPort":9090,"protocol":"HTTP"}]`,
		service + "/clients/c": `"app":"web","labels":{"app":"cart"},"serviceAccount":"cart","namespaces":["office"],"cidrs":[]`,
	}
	for path, spec := range below {
		specs[service+path] = spec
	}
	st := state.New()
	for i, path := range slices.Sorted(maps.Keys(specs)) {
		st = fleettest.PutJSON(t, st, i, path, []byte(`{"spec":{`+specs[path]+`}}`))
	}
	configs, _ := generate.Configs(plan.Build(st, st.Get(service), st.Get(cluster)))
	return configs
}

func TestPathFilterPorts(t *testing.T) {
	const (
		items   = `"action":"ALLOW","url":["/items/*"]`
		anyPath = `"action":"ALLOW","url":["*"]`
		prefix  = `"expose":{"pathPrefix":"/api"},`
	)
	for name, c := range map[string]struct {
		group, service, clientRule string
		want                       []int
	}{
		"allowed paths":      {"", "", items, []int{8080, 9090}},
		"denied paths":       {"", "", `"action":"DENY","url":["/admin"]`, []int{8080, 9090}},
		"one port":           {"", "", items + `,"ports":[80]`, []int{8080}},
		"a condition":        {"", "", anyPath + `,"when":[{"key":"request.headers[:path]","values":["/a*"]}]`, []int{8080, 9090}},
		"only methods":       {"", "", anyPath, nil},
		"audit":              {"", `"authorization":"audit",`, items, nil},
		"open":               {"", `"authorization":"open",`, items, nil},
		"ambient":            {`"dataPlane":"ambient",`, "", items, nil},
		"mixed":              {`"dataPlane":"mixed",`, "", items, []int{8080, 9090}},
		"prefix":             {"", prefix, anyPath, nil},
		"Gateway API prefix": {`"gatewayApi":true,`, prefix, anyPath, []int{8080}},
	} {
		var got []int
		for _, config := range generateCatalog(t, c.group, c.service, map[string]string{"/clients/c/rules/a": `"access":["GET"],` + c.clientRule}) {
			for _, port := range []int{8080, 9090} {
				if generate.FiltersPaths(&config, port) {
					got = append(got, port)
				}
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: filtered ports (-want +got):\n%s", name, diff)
		}
	}
}
