package intentapi_test

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco"
)

// TestTransactionRoles checks that a transaction requires the roles for all of its operations.
func TestTransactionRoles(t *testing.T) {
	s, issuer := startWithAccess(t)
	editor := s.withToken(issuer.Token("editor"))
	own := op("POST", adapterGroup+"/traffic-group-intents", `,"body":{"metadata":{"name":"more"}}`)
	r := editor.must(403, "POST", "/v2/transactions", tx(own,
		op("DELETE", adapterBankGroups+"/production"),
		op("PUT", edge1, `,"body":{"metadata":{"name":"edge-1"}}`),
		op("POST", "/v2/role-bindings", `,"body":{"metadata":{"name":"me"},"spec":{"role":"admin","subjects":[{"user":"me"}]}}`)))
	editorName := issuer.URL + "#editor"
	diff(t, "refusal", parse(t, `{"type":"urn:meshwright:problem:forbidden","title":"Forbidden","status":403,
		"detail":"`+editorName+` is not allowed to perform all of these operations, so nothing was changed","errors":[
		{"field":"/operations/1/path","message":"`+editorName+` is not allowed to DELETE `+objectName(adapterBankGroups+"/production")+`"},
		{"field":"/operations/2/path","message":"`+editorName+` is not allowed to PUT `+objectName(edge1)+`"},
		{"field":"/operations/3/path","message":"`+editorName+` is not allowed to POST rolebinding me"}]}`), r.problem(t))
	editor.must(404, "GET", adapterGroup+"/traffic-group-intents/more", "")
	editor.must(200, "POST", "/v2/transactions", tx(own))
}

// TestNamedURLRoles checks for each kind that the URLs with an object's name require the same roles as its EMCO URL.
func TestNamedURLRoles(t *testing.T) {
	s, issuer := startWithAccess(t)
	for _, name := range callers {
		caller := s.withToken(issuer.Token(name))
		isAllowed := func(method, path, body string) bool { return caller.status(method, path, body) != http.StatusForbidden }
		for _, kind := range intent.Kinds {
			if kind == intent.KindTrafficGroup { // only the adapter serves it
				continue
			}
			path, _ := s.openapi.example(nil, emco.Template(kind), "get")
			mayRead, mayWrite := isAllowed("GET", path, ""), isAllowed("PUT", path+"?dryRun=true", "[]")
			isOfCluster := strings.HasPrefix(name, "installer") || strings.HasPrefix(name, "cluster")
			requests := map[[3]string]bool{
				{"GET", urlOf(path) + "/history"}: mayRead,
				{"GET", "/v2/resolve?kind=" + string(kind) + "&name=" + document.FullName(keyOf(path))}: mayRead && !isOfCluster,
				{"DELETE", urlOf(path) + "?dryRun=true"}:                                                mayWrite,
				{"POST", "/v2/delete?dryRun=true", namesDocument(document.QualifiedName(keyOf(path)))}:  mayWrite,
			}
			if kind.IsDelivered() {
				requests[[3]string{"GET", urlOf(path) + "/status"}] = mayRead
			}
			if document.FormOf(kind) != nil {
				maps.Copy(requests, map[[3]string]bool{
					{"GET", urlOf(path)}: mayRead,
					{"PUT", urlOf(path) + "?dryRun=true", `{"apiVersion":"meshwright.io/v1","spec":[]}`}: mayWrite,
					{"PATCH", urlOf(path) + "?dryRun=true", `{"kind":null}`}:                             mayWrite,
					{"POST", urlOf(path) + "/rollback?dryRun=true", "{}"}:                                mayWrite,
				})
			}
			for request, want := range requests {
				diff(t, fmt.Sprint(request, " as ", name), want, isAllowed(request[0], request[1], request[2]))
			}
		}
	}
}

// TestEditorCreatesEMCOProject checks that an orchestrator with the editor role can create and delete projects
// in EMCO's format, and that editors can't write grants through these routes.
func TestEditorCreatesEMCOProject(t *testing.T) {
	s, issuer := startWithAccess(t)
	const granted = `{"metadata":{"name":"games"},"spec":{"clusters":["*"]}}`
	editor := s.withToken(issuer.Token("editor-everywhere"))
	editor.must(201, "POST", "/v2/projects", `{"metadata":{"name":"games"}}`)
	editor.must(204, "DELETE", "/v2/projects/games", "")

	editor.must(403, "POST", "/v2/projects", granted)
	editor.must(403, "DELETE", bankProject, "")
	for _, op := range []string{
		`{"method":"POST","path":"/v2/projects/games","body":` + granted + `}`,
		`{"method":"DELETE","path":"` + bankProject + `"}`,
	} {
		editor.must(403, "POST", "/v2/transactions", `{"operations":[`+op+`]}`)
	}
}

func TestDocumentsOfServerObjects(t *testing.T) {
	s := start(t)
	s.fleet()
	for path, want := range map[string]string{"/v2/apply": " can be written only by the hub", "/v2/delete": " can't be deleted"} {
		diff(t, path, "400 the documents are invalid\nline 1 (document 1): "+objectName(agentPath)+want,
			s.do("POST", path, resourceAt(string(keyOf(agentPath)), `{"spec":{}}`)).report(t))
	}
	for _, p := range []string{agentPath, "/v2/shared-tokens/mine", "/v2/join-requests/acme/edge-1/key"} {
		s.must(400, "POST", "/v2/transactions", tx(putOp(p, emptySpec)))
	}
}

// TestEMCOGrants tries to exceed a project's grants with each of EMCO's kinds of write.
func TestEMCOGrants(t *testing.T) {
	t.Parallel()
	root, tenant := startWithTenant(t)
	const (
		traffic   = adapterBankGroups + "/production/traffic-group-intents/default"
		ledger    = traffic + "/inbound-intents/ledger"
		appIntent = adapterBankGroups + "/production/generic-placement-intents/p/app-intents/a"
		taken     = `{"metadata":{"name":"ledger"},
			"spec":{"app":"ledger","appLabel":"app=ledger","serviceName":"ledger","port":8080,"protocol":"HTTP","globalName":"api.pay.example"}}`
	)
	before := root.currentRevision()
	host := "globalName " + needs("host", "api.pay.example", "hostSuffixes")
	caller := tenant.must(200, "GET", "/v2/caller", "").member(t, "name").(string)
	for _, c := range []struct{ method, url, body, want string }{
		{"POST", traffic + "/inbound-intents", strings.ReplaceAll(taken, `"ledger"`, `"other"`), "/spec/" + host},
		{"PUT", ledger + "?confirm=true", taken, "/spec/" + host},
		{"PUT", ledger + inHalves, taken, "/spec/" + host},
		{"POST", "/v2/transactions", tx(putOp(traffic, emptySpec), putOp(ledger, taken)), "/operations/1/body/spec/" + host},
		{"POST", "/v2/apply", resourceAt(ledger, taken), "spec." + host},
		{
			"PUT", appIntent, `{"metadata":{"name":"a"},"spec":{"app":"a","intent":{"allOf":[{"clusterProvider":"acme","cluster":"edge-2"}]}}}`,
			"/spec/placements/1/clusters/0 " + needs("cluster", "acme/edge-2", "clusters"),
		},
		{"PUT", bankProject, emptySpec, ""},
		{"POST", "/v2/transactions", tx(op("DELETE", bankProject)), "/operations/0/path " + caller + " is not allowed to DELETE project bank"},
	} {
		diff(t, c.method+" "+c.url, c.want, tenant.must(403, c.method, c.url, c.body).violations(t))
	}
	diff(t, "revision", before, root.currentRevision())

	diff(t, "the deletion of the grants", []string{"project bank: the project's intents remain in effect, but its editors can now only delete them"},
		headerWarnings(t, root.must(204, "DELETE", bankProject+"?cascade=true", "")))
}

// TestEMCOInstaller has an installer that is also an editor try to write its cluster record.
func TestEMCOInstaller(t *testing.T) {
	t.Parallel()
	c := startRegistrations(t)
	c.root.putSpec(201, "/v2/role-bindings/both", `"role":"editor","project":"*","subjects":[{"user":"`+c.issuer.URL+`#installer"}]`)
	before := c.root.currentRevision()
	const cluster = `{"metadata":{"name":"edge-1","labels":{"tier":"core"}},"spec":{"region":"north"}}`
	c.installer.must(403, "PUT", edge1, cluster)
	c.installer.must(403, "POST", adapterClusters, cluster)
	c.installer.must(403, "POST", edge1+"/labels", `{"clusterLabel":"core"}`)
	c.installer.must(403, "POST", "/v2/transactions", tx(putOp(edge1, cluster)))
	c.installer.must(403, "POST", "/v2/apply", resourceAt(edge1, cluster))
	pairs := c.installer.must(201, "POST", edge1+"/kv-pairs", `{"istioIngressGatewayAddress":"203.0.113.66"}`)
	diff(t, "warnings", []any{"ignored the installer's change to gateways" + registrationRemedy}, pairs.member(t, "warnings"))
	diff(t, "revision", before, c.root.currentRevision())
}

func TestEMCOViewerDryRun(t *testing.T) {
	t.Parallel()
	s, issuer := startWithAccess(t)
	viewer := s.withToken(issuer.Token("viewer-everywhere"))
	viewer.must(200, "DELETE", adapterService+"?dryRun=true&cascade=true", "")
	for _, url := range []string{"/v2/role-bindings/admin", "/v2/role-bindings/none", edge1, "/v2/projects/shop"} {
		diff(t, url, issuer.URL+"#viewer-everywhere is not allowed to perform all of these operations, so nothing was changed",
			viewer.rejection(403, "POST", "/v2/transactions?dryRun=true", tx(op("DELETE", url))))
	}
}

// TestEMCOPrivateKeys writes a private key with each of EMCO's kinds of write. No response may show the key, and its
// fingerprint must keep the key, but tell a stranger nothing.
func TestEMCOPrivateKeys(t *testing.T) {
	t.Parallel()
	s, issuer := startWithAccess(t)
	root := s.withToken(issuer.Token("root"))
	stranger := s.withToken(issuer.Token("editor-elsewhere"))
	root.must(200, "PUT", edge1URL, edge1WithIngress)
	for _, c := range []struct {
		method, url, format string
		returnsObject       bool
	}{
		{"PUT", adapterService, "{%s", true},
		{"POST", "/v2/transactions", tx(putOp(adapterService, "{%s")), true},
		{"POST", "/v2/apply", resourceAt(adapterService, "{%s"), false},
	} {
		certificate, key, secret := keyPair(t)
		otherCertificate, _, _ := keyPair(t)
		fingerprint := intent.KeyFingerprint(key)
		body := func(certificate, key string) string {
			exposure := `"externalSupport":true,"externalName":"basket.example",` +
				`"external":{"externalCerts":{"serviceCertificate":"` + certificate + `","servicePrivateKey":"` + key + `"}}`
			return fmt.Sprintf(c.format, strings.Replace(adapterServiceBody[1:], `"port"`, exposure+`,"port"`, 1))
		}
		preview := root.must(200, c.method, c.url+"?dryRun=true", body(certificate, key)).body
		written := root.must(200, c.method, c.url, body(certificate, key)).body
		refused := root.must(422, c.method, c.url, body(otherCertificate, key)).body
		malformed := root.must(400, c.method, c.url, strings.Replace(body(certificate, key), "servicePrivateKey", "privateKey", 1)).body
		if all := preview + written + refused + malformed + s.log.String(); strings.Contains(all, key) || strings.Contains(all, secret) {
			t.Errorf("%s shows a private key: %s", c.url, all)
		}
		diff(t, c.url+" previews the fingerprint", true, strings.Contains(preview, fingerprint))
		diff(t, c.url+" returns the fingerprint", c.returnsObject, strings.Contains(written, fingerprint))

		right := strings.Replace(body(certificate, fingerprint), "basket.example", "cart.example", 1)
		wrong := body(certificate, intent.KeyFingerprint("another"))
		root.must(422, c.method, c.url, wrong)
		root.must(200, c.method, c.url+"?confirm=true", right)
		diff(t, "the key after "+c.url, key, s.store.State().Get(servicePath).ServiceSpec().Expose.TLS.ServerPrivateKey)
		guess := func(body string) any { return stranger.do(c.method, c.url+"?dryRun=true", body).problem(t) }
		diff(t, "the answers to guesses at "+c.url, guess(wrong), guess(right))
	}
}
