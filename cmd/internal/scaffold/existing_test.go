package scaffold

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

const webGroup = `
apiVersion: meshwright.io/v1
kind: Project
metadata: {name: shop}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: default, project: shop}
spec:
  apps:
    web: {labels: {app: web}}
    till: {labels: {app: till}}
---
`

func webDocuments(spec string) string {
	return webGroup + "{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: web, project: shop}, spec: {" + spec + "}}\n"
}

func webManifests(ports string) string {
	return `{apiVersion: v1, kind: Pod, metadata: {name: web, namespace: shop, labels: {app: web}}, spec: {serviceAccountName: web}}
---
{apiVersion: v1, kind: Pod, metadata: {name: till, labels: {app: till}}, spec: {serviceAccountName: till}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [` + ports + `]}}
---
`
}

// TestUpdatedDocumentsStayValid applies each document to a store, before and after the update.
func TestUpdatedDocumentsStayValid(t *testing.T) {
	const withRules = "port: 80, protocol: HTTP, clients: [{name: till, allow: [GET /*]}]"
	var got strings.Builder
	for _, c := range []struct{ name, spec, ports string }{
		{"the author's fields", "port: 80, protocol: http, authorization: clients, clients: [a, {name: b, allow: []}, {name: c, deny: [{ports: [80]}]}]", "{port: 80}, {port: 81}"},
		{"HTTP rules, and a new port with a protocol", withRules, "{port: 80}, {name: grpc, port: 81}"},
		{"HTTP rules, and a new port without a protocol", withRules, "{port: 80}, {port: 81}"},
		{"HTTP rules, and a promoted port with a protocol", "ports: [{port: 80, protocol: HTTP}, {name: api, port: 81, protocol: GRPC}], clients: [{name: till, allow: [GET /*]}]", "{port: 81}"},
		{"HTTP rules, and a promoted port without a protocol", withRules, "{port: 81, targetPort: 80}"},
		{"a route loses its HTTP port", "port: 80, protocol: http, routes: [{name: patient, timeout: 30s}]", "{name: tcp, port: 80}"},
		{"tokens lose their HTTP port", withRules + ", jwt: [{issuer: i, jwksUri: 'https://i.example/keys'}]", "{name: tcp, port: 81}"},
		{"a port targets an open port", "port: 80, openPorts: [9090]", "{port: 80, targetPort: 9090}"},
		{"other changes are still made", withRules + ", headless: true", "{port: 80}, {port: 81}"},
	} {
		result := generate(t, webManifests(c.ports)+webDocuments(c.spec), Options{})
		fmt.Fprintf(&got, "--- # %s\n%s", c.name, describe(result))
		t.Run(c.name, func(t *testing.T) {
			fleettest.ApplyDocuments(t, state.New(), webDocuments(c.spec))
			fleettest.ApplyDocuments(t, state.New(), webGroup+string(result.Documents))
		})
	}
	golden.Check(t, "testdata/upgrade/ports.yaml", got.String())
}

func TestAuditedClientWhoseNameIsTaken(t *testing.T) {
	const log = "[2026-03-01T14:00:00.000Z] meshwright audit: would refuse spiffe://cluster.local/ns/shop/sa/till from 192.0.2.7 to shop/web at port 80"
	got := generate(t, webManifests("{port: 80}")+webDocuments("port: 80, clients: [{name: till, app: kiosk}]"), Options{AuditLog: strings.NewReader(log)})
	want := &Result{Warnings: []string{"Service web: The audit shows calls from till, but another client has that name. Add the caller under a different name."}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestDocumentWithRedactedKey(t *testing.T) {
	const spec = "port: 80, protocol: HTTP, expose: {tls: {serverCertificate: unchecked, serverPrivateKey: 'sha256:0123'}}"
	if got := describe(generate(t, webManifests("{port: 80}")+webDocuments(spec), Options{})); got != "" {
		t.Errorf("got %s, want no output", got)
	}
}

func TestInvalidDocuments(t *testing.T) {
	var got strings.Builder
	for _, documents := range []string{
		strings.Replace(webGroup, "labels", "label", 1),
		strings.Replace(webGroup, "project: shop", "projekt: shop", 1),
		webDocuments("port: '80'"),
		webDocuments("port: 80, clients: [{name: till, allow: }]"),
		webDocuments("port: 80, clients: [{name: till, allow: [GET /*]}]"),
		webDocuments("port: 80, protocol: HTTP, clients: [{name: till, allow: [{methods: [GET], ports: []}]}]"),
	} {
		_, err := Generate(parseManifests(t, webManifests("{port: 80}")+documents), Options{})
		fmt.Fprintln(&got, err)
	}
	golden.Check(t, "testdata/upgrade/errors.txt", got.String())
}
