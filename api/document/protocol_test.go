package document_test

import (
	"strings"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
)

func TestServiceProtocols(t *testing.T) {
	const paths = "clients: [{name: c, allow: [GET /]}]"
	for _, test := range []struct{ spec, want string }{
		{"clients: [c]", "TCP"},
		{"clients: [{name: c, allow: []}, {name: d, allow: ['* *']}]", "TCP"},
		{"routes: [{name: r, split: [{weight: 100, cluster: a}]}]", "TCP"},
		{"trafficPolicy: {loadBalancing: {consistentHash: {useSourceIp: true}}}", "TCP"},
		{"protocol: HTTP, ports: [{port: 81}]", "HTTP TCP"},
		{"protocol: TCP, " + paths, "TCP"},
		{paths, "HTTP"},
		{"clients: [{name: c, accessPoints: [{name: a, action: DENY, access: ['*'], url: [/admin]}]}]", "HTTP"},
		{"routes: [{name: r, timeout: 1s}]", "HTTP"},
		{"jwt: [{issuer: i, jwksUri: 'https://i.example/keys'}]", "HTTP"},
		{"perClusterNames: true", "HTTP"},
		{"externalSupport: true, external: {pathPrefix: /api}", "HTTP"},
		{"trafficPolicy: {loadBalancing: {consistentHash: {httpHeader: user}}}", "HTTP"},
		{"trafficPolicy: {circuitBreaking: {http2MaxRequests: 5}}", "HTTP"},
		{"externalSupport: true", "invalid: /spec/protocol is required with externalSupport because gateways expose each protocol differently: specify a protocol such as HTTP, TLS or TCP"},
		{"protocol: HTTP, ports: [{port: 81}], " + paths, "invalid: /spec/ports/0/protocol is required because the service has several ports and rules that require HTTP: specify a protocol such as HTTP, GRPC or TCP"},
	} {
		var got []string
		ops, err := parse("{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: s}, spec: {port: 80, " + test.spec + "}}")
		if err != nil {
			got = append(got, err.Error())
		} else {
			for _, port := range ops[0].Object.ServiceSpec().AllPorts() {
				got = append(got, string(port.Protocol))
			}
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: got %s, want %s", test.spec, got, test.want)
		}
	}
}

func TestExternalServiceProtocols(t *testing.T) {
	for spec, want := range map[string]v1.Protocol{
		"port: 3128": "TCP",
		"port: 80":   "TCP",
		"port: 443":  "HTTPS",
		"port: 80, externalServiceName: '*.example.com', resolution: NONE": "HTTP",
	} {
		ops, err := parse("{apiVersion: meshwright.io/v1, kind: ExternalService, metadata: {name: example.com}, spec: {app: a, " + spec + "}}")
		if err != nil {
			t.Fatal(err)
		}
		if got := ops[0].Object.ExternalServiceSpec().Protocol; got != want {
			t.Errorf("%s: got %s, want %s", spec, got, want)
		}
	}
}
