package intentapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// TestGatewayAddresses gives each cluster one combination of recorded and reported addresses.
func TestGatewayAddresses(t *testing.T) {
	t.Parallel()
	s := start(t)
	add := func(name, recorded string, service *intent.ServiceFacts) {
		spec := v1.ClusterSpec{Gateways: []v1.Gateway{{Name: "gw", Role: v1.EastWest, Addresses: strings.Fields(recorded)}, {Name: "out", Role: v1.Egress}}}
		s.must(201, "PUT", acmePrefix+name, encode(t, map[string]any{"spec": spec}))
		decoy := &intent.ServiceFacts{Addresses: []string{"203.0.113.99"}}
		s.reportFacts(name, encode(t, intent.ClusterFacts{Kubernetes: &intent.KubernetesFacts{Workloads: []intent.WorkloadFacts{
			{Workload: intent.Workload{Namespace: "shop", Service: "gw", IsGateway: true}, Service: decoy},
			{Workload: intent.Workload{Namespace: "istio-system", Service: "out", IsGateway: true}, Service: decoy},
			{Workload: intent.Workload{Namespace: "istio-system", Service: "gw", IsGateway: true}, Service: service},
		}}}))
	}
	reporting := func(addresses string) *intent.ServiceFacts {
		return &intent.ServiceFacts{Addresses: strings.Fields(addresses)}
	}

	const unreachable = " is not reachable from other clusters"
	var want []string
	for i, c := range []struct {
		recorded string
		service  *intent.ServiceFacts
		want     string
	}{
		0: {"192.0.2.1", reporting("192.0.2.1 10.0.0.1"), "Matches 10.0.0.1,192.0.2.1"},
		{"192.0.2.2", &intent.ServiceFacts{NodeAddresses: []string{"192.0.2.2"}}, "Matches"},
		{"", reporting("2001:DB8::1 192.0.2.3 192.0.2.3"), "New 192.0.2.3,2001:db8::1"},
		{"", reporting("lb.cloud.example"), "New lb.cloud.example"},
		{"192.0.2.4", reporting("10.0.0.4"), "Differs 10.0.0.4"},
		{"old.cloud.example", reporting("new.cloud.example"), "Differs new.cloud.example"},
		{"shop.example", reporting("192.0.2.6"), "HostName 192.0.2.6"},
		{"", nil, "Unassigned"},
		{"192.0.2.8", reporting(""), "Unassigned"},

		9:  {"", reporting("192.0.2.1"), "Conflict 192.0.2.1 acme/c0"},
		10: {"192.0.2.10", reporting("::ffff:192.0.2.8"), "Conflict 192.0.2.8 acme/c8"},
		11: {"", reporting("192.168.1.240"), "Conflict 192.168.1.240 acme/c12"},
		12: {"", reporting("192.168.1.240 192.0.2.12"), "Conflict 192.0.2.12,192.168.1.240 acme/c11"},

		{"", reporting("127.0.0.1"), "Invalid 127.0.0.1 127.0.0.1" + unreachable},
		{"", reporting("169.254.169.254 192.0.2.14"), "Invalid 169.254.169.254,192.0.2.14 169.254.169.254" + unreachable},
		{"192.0.2.15", reporting("0.0.0.0"), "Invalid 0.0.0.0 0.0.0.0" + unreachable},
		{"", reporting("localhost"), "Invalid localhost localhost" + unreachable},
		{"", reporting("db.bank.svc.cluster.local"), "Invalid db.bank.svc.cluster.local db.bank.svc.cluster.local" + unreachable},
		{"", reporting("a.example 192.0.2.18"), "Invalid 192.0.2.18,a.example a gateway has either IP addresses or exactly one host name"},
		{"", reporting("\x1b[2J"), `Invalid (invalid) "(invalid)" is neither an IP address nor a host name`},

		20: {"dot.cloud.example.", reporting("dot.cloud.example"), "Matches dot.cloud.example"},
		21: {"dot.shop.example.", reporting("192.0.2.21"), "HostName 192.0.2.21"},
		22: {"", reporting("dot.shop.example"), "Conflict dot.shop.example acme/c21"},
	} {
		add(fmt.Sprint("c", i), c.recorded, c.service)
		want = append(want, fmt.Sprint("acme/c", i, " gw ", c.want))
	}
	add("stolen", "", reporting("192.0.2.3"))
	s.must(200, "PUT", "/v2/clusters/acme~stolen/quarantine", "")
	s.must(201, "PUT", acmePrefix+"unseen", `{"spec":{"gateways":[{"name":"in","role":"ingress"}]}}`)
	want = append(want, "acme/unseen in NotReported")

	gateways := itemsOf[response.GatewayAddresses](t, s.must(200, "GET", "/v2/gateway-addresses", ""))
	var got []string
	for _, g := range gateways {
		got = append(got, strings.Join(strings.Fields(fmt.Sprintln(g.Cluster, g.Gateway, g.State, strings.Join(g.Reported, ","), g.ClaimedBy, g.Message)), " "))
	}
	diff(t, "the gateways", want, got)
}
