package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// extractYAML writes the YAML files of an archive to a new directory, and returns their paths.
func extractYAML(t *testing.T, file string) (paths []string) {
	t.Helper()
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, f := range archive.Files {
		if filepath.Ext(f.Name) == ".yaml" && !strings.Contains(f.Name, "/") {
			paths = append(paths, filepath.Join(dir, f.Name))
			if err := os.WriteFile(paths[len(paths)-1], f.Data, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(paths) == 0 {
		t.Fatalf("%s contains no YAML file", file)
	}
	return paths
}

// TestValidateAgreesWithServer passes the same files to the validate command and to a dry run on an empty node.
// Both must agree on whether the files are accepted. The validate command must report each of the node's errors
// at the same line, and the same warnings.
func TestValidateAgreesWithServer(t *testing.T) {
	server := "http://" + mustStart(t).RESTAddr()
	example := repository.Path(t, "deploy/example/fleet.yaml")
	var accepted, refused, warned int
	located := regexp.MustCompile(`(?m)(\S+:\d+ \(document \d+\)): (?:[/a-z]\S*: )?(.*)$`)
	compared := 0 // the errors that name a place
	compare := func(stdin string, files ...string) {
		t.Helper()
		want := meshwright(stdin, nil, append([]string{"apply", "--dry-run", "--server", server}, files...)...)
		got := meshwright(stdin, nil, append([]string{"validate"}, files...)...)
		fail := func(why string) {
			t.Errorf("%v: %s\nserver: %s\nvalidate: %s%s", files, why, want.Stderr, got.Stdout, got.Stderr)
		}
		if (want.Code == cli.ExitOK) != (got.Code == cli.ExitOK) {
			fail("the verdicts differ")
			return
		}
		if want.Code != cli.ExitOK {
			refused++
			for _, m := range located.FindAllStringSubmatch(want.Stderr, -1) {
				compared++
				lacksParent := strings.Contains(m[2], " does not exist: ") || strings.HasSuffix(m[2], " not found: create it first") || strings.HasSuffix(m[2], "add a Group document")
				isOrphan := lacksParent && strings.Contains(got.Stdout, " is not described in any file")
				if !isOrphan && !regexp.MustCompile(regexp.QuoteMeta(m[1])+".*"+regexp.QuoteMeta(m[2])).MatchString(got.Stdout+got.Stderr) {
					fail("validate lacks " + m[0])
				}
			}
			return
		}
		accepted++
		warnings := regexp.MustCompile(`(?m)^warning: .*?: (.*)$`).FindAllStringSubmatch(want.Stderr, -1)
		if warned += len(warnings); len(warnings) != strings.Count(got.Stdout, "warning: ") || strings.Contains(got.Stdout, "not checked") {
			fail("the warnings differ")
		}
		for _, m := range warnings {
			if !strings.Contains(got.Stdout, m[1]) {
				fail("validate lacks " + m[0])
			}
		}
	}

	// The example defines a cluster, a group and a service, so validate does not have to assume that any of
	// them exist.
	for _, archive := range []string{"testdata/script/refusals.txtar", "testdata/conflicts.txtar"} {
		for _, file := range extractYAML(t, archive) {
			compare("", "-f", file, "-f", example)
		}
	}
	for _, name := range []string{"fleet.yaml", "shops.yaml", "emco.yaml"} {
		compare("", "-f", repository.Path(t, "deploy/example/"+name))
	}
	for _, file := range testfile.Glob(t, "testdata/emco/*/files/values.yaml") {
		compare("", "-f", filepath.Dir(file), "--values", file)
	}

	// This service exceeds the service size limit.
	large := "{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: large, project: shop, group: prod}, spec: {app: catalog, port: 80, targetPort: any, protocol: HTTP, ports: ["
	for i := range 30 {
		large += fmt.Sprintf("{port: %d, targetPort: any, protocol: HTTP},", 1000+i)
	}
	large += "], clients: ["
	for i := range 300 {
		large += fmt.Sprintf("{name: c%d, app: frontend, namespaces: [a%[1]d, b%[1]d, c%[1]d]},", i)
	}
	large += "], routes: ["
	for i := range 200 {
		large += fmt.Sprintf("{name: r%d, timeout: 1s, match: [{path: {exact: /%[1]d}}]},", i)
	}
	before := refused
	if compare(large+"]}}", "-f", "-", "-f", example); refused == before {
		t.Error("the large service is accepted")
	}
	if compared == 0 {
		t.Error("found no error that names its place")
	}
	if accepted < 11 || refused < 12 || warned < 4 {
		t.Errorf("%d inputs are accepted with %d warnings, and %d are refused: the cases have lost their point", accepted, warned, refused)
	}
}

// TestValidateExport validates an export, in which private keys are replaced by fingerprints.
func TestValidateExport(t *testing.T) {
	server, keys := "--server=http://"+mustStart(t).RESTAddr(), fleettest.KeyPair()
	mustRun(t, fmt.Sprintf(`
- {apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: a}, spec: {gateways: [{name: in, role: ingress, addresses: [192.0.2.1]}]}}
- {apiVersion: meshwright.io/v1, kind: Group, metadata: {name: default}, spec: {namespace: default, apps: {web: {labels: {app: web}}}, placements: [{apps: [web], clusters: [a]}]}}
- apiVersion: meshwright.io/v1
  kind: Service
  metadata: {name: web}
  spec: {port: 80, targetPort: any, protocol: HTTP, expose: {tls: {serverCertificate: %s, serverPrivateKey: %s}}}
`, keys.ServerCertificate, keys.ServerPrivateKey), nil, "apply", server, "-f", "-")
	got := mustRun(t, mustRun(t, "", nil, "export", server), nil, "validate", "--strict", "-f", "-")
	want := "not checked: PLACE: the certificates, because the private key is given as a fingerprint and only the hub has the key\n" +
		"Partially validated 3 objects: no errors, 0 warnings.\n"
	got = regexp.MustCompile(`\(stdin\):\d+ \(document \d+\)`).ReplaceAllString(got, "PLACE")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestStrictAcceptsSoundServices validates services whose warnings don't mean that the document is wrong.
func TestStrictAcceptsSoundServices(t *testing.T) {
	const documents = `
- {apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: a}, spec: {}}
- apiVersion: meshwright.io/v1
  kind: Group
  metadata: {name: default}
  spec: {namespace: shop, apps: {db: {labels: {app: db}, serviceAccount: %s}}, placements: [{apps: [db, web], clusters: [a]}]}
- {apiVersion: meshwright.io/v1, kind: Service, metadata: {name: db}, spec: {port: 5432, targetPort: 5432, clients: [web], %s}}`
	for name, text := range map[string]string{
		"PeersRefused":      fmt.Sprintf(documents, "default", ""),
		"IdleTimeoutCapped": fmt.Sprintf(documents, "db", "trafficPolicy: {idleTimeout: 8h}"),
	} {
		got := mustRun(t, text, nil, "validate", "--strict", "-f", "-")
		want := "warning: MESSAGE [" + name + " service/default/default/db]\nValidated 3 objects against an empty store: no errors, 1 warning.\n"
		if diff := cmp.Diff(want, regexp.MustCompile(`: .* \[`).ReplaceAllString(got, ": MESSAGE [")); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
}

// TestValidateManyObjects checks files with more than a thousand clients.
func TestValidateManyObjects(t *testing.T) {
	var files strings.Builder
	for i := range 26 {
		fmt.Fprintf(&files, "- {apiVersion: meshwright.io/v1, kind: Service, metadata: {name: s%d}, spec: {labels: {app: s%[1]d}, port: 80, targetPort: any, protocol: HTTP, clients: [", i)
		for j := range 40 {
			fmt.Fprintf(&files, "c%d, ", j)
		}
		files.WriteString("]}}\n")
	}
	got := mustRun(t, files.String(), nil, "validate", "--strict", "-f", "-")
	if !strings.Contains(got, "\nPartially validated 26 objects: no errors, 0 warnings.\n") {
		t.Errorf("the output is:\n%s", got)
	}
}
