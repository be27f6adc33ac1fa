package main

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// The services have settings that are void, or wider than they say. Commit c0da811a has stored them in stored.zip.
const faultyFleet, faultyServices = "testdata/faults/fleet.yaml", "testdata/faults/services.yaml"

var requestID = regexp.MustCompile(`\(request id \w+\)\n`)

func TestNewFaults(t *testing.T) {
	hub := hubAt(t, mustStart(t))
	hub.run("apply", "-f", faultyFleet)

	got := meshwright("", hub.env(), "apply", "-f", faultyServices, "--confirm")
	golden.Check(t, "testdata/faults/refusal.txt", requestID.ReplaceAllString(got.Stderr, ""))
	dryRun := meshwright("", hub.env(), "apply", "-f", faultyServices, "--confirm", "--dry-run")
	if got.Code != cli.ExitRefused || dryRun.Code != cli.ExitRefused {
		t.Errorf("the exit codes of the write and of its dry run are %d and %d", got.Code, dryRun.Code)
	}
	if stored := hub.run("get", "services", "-o", "name"); stored != "" {
		t.Errorf("the refused write has stored %s", stored)
	}

	// The error's last line names what to confirm.
	hub.run("apply", "-f", faultyServices, regexp.MustCompile(`--confirm=\S+`).FindString(got.Stderr))
}

func TestStoredFaults(t *testing.T) {
	stored := testfile.Unzip(t, "testdata/faults/stored.zip")
	start := func(t *testing.T) *localHub {
		hub := hubAt(t, mustStart(t))
		hub.restore(filepath.Join(stored, "backup"))
		return hub
	}
	services := testfile.Read(t, faultyServices)
	// commit runs the documented pipeline, and returns the result of the first command that fails, or else of the last one.
	commit := func(hub *localHub, services string) result {
		files := []string{"-f", faultyFleet, "-f", testfile.Temp(hub.t, services)}
		got := meshwright("", nil, append([]string{"validate", "--strict", "--accept-file", filepath.Join(stored, "accepted.txt")}, files...)...)
		if got.Code != cli.ExitOK {
			return got
		}
		return meshwright("", hub.env(), append([]string{"apply", "--set", "shop", "--prune"}, files...)...)
	}

	t.Run("objects", func(t *testing.T) {
		changes := changedObjects(testfile.Read(t, filepath.Join(stored, "bundle.yaml")), start(t).run("bundle", "a"))
		golden.Check(t, "testdata/faults/changed-objects.txt", changes)
	})

	t.Run("revocation", func(t *testing.T) {
		hub := start(t)
		if got := commit(hub, strings.ReplaceAll(services, ", intern]", "]")); got.Code != cli.ExitOK {
			t.Fatalf("%+v", got)
		}
		if bundle := hub.run("bundle", "a"); strings.Contains(bundle, "sa/intern") {
			t.Errorf("the client still has access:\n%s", bundle)
		}
	})

	t.Run("other changes", func(t *testing.T) {
		for name, test := range map[string]struct {
			old, new string
			want     int
		}{
			"new client":            {"{name: fronted, ", "{name: port, serviceAccount: port}, {name: fronted, ", cli.ExitOK},
			"narrower faulty rule":  {"allow: [GET /orders]", "allow: []", cli.ExitOK},
			"valid deny rule":       {"GET /a//b]", "GET /a//b, GET /admin]", cli.ExitOK},
			"wider faulty rule":     {"allow: [GET /orders]", "allow: [GET /orders, POST /orders]", cli.ExitRefused},
			"only a void deny rule": {"GET /a//b]", "GET /a//b, GET /größe]", cli.ExitRefused},
			"another open port":     {"  port: 80\n", "  ports: [{port: 80}, {port: 81}]\n", cli.ExitRefused},
		} {
			if got := commit(start(t), strings.Replace(services, test.old, test.new, 1)); got.Code != test.want {
				t.Errorf("%s: want exit code %d, got %+v", name, test.want, got)
			}
		}
	})

	t.Run("rollback", func(t *testing.T) {
		hub := start(t)
		before, revision := hub.run("bundle", "a"), regexp.MustCompile(`\d+`).FindString(hub.run("history"))
		mustRun(t, strings.Replace(services, "  port: 80\n", "  port: 80\n  targetPort: 8080\n", 1), hub.env(), "apply", "-f", "-")
		hub.run("rollback", "service", "port", revision, "--confirm")
		if changes := changedObjects(before, hub.run("bundle", "a")); changes != "" {
			t.Errorf("after the rollback:\n%s", changes)
		}
	})

	t.Run("export", func(t *testing.T) {
		hub := start(t)
		export, history := hub.run("export"), hub.run("history", "-o", "json")
		words := regexp.MustCompile(`targetPort: any|audiences: \[.\*.\]|anonymous: true`).FindAllString(export, -1)
		if diff := cmp.Diff([]string{"audiences: ['*']", "targetPort: any", "anonymous: true"}, words); diff != "" {
			t.Errorf("the export's words (-want +got):\n%s", diff)
		}
		mustRun(t, export, hub.env(), "apply", "-f", "-")
		if diff := cmp.Diff(history, hub.run("history", "-o", "json")); diff != "" {
			t.Errorf("applying the export has added to the history:\n%s", diff)
		}

		empty := hubAt(t, mustStart(t))
		mustRun(t, export, empty.env(), "apply", "-f", "-", "--confirm=project/shop")
		if changes := changedObjects(hub.run("bundle", "a"), empty.run("bundle", "a")); changes != "" {
			t.Errorf("on another hub:\n%s", changes)
		}
	})
}

// changedObjects returns a line for each object that differs between two bundles.
func changedObjects(before, after string) string {
	kindAndName := regexp.MustCompile(`(?ms)^kind: (\S+).*?^  name: (\S+)`)
	versions := map[string][2]string{}
	for i, bundle := range []string{before, after} {
		for object := range strings.SplitSeq(bundle, "---\n") {
			if m := kindAndName.FindStringSubmatch(object); m != nil {
				pair := versions[m[1]+" "+m[2]]
				pair[i] += object
				versions[m[1]+" "+m[2]] = pair
			}
		}
	}
	var lines strings.Builder
	for _, name := range slices.Sorted(maps.Keys(versions)) {
		switch pair := versions[name]; {
		case pair[0] == "":
			fmt.Fprintln(&lines, "added", name)
		case pair[1] == "":
			fmt.Fprintln(&lines, "removed", name)
		case pair[0] != pair[1]:
			fmt.Fprintln(&lines, "changed", name)
		}
	}
	return lines.String()
}

// TestHalfOpenSettings plans versions of a service, and expects a part of each refusal, or none.
func TestHalfOpenSettings(t *testing.T) {
	const (
		strip   = "routes: [{name: strip, match: [{path: {prefix: /api/}}, {path: {exact: /api}}], rewrite: {path: /}}], "
		v1, v2  = "{weight: 100, version: {labels: {v: '1'}}}", "{weight: 100, version: {labels: {v: '2'}}}"
		testers = "{name: testers, match: [{headers: {x-tester: {exact: 'yes'}}}], split: [" + v2 + "]}"
		public  = "expose: {hosts: [api.example]}, jwt: [{issuer: i, jwksUri: 'https://i.shop.svc/keys', audiences: [shop]}], " +
			"clients: [web, {name: public, cidrs: [0.0.0.0/0], "
		noToken = "when: [{key: request.auth.principal, notValues: ['*']}]"
		office  = "expose: {hosts: [api.example]}, clients: [{name: office, cidrs: [192.0.2.0/24]}]"
	)
	hub := hubAt(t, mustStart(t))
	hub.run("apply", "-f", faultyFleet)
	apply := func(spec string, flags ...string) result {
		document := "{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: port, project: shop, group: prod}, " +
			"spec: {labels: {app: api}, port: 80, targetPort: 80, protocol: HTTP, " + spec + "}}"
		return meshwright(document, hub.env(), append([]string{"apply", "-f", "-", "--confirm"}, flags...)...)
	}
	if got := apply(strip + "clients: [web]"); got.Code != cli.ExitOK {
		t.Fatalf("%+v", got)
	}

	for spec, want := range map[string]string{
		strip + "clients: [{name: web, deny: ['* /api/admin']}]":                        "write /admin",
		strip + "clients: [web, {name: job, app: web, allow: ['GET /api/items/{*}']}]":  "write /items/{*}",
		strip + "clients: [web, {name: job, app: web, allow: [GET /api]}]":              "write /\n",
		strip + "clients: [{name: web, deny: ['* /api/admin', '* /admin']}]":            "",
		strip + "clients: [{name: web, allow: [GET /items, 'GET /api*', 'GET *.css']}]": "",

		"routes: [{name: r, match: [{path: {prefix: /v1/}}], rewrite: {path: /v1/old/}}], clients: [{name: web, allow: [GET /v1/old/a]}]":      "",
		"routes: [{name: r, match: [{path: {prefix: /v1/}, methods: [PUT]}], rewrite: {path: /}}], clients: [{name: web, allow: [GET /v1/a]}]": "",

		"clients: [web], routes: [" + testers + "]":                                                                           "ordinary calls reach that version too",
		"clients: [web], routes: [{name: copy, mirror: {version: {labels: {v: '2'}}}}]":                                       "ordinary calls reach that version too",
		"clients: [web], routes: [{name: all, split: [{weight: 90, cluster: a}, {weight: 10, version: {labels: {v: '2'}}}]}]": "ordinary calls reach that version too",
		"clients: [web], routes: [" + testers + ", {name: all, split: [" + v1 + "]}]":                                         "",

		public + "allow: [{methods: [GET], anonymous: true}, {paths: [/admin/*], users: [{issuer: i}]}]}]": "GET /admin/* needs no token",
		public + "allow: [{anonymous: true}], deny: [{paths: [/admin], " + noToken + "}]}]":                "",

		strip + "clients: [{name: web, deny: [{ports: [8080]}]}]": "port 8080 is not a port of the service",
		strip + "clients: [{name: web, deny: [{ports: [80]}]}]":   "",

		"authorization: audit, " + office: "with authorization: audit, callers outside the mesh need no token, and may call from any address",
		office:                            "",
	} {
		got := apply(spec, "--dry-run")
		if isRefused := got.Code == cli.ExitRefused; isRefused != (want != "") || !strings.Contains(got.Stdout+got.Stderr, want) {
			t.Errorf("%s: want %q, got %+v", spec, want, got)
		}
	}
}
