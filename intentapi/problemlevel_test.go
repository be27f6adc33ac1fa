package intentapi_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
)

// platformDocuments returns the records of a data center and two shops. An address may be "".
func platformDocuments(dc, shop2 string) string {
	var documents []string
	for name, address := range map[string]string{"dc": dc, "shop-1": "198.51.100.1", "shop-2": shop2} {
		tier, _, _ := strings.Cut(name, "-")
		documents = append(documents, yamlDocument("Cluster", "name: acme/"+name+", labels: {tier: "+tier+"}",
			"gateways: [{name: eastwestgateway, role: eastwest, addresses: ["+address+"]}]"))
	}
	return strings.Join(documents, "\n---\n")
}

// teamDocuments returns a project's group, and a service in the clusters of one tier that a client in the other tier calls.
func teamDocuments(project, serverTier, clientTier, spec string) string {
	return yamlDocument("Group", "name: prod, project: "+project, "apps: {server: {labels: {app: server}}, client: {labels: {app: client}}}, "+
		"placements: [{apps: [server], selector: {tier: "+serverTier+"}}, {apps: [client], selector: {tier: "+clientTier+"}}]") + "\n---\n" +
		yamlDocument("Service", "name: server, group: prod, project: "+project, "port: 80, targetPort: 80, protocol: HTTP, clients: [client], "+spec)
}

// TestProblemLevels checks whom a problem reaches. It fails the apply set of the team whose calls can't work, and never a
// cluster or the platform's set. It puts the cluster among those that need attention only if it fails an intent.
func TestProblemLevels(t *testing.T) {
	type outcome struct {
		FailedSets []string
		Problems   []string // by cluster, as the diagnosis lists them
		Attention  map[string]string
		Alerts     []string
	}
	const dcAddress, shopAddress = "203.0.113.1", "198.51.100.2"
	inSync := "InSync "
	for name, test := range map[string]struct {
		platform, sales string
		want            outcome
	}{
		"no problem": {want: outcome{Attention: map[string]string{}}},
		"one of two shops has no address": {
			platform: platformDocuments(dcAddress, ""),
			want:     outcome{Problems: []string{"dc warns with GatewayAddressMissing"}, Attention: map[string]string{}},
		},
		"the only serving cluster has no address": {
			platform: platformDocuments("", shopAddress),
			want: outcome{
				FailedSets: []string{"sales"},
				Problems:   []string{"shop-1 fails with ServiceUnreachable", "shop-2 fails with ServiceUnreachable"},
				Attention:  map[string]string{"acme/shop-1": inSync, "acme/shop-2": inSync},
				Alerts:     []string{`meshwright_health_problems{problem="ServiceUnreachable",project="sales"} 2`},
			},
		},
		"a service precedes its cluster": {
			sales: teamDocuments("sales", "depot", "dc", ""),
			want: outcome{
				FailedSets: []string{"sales"},
				Problems:   []string{"dc fails with AppNotPlaced"},
				Attention:  map[string]string{"acme/dc": inSync},
				Alerts:     []string{`meshwright_health_problems{problem="AppNotPlaced",project="sales"} 1`},
			},
		},
		"an exposed service precedes the ingress gateway": {
			sales: teamDocuments("sales", "dc", "shop", "expose: {hosts: [sales.example.com]}"),
			want: outcome{
				FailedSets: []string{"sales"},
				Problems:   []string{"dc fails with IngressGatewayMissing"},
				Attention:  map[string]string{"acme/dc": inSync},
				Alerts:     []string{`meshwright_health_problems{problem="IngressGatewayMissing",project="sales"} 1`},
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := start(t)
			sets := [][2]string{
				{"platform", cmp.Or(test.platform, platformDocuments(dcAddress, shopAddress))},
				{"print", teamDocuments("print", "shop", "dc", "")},
				{"sales", cmp.Or(test.sales, teamDocuments("sales", "dc", "shop", ""))},
			}
			for _, set := range sets {
				s.must(200, "POST", "/v2/apply?set="+set[0], set[1], yamlHeader)
			}
			clusters := []string{"dc", "shop-1", "shop-2"}
			s.connectAndConfirm(clusters...)

			got := outcome{Attention: s.attention()}
			for _, set := range sets {
				switch state := s.applySet(set[0]).State; state {
				case response.SetReady:
				case response.SetFailed:
					got.FailedSets = append(got.FailedSets, set[0])
				default:
					t.Errorf("set %s is %s", set[0], state)
				}
			}
			for _, cluster := range clusters {
				var d response.Diagnosis
				parseInto(t, s.must(200, "GET", "/v2/clusters/acme~"+cluster+"/diagnosis", "").body, &d)
				diff(t, "the sync of "+cluster, response.Condition{State: response.StateInSync}, d.Sync)
				list := func(level string, name warning.Name) {
					got.Problems = append(got.Problems, fmt.Sprintf("%s %s with %s", cluster, level, name))
				}
				for _, p := range d.Problems {
					list("fails", p.Name)
				}
				for _, w := range d.Warnings {
					list("warns", w.Name)
				}
			}
			for line := range strings.Lines(s.must(200, "GET", "/metrics", "").body) {
				if strings.HasPrefix(line, "meshwright_health_problems") {
					got.Alerts = append(got.Alerts, strings.TrimSpace(line))
				}
			}
			diff(t, "the outcome", test.want, got)
		})
	}
}
