package lint

import (
	"strings"
	"testing"
)

func TestExternalServiceWarnings(t *testing.T) {
	const (
		cut      = "mq.example.com receives a virtual address, so all pods of namespace default can reach only its declared ports: if they call other ports, add an ExternalService for each"
		plainCut = cut + ", or set the protocol if it is HTTP or TLS"
	)
	for _, test := range []struct{ cluster, before, after, want string }{
		{after: "port: 5672", want: plainCut},
		{after: "port: 80, protocol: TCP", want: plainCut},
		{after: "port: 443, endpoints: [other.example.com]", want: cut},
		{after: "port: 80, tls: {}", cluster: "delivery: bundle", want: cut},
		{before: "port: 80", after: "port: 81", want: plainCut},
		{after: "port: 80, labels: {app: till}, tls: {mode: MUTUAL, credentialName: mq}", want: "calls fail with 503 unless the service account of app till " +
			"may list the Secrets of namespace default, because its sidecars need the client certificate: grant that with a Role, or set egressGateway"},

		{before: "port: 5672", after: "port: 5673"},
		{after: "port: 80"},
		{after: "port: 80", cluster: "delivery: bundle"},
		{after: "port: 80, tls: {}"},
		{after: "port: 80, resolution: STATIC, endpoints: [192.0.2.9]"},
		{after: "port: 5671, protocol: TLS"},
	} {
		documents := func(external string) string {
			text := `
- {apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: a}, spec: {` + test.cluster + `}}
- {apiVersion: meshwright.io/v1, kind: Group, metadata: {name: default}, spec: {namespace: default, placements: [{apps: [till], clusters: [a]}]}}`
			if external == "" {
				return text
			}
			return text + "\n- {apiVersion: meshwright.io/v1, kind: ExternalService, metadata: {name: mq.example.com}, spec: {app: till, " + external + "}}"
		}
		_, got, _ := strings.Cut(strings.Join(warningsOfEdit(t, documents(test.before), documents(test.after)), "\n"), ": ")
		if got != test.want {
			t.Errorf("%+v: got the warning %q", test, got)
		}
	}
}
