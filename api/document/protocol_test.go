package document_test

import (
	"strings"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
)

func TestServiceProtocols(t *testing.T) {
	const (
		paths       = "clients: [{name: c, allow: [GET /]}]"
		required    = "invalid: /spec/protocol is required because "
		remedy      = `: add the line "protocol: HTTP", or specify another protocol such as GRPC or TCP`
		forRules    = required + "client c has HTTP rules" + remedy
		forSettings = required + "the service has HTTP settings" + remedy
	)
	for _, test := range []struct{ spec, want string }{
		{"clients: [c]", "TCP"},
		{"clients: [{name: c, allow: []}, {name: d, allow: ['* *']}]", "TCP"},
		{"routes: [{name: r, split: [{weight: 100, cluster: a}]}]", "TCP"},
		{"trafficPolicy: {loadBalancing: {consistentHash: {useSourceIp: true}}}", "TCP"},
		{"ports: [{port: 80, protocol: HTTP}, {port: 81}]", "HTTP TCP"},
		{"protocol: TCP, " + paths, "TCP"},
		{"clients: [{name: c, allow: [{ports: [80]}], deny: [{when: [{key: source.ip, values: [192.0.2.1]}]}]}]", "TCP"},
		{paths, forRules},
		{"clients: [{name: c, deny: ['* /admin']}]", forRules},
		{"clients: [{name: c, allow: [{users: [{issuer: i}]}]}]", forRules},
		{"routes: [{name: r, timeout: 1s}]", required + "route r has HTTP settings" + remedy},
		{"jwt: [{issuer: i, jwksUri: 'https://i.example/keys'}]", forSettings},
		{"perClusterNames: true", forSettings},
		{"expose: {pathPrefix: /api}", forSettings},
		{"trafficPolicy: {loadBalancing: {consistentHash: {httpHeader: user}}}", forSettings},
		{"trafficPolicy: {circuitBreaking: {http2MaxRequests: 5}}", forSettings},
		{"expose: {}", "invalid: /spec/protocol is required with expose because gateways expose each protocol differently: specify a protocol such as HTTP, TLS or TCP"},
		{"ports: [{port: 80, protocol: HTTP}, {port: 81}], " + paths, `invalid: /spec/ports/1/protocol is required for each port because client c has HTTP rules: add the line "protocol: HTTP" if this port serves HTTP, and otherwise "protocol: TCP"`},
	} {
		var got []string
		if !strings.HasPrefix(test.spec, "ports") {
			test.spec = "port: 80, " + test.spec
		}
		ops, err := parse("{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: s}, spec: {" + test.spec + "}}")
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
		"port: 80":   "HTTP",
		"port: 443":  "HTTPS",
		"port: 80, host: '*.example.com', resolution: NONE": "HTTP",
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
