package traffic

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestOldAgent has an agent write policies with fields that it doesn't know to the API server, which is istiod's only
// source. Until the agent is upgraded, the proxies refuse more calls than declared, and never admit more.
func TestOldAgent(t *testing.T) {
	t.Parallel()
	c, issuer := startChannelCluster(t), accesstest.NewIssuer(t)
	c.agent.Program = oldProgram(t)
	c.use(t, channel{delivery: "bundle", hasAgent: true})
	c.mesh.Apply(t, fmt.Sprintf(`{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: prod, project: "${NS}"}, spec: {
  apps: {catalog: {labels: {app: catalog}}, vault: {labels: {app: vault}}},
  placements: [{apps: [catalog, vault, till, intern, stranger], clusters: [shop-1]}]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: catalog, project: "${NS}", group: prod}, spec: {port: 8080, targetPort: 8080, protocol: HTTP,
  clients: [{name: till, deny: [DELETE /items]}, {name: intern, allow: [GET /items]}, stranger]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: vault, project: "${NS}", group: prod}, spec: {port: 8080, targetPort: 8080, protocol: HTTP,
  clients: [till], %s}}`, strings.Replace(jwtField(t, issuer), "issuer:", "forwardOriginalToken: true, issuer:", 1)))

	const catalog = " http://catalog.${NS}.svc.cluster.local:8080"
	withToken := "GET http://vault.${NS}.svc.cluster.local:8080/\nAuthorization: Bearer " + issuer.Token("ann")
	var before, after []callCase
	for _, test := range []struct {
		callCase
		afterUpgrade int
	}{
		// The ALLOW rule is omitted.
		{callCase{c.intern, "GET" + catalog + "/items", 403}, 200},
		{callCase{c.intern, "DELETE" + catalog + "/items", 403}, 403},
		// The DENY rule applies to all methods, but still to one path.
		{callCase{c.till, "DELETE" + catalog + "/items", 403}, 403},
		{callCase{c.till, "GET" + catalog + "/items", 403}, 200},
		{callCase{c.till, "DELETE" + catalog + "/carts", 200}, 200},
		// Only the JWT filter answers with 401, so Envoy has accepted the substitute key.
		{callCase{c.till, withToken, 401}, 200},
	} {
		before, after = append(before, test.callCase), append(after, callCase{test.from, test.call, test.afterUpgrade})
	}
	expectCases(t, append(before, callCase{c.stranger, "GET" + catalog + "/items", 200}))

	// The revocation changes the policy that contains the omitted rule.
	c.run(t, "meshwright delete client oldagent/prod/catalog/stranger")
	revoked := callCase{c.stranger, "GET" + catalog + "/items", 403}
	expectCases(t, append(before, revoked))
	c.expectStatus(t, "Failed (Rejected)", intent.UnknownToAgent)

	c.setAgent(t, false)
	c.agent.Program = ""
	c.setAgent(t, true)
	expectCases(t, append(after, revoked))
	c.expectStatus(t, "InSync", "")
}

// expectStatus waits until `meshwright status` shows a sync state and a message for the cluster.
func (c *channelCluster) expectStatus(t *testing.T, state, message string) {
	t.Helper()
	awaitRarely(t, "the cluster to be "+state, func() error {
		out := c.mesh.Hub.Run(t, "", "status", c.Name)
		if words := strings.Join(strings.Fields(out), " "); !strings.Contains(words, c.Name+" "+state) || !strings.Contains(words, message) {
			return fmt.Errorf("the status is:\n%s", out)
		}
		return nil
	})
}

// oldProgram returns a copy of the program that doesn't know an operation's methods and a JWT rule's
// forwardOriginalToken. It gives these fields unused numbers, in both the struct tag and the embedded descriptor,
// because building with another istio.io/api would recompile most of Istio.
func oldProgram(t *testing.T) string {
	t.Helper()
	program := testfile.Read(t, meshwright.Binary(t))
	for _, field := range []struct {
		tag, descriptor string
		number, unused  int
	}{
		{"bytes,%d,rep,name=methods,proto3", "\x07methods\x18%c \x03(\t", 3, 9},
		{"varint,%d,opt,name=forward_original_token,", "\x16forward_original_token\x18%c", 9, 4},
	} {
		for _, format := range []string{field.tag, field.descriptor} {
			text := fmt.Sprintf(format, field.number)
			if n := strings.Count(program, text); n != 1 {
				t.Fatalf("the program contains %q %d times, want once", text, n)
			}
			program = strings.Replace(program, text, fmt.Sprintf(format, field.unused), 1)
		}
	}

	// If this process wrote the executable, a parallel test's fork could hold it open, and exec would fail with ETXTBSY.
	path := filepath.Join(t.TempDir(), "meshwright")
	if out, err := exec.Command("install", testfile.Temp(t, program), path).CombinedOutput(); err != nil {
		t.Fatalf("install: %v: %s", err, out)
	}
	return path
}
