package node

import (
	"crypto/ed25519"
	"encoding/base64"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestSignedBundle checks the signature of each bundle format, also with OpenSSL and cosign if they are
// installed.
func TestSignedBundle(t *testing.T) {
	key, keyFile, publicFile := accesstest.NewSigningKey(t)
	public := key.Public().(ed25519.PublicKey)
	c := testConfig(t)
	c.SigningKeyFile = keyFile
	n := start(t, c)
	putCluster(t, n)
	for _, format := range []string{"application/json", "application/yaml", "application/gzip"} {
		resp := process.MustSend(t, http.DefaultClient, "GET", "http://"+n.RESTAddr()+clusterURL+"/bundle", "", "Accept: "+format)
		if resp.Status != http.StatusOK {
			t.Fatalf("%s: %d %s", format, resp.Status, resp.Body)
		}
		signature, err := base64.StdEncoding.DecodeString(resp.Header.Get("Meshwright-Signature"))
		if err != nil || !ed25519.Verify(public, []byte(resp.Body), signature) {
			t.Errorf("%s: the signature %q is invalid", format, resp.Header.Get("Meshwright-Signature"))
		}
		h := resp.Header
		text := response.DeliveryText(clusterKey.ClusterName(), h.Get("Meshwright-Position"), h.Get("Meshwright-Revision"), h.Get("Meshwright-Signature"))
		if delivery, err := base64.StdEncoding.DecodeString(h.Get("Meshwright-Delivery-Signature")); err != nil || !ed25519.Verify(public, text, delivery) {
			t.Errorf("%s: the signature %q of the delivery is invalid", format, h.Get("Meshwright-Delivery-Signature"))
		}
		if version, err := exec.CommandContext(t.Context(), "openssl", "version").Output(); err != nil || !strings.HasPrefix(string(version), "OpenSSL 3") {
			continue
		}
		out, err := exec.CommandContext(t.Context(), "openssl", "pkeyutl", "-verify", "-pubin", "-inkey", publicFile, "-rawin",
			"-in", testfile.Temp(t, resp.Body), "-sigfile", testfile.Temp(t, string(signature))).CombinedOutput()
		if err != nil {
			t.Errorf("%s: openssl: %v: %s", format, err, out)
		}
	}
	if cosign, err := exec.LookPath("cosign"); err == nil {
		for _, tag := range []string{"latest", "manifests"} {
			out, err := exec.CommandContext(t.Context(), cosign, "verify", "--key", publicFile, "--insecure-ignore-tlog", "--allow-http-registry",
				n.RESTAddr()+"/bundles/"+clusterKey.ClusterName()+":"+tag).CombinedOutput()
			if err != nil {
				t.Errorf("cosign verify %s: %v: %s", tag, err, out)
			}
		}
	}

	c = testConfig(t)
	c.SigningKeyFile = publicFile
	if _, err := Start(t.Context(), c); err == nil || !strings.Contains(err.Error(), publicFile) {
		t.Errorf("a start with a public key: %v", err)
	}
}

// TestDNSRebinding checks that a node without authentication refuses requests for host names other than its
// own, because a web page could make such a name resolve to this machine.
func TestDNSRebinding(t *testing.T) {
	for _, insecure := range []bool{false, true} {
		c := testConfig(t)
		if c.Insecure = "unauthenticated-rest"; insecure {
			c.Insecure = "any-host"
		}
		n := start(t, c)
		_, port, err := net.SplitHostPort(n.RESTAddr())
		if err != nil {
			t.Fatal(err)
		}
		for host, here := range map[string]bool{
			"127.0.0.1:" + port: true, "[::1]": true, "LocalHost:" + port: true, "192.0.2.1": true,
			"page.example:" + port: false, "localhost.page.example": false,
		} {
			status, _ := call(t, n, "GET", "/v2/status", "", "Host: "+host)
			if answered := status == http.StatusOK; answered != (here || insecure) {
				t.Errorf("insecure %t: a request for %s is answered with %d", insecure, host, status)
			}
		}
	}
}

// TestConsole checks that the console is served alongside the API.
func TestConsole(t *testing.T) {
	n := start(t, testConfig(t))
	for path, want := range map[string]string{"/": "<title>Meshwright", "/ui/activity": "<title>Meshwright", "/v2/caller": `{"roles":[{"role":"admin"}]}`, "/uix": "path not found"} {
		if _, body := call(t, n, "GET", path, ""); !strings.Contains(body, want) {
			t.Errorf("GET %s: %s, want %s", path, body, want)
		}
	}
}
