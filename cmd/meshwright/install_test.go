package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/kubetest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// kubeconfigFor returns a kubeconfig for the API server at a URL.
func kubeconfigFor(url string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: Config, current-context: test, contexts: [{name: test, context: {cluster: test}}], clusters: [{name: test, cluster: {server: %q}}]}", url)
}

// startRestrictedAPIServer simulates a Kubernetes API server that has no custom resource definitions and only
// allows writes to ConfigMaps. It returns the path of a kubeconfig file.
func startRestrictedAPIServer(t *testing.T) string {
	t.Helper()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Path == "/api/v1":
			fmt.Fprint(w, `{"resources":[{"name":"configmaps","kind":"ConfigMap","namespaced":true},{"name":"namespaces","kind":"Namespace"}]}`)
		case r.URL.Query().Has("labelSelector"):
			fmt.Fprint(w, `{"apiVersion":"meta.k8s.io/v1","kind":"PartialObjectMetadataList","items":[]}`)
		case r.Method == http.MethodGet:
			w.WriteHeader(http.StatusNotFound)
		case strings.Contains(r.URL.Path, "/configmaps/"):
			applied, _ := io.ReadAll(r.Body) // on error, the installer reports the malformed response
			_, _ = w.Write(applied)
		default:
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, `{"apiVersion":"v1","kind":"Status","status":"Failure","code":403,"reason":"Forbidden","message":"namespaces \"shop\" is forbidden"}`)
		}
	}))
	t.Cleanup(srv.Close)
	return testfile.Temp(t, kubeconfigFor(srv.URL))
}

// TestInstallerCredentialsAreReadAgain starts an installer whose CA file and token file don't work with the
// hub, and then replaces the files one after the other.
func TestInstallerCredentialsAreReadAgain(t *testing.T) {
	t.Parallel()
	old, current, issuer := accesstest.NewCA(t), accesstest.NewCA(t), accesstest.NewIssuer(t)
	cert, key := current.ServerFiles()
	s := startReadyServer(t, "--rest-cert", cert, "--rest-key", key, "--oidc-issuer", issuer.URL, "--oidc-audience", accesstest.Audience, "--admin", issuer.URL+"#root")
	env := cli.Environment{"MESHWRIGHT_SERVER": strings.Replace(s.url, "http:", "https:", 1)}
	mustRun(t, bundledService, env, "apply", "-f", "-", "--ca-file", current.CAFile, "--token", issuer.Token("root"))
	tokenFile := testfile.Temp(t, "expired")
	p := startProcess(t, t.TempDir(), env, "bundle", "install", "edge/a", "--kubeconfig", startRestrictedAPIServer(t), "--ca-file", old.CAFile, "--token-file", tokenFile)
	p.waitForLog("certificate signed by unknown authority")
	replaceFile(t, old.CAFile, testfile.Read(t, current.CAFile))
	p.waitForLog("401 Unauthorized")
	replaceFile(t, tokenFile, issuer.Token("root")+"\n")
	p.waitForLog("bundle applied")
	p.stop()
}

// TestDeletedClusterStaysDeleted deletes a cluster that was registered by its installer. Neither that installer
// nor a later one may register the cluster again, because without its labels the cluster would lose all its
// objects.
func TestDeletedClusterStaysDeleted(t *testing.T) {
	t.Parallel()
	s := startReadyServer(t)
	const cluster, rejection = "/v2/cluster-providers/edge/clusters/a", "cluster a was deleted and cannot register itself again"
	install := []string{"bundle", "install", "edge/a", "--kubeconfig", startRestrictedAPIServer(t), "--cluster-configuration", testfile.Temp(t, "spec: {region: eu}")}
	p := startProcess(t, t.TempDir(), cli.Environment{"MESHWRIGHT_SERVER": s.url}, install...)
	p.waitForLog("bundle applied")
	if got := s.run("", "delete", cluster); got.Code != 0 {
		t.Fatalf("delete the cluster: %+v", got)
	}
	p.waitForLog(rejection)
	p.stop()
	checkFailure(t, s.run("", append(install, "--once")...), cli.ExitRefused, "409 Conflict", rejection)
	checkFailure(t, s.run("", "get", cluster, "-o", "yaml"), cli.ExitRefused, "404 Not Found")

	s.apply("{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: a}}")
	if got := s.run("", append(install, "--once")...); got.Code != 0 {
		t.Errorf("install after an admin has created the cluster again: %+v", got)
	}
}

// TestInstallerSendsItsRecord covers an installer that sends one writable field of its cluster record, and one
// field that only an admin may set.
func TestInstallerSendsItsRecord(t *testing.T) {
	t.Parallel()
	authority, issuer := accesstest.NewCA(t), accesstest.NewIssuer(t)
	cert, key := authority.ServerFiles()
	s := startReadyServer(t, "--rest-cert", cert, "--rest-key", key, "--oidc-issuer", issuer.URL, "--oidc-audience", accesstest.Audience, "--admin", issuer.URL+"#root")
	envOf := func(user string) cli.Environment {
		return cli.Environment{"MESHWRIGHT_SERVER": strings.Replace(s.url, "http:", "https:", 1), "MESHWRIGHT_CA_FILE": authority.CAFile, "MESHWRIGHT_TOKEN": issuer.Token(user)}
	}
	admin := envOf("root")
	mustRun(t, `{apiVersion: meshwright.io/v1, kind: RoleBinding, metadata: {name: shop-1}, spec: {role: installer, cluster: edge/shop-1, subjects: [{user: "`+issuer.URL+`#shop-1"}], allow: {fields: [zone]}}}`, admin, "apply", "-f", "-")
	install := []string{"bundle", "install", "edge/shop-1", "--once", "--kubeconfig", startRestrictedAPIServer(t), "--cluster-configuration", testfile.Temp(t, "spec: {region: eu-north, zone: a}")}
	const warning = "warning: ignored the installer's change to region: an admin can update the cluster record, or make the fields writable in the installer's role binding\n"
	if got := meshwright("", envOf("shop-1"), install...); got.Code != 0 || got.Stderr != warning {
		t.Fatalf("the first install: %+v", got)
	}
	if out := mustRun(t, "", admin, "status", "edge/shop-1"); !strings.Contains(out, "\nIgnored fields from the installer: region\n") {
		t.Errorf("status does not list the ignored field:\n%s", out)
	}
	mustRun(t, "{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: shop-1}, spec: {region: eu-north, zone: a}}", admin, "apply", "-f", "-")
	if got := meshwright("", envOf("shop-1"), install...); got.Code != 0 || got.Stderr != "" {
		t.Errorf("the install after the admin's write: %+v", got)
	}
}

// TestWebhookOutageInRollout checks that a rollout survives a cluster whose webhook is down, both before and during
// the soak, but not a webhook's refusal.
func TestWebhookOutageInRollout(t *testing.T) {
	t.Parallel()
	s, api := startReadyServer(t), kubetest.Start(t)
	kubeconfig := testfile.Temp(t, kubeconfigFor(api.URL))
	install := func(when string, code int, sync response.Condition) {
		t.Helper()
		got := s.run("", "bundle", "install", "edge/a", "--once", "--kubeconfig", kubeconfig)
		var status response.ClusterStatus
		if err := json.Unmarshal([]byte(s.run("", "status", "edge/a", "-o", "json").Stdout), &status); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]any{code, sync}, []any{got.Code, status.Sync}); diff != "" {
			t.Fatalf("%s (-want +got):\n%s\n%+v", when, diff, got)
		}
	}
	strategy := testfile.Temp(t, "{waves: [{clusters: [a]}], soak: 1h}")
	rollOut := func(labels string) (status []string) {
		t.Helper()
		got := s.run(strings.Replace(bundledService, "{app: web}", labels, 1), "apply", "-f", "-", "--confirm", "--rollout", strategy)
		_, started, isStarted := strings.Cut(got.Stdout, "started")
		if !isStarted {
			t.Fatalf("no rollout has started: %+v", got)
		}
		return []string{"rollout", "status", strings.Fields(started)[1]}
	}
	inSync, webhookDown := response.Condition{State: response.StateInSync}, kubetest.WebhookDown("istio.io", "connection refused")
	s.apply(bundledService)
	install("at first", cli.ExitOK, inSync)

	status := rollOut("{app: blue}")
	api.SetFaults(webhookDown)
	install("without the webhook", cli.ExitUnreachable, response.Condition{State: response.StatePending, Reason: response.ReasonBehind, Message: "the installer has 2 pending objects"})
	s.waitForOutput(status, `the API server can't reach the webhook "validation.istio.io"`)
	api.SetFaults()
	install("with the webhook", cli.ExitOK, inSync)
	s.waitForOutput(status, "Soaking")

	api.SetFaults(webhookDown)
	install("after a reboot", cli.ExitOK, inSync)
	s.waitForOutput(status, "Soaking")

	s.run("", "rollout", "promote", "2", "--full")
	status = rollOut("{app: green}")
	api.SetFaults(kubetest.Fault{Method: http.MethodPatch, URL: "istio.io", Err: kubetest.Status(500, `admission webhook "policy.example" denied the request`)})
	s.run("", "bundle", "install", "edge/a", "--once", "--kubeconfig", kubeconfig)
	s.waitForOutput(status, "a in wave 1 rejected the change", `admission webhook "policy.example" denied the request`)
}
