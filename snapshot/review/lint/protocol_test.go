package lint

import (
	"slices"
	"strings"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestProtocolChangeWarnings(t *testing.T) {
	m := fleettest.Clusters(t, 1)
	m.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0))...)
	m.MustApply(t, fleettest.ServiceOps(t, 0, 0)[:2]...) // without the client rule
	for _, step := range []struct {
		protocol v1.Protocol
		want     []string
	}{
		{"TCP", []string{"service in0: port 8080 changes from HTTP to TCP: if that is not intended, set protocol: HTTP"}},
		{"HTTP", []string{"service in0: port 8080 changes from TCP to HTTP: if that is not intended, set protocol: TCP"}},
		{"GRPC", nil},
	} {
		spec := fleettest.ServiceSpec(0)
		spec.Ports[0].Protocol = step.protocol
		spec.Ports = slices.Insert(spec.Ports, 0, v1.ServicePort{Port: 81, Protocol: "TCP"}) // the order doesn't matter
		got, err := validateWrite(t, m, nil, fleettest.PutOp(t, fleettest.ServicePath(0, 0), spec))
		if err != nil || !slices.Equal(got, step.want) {
			t.Errorf("%s: got %q, %v, want %q", step.protocol, got, err, step.want)
		}
	}
}

func TestSkippedClientWarnings(t *testing.T) {
	const limited = "clients: [{name: scraper, allow: [GET /metrics]}]"
	skipped := []string{"service catalog: the group's client scraper can't call this service, because its allow list requires HTTP, " +
		"and the protocol defaults to TCP: set protocol to HTTP, or to TCP if this is intended"}
	for _, test := range []struct {
		group, service string
		want           []string
	}{
		{limited, "clients: [till]", skipped},
		{limited, "clients: [till], ports: [{port: 80, targetPort: 80, protocol: TCP}, {port: 81, targetPort: 81}]", skipped},
		{limited, "clients: [till], protocol: TCP", nil},
		{limited, "clients: [till], protocol: HTTP", nil},
		{limited, "clients: [scraper]", nil},
		{limited, "authorization: open", nil},
		{"clients: [scraper]", "clients: [till]", nil},
		{"clients: [{name: catalog, allow: [GET /]}]", "clients: [till]", nil},
	} {
		documents := func(group string) string {
			text := shopDocuments(group, test.service)
			if strings.Contains(test.service, "ports") {
				return strings.Replace(text, "port: 80, targetPort: 80, ", "", 1)
			}
			return text
		}
		if got := warningsOfEdit(t, documents(""), documents(test.group)); !slices.Equal(got, test.want) {
			t.Errorf("%s with %s: got %q, want %q", test.service, test.group, got, test.want)
		}
	}
}
