package intentapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/problem"
)

const pruneMain = "/v2/apply?set=main&prune=true"

func TestPrune(t *testing.T) {
	s := start(t)
	s.must(200, "POST", "/v2/apply?set=main", groupDocuments("shop", "a", "b", "prod"))
	s.must(200, "POST", "/v2/apply?set=other", groupDocuments("shop", "c"))
	s.must(200, "POST", "/v2/apply", catalogDocument)

	revision, a := s.currentRevision(), groupDocuments("shop", "a")
	s.must(200, "POST", "/v2/apply?set=main", a)
	s.must(200, "POST", pruneMain+"&dryRun=true", a)
	s.must(400, "POST", "/v2/apply?prune=true", a)
	s.must(409, "POST", pruneMain, "# nothing\n")
	s.must(400, "POST", pruneMain+"&confirm=true", "[]")
	s.must(400, "POST", pruneMain, multipartBody("a.json", a, "b.json", ""), multipartHeader)
	s.must(409, "POST", pruneMain, groupDocuments("shop", "c"))
	diff(t, "revision", revision, s.currentRevision())

	pruned := s.do("POST", pruneMain, a)
	diff(t, "results", "unchanged group shop/a\ndeleted group shop/b", pruned.report(t))
	diff(t, "warnings", []any{"group shop/prod was not pruned, because it still contains service shop/prod/catalog"}, pruned.warnings(t))
}

// TestPruneMissesNoChange prunes on a lagging node that has missed one object joining the apply set and another
// leaving it.
func TestPruneMissesNoChange(t *testing.T) {
	store, _, caller := startLagging(t)
	root := caller("root")
	root.must(200, "POST", pruneMain, groupDocuments("shop", "a", "leaves"))
	behind := root.store.State()
	root.must(200, "PATCH", "/v2/projects/shop/groups/leaves", emptyLabel, mergePatchHeader)
	store.paused.Store(behind)
	diff(t, "after one has left", "unchanged group shop/a", root.do("POST", pruneMain, groupDocuments("shop", "a")).report(t))

	behind = root.store.State()
	root.must(200, "POST", "/v2/apply?set=main", groupDocuments("shop", "joins"))
	store.paused.Store(behind)
	diff(t, "after one has joined", "unchanged group shop/a\ndeleted group shop/joins", root.do("POST", pruneMain, groupDocuments("shop", "a")).report(t))
}

func TestPruneSparesOtherTenants(t *testing.T) {
	s, issuer := startWithAccess(t)
	shop, bank := s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	shop.must(200, "POST", pruneMain, groupDocuments("shop", "a"))
	diff(t, "the bank", "created group bank/a", bank.do("POST", "/v2/apply", groupDocuments("bank", "a")).report(t))
	bank.must(200, "PATCH", "/v2/projects/bank/groups/a", mainLabel, mergePatchHeader)
	diff(t, "the shop", "created group shop/b\ndeleted group shop/a", shop.do("POST", pruneMain, groupDocuments("shop", "b")).report(t))
}

// TestDocumentStaysInItsSet writes a document of a set by other means, and then removes it from the set's files.
func TestDocumentStaysInItsSet(t *testing.T) {
	const url = "/v2/clusters/acme~spare"
	record := func(labels string) string {
		return yamlDocument("Cluster", "name: acme/spare, labels: {"+labels+"}", "planned: true")
	}
	const pruned, kept = "unchanged group shop/a\ndeleted cluster acme/spare", "unchanged group shop/a"
	for name, test := range map[string]struct {
		write func(*server)
		want  string
	}{
		"apply":      {func(s *server) { s.must(200, "POST", "/v2/apply", record("tier: dc")) }, pruned},
		"PUT":        {func(s *server) { s.must(200, "PUT", url, record("tier: dc"), yamlHeader) }, pruned},
		"PATCH":      {func(s *server) { s.must(200, "PATCH", url, `{"metadata": {"labels": null}}`, mergePatchHeader) }, pruned},
		"EMCO's PUT": {func(s *server) { s.must(200, "PUT", acmePrefix+"spare", `{"spec": {"planned": true}}`) }, pruned},
		"a rollback to a version from another set": {func(s *server) { s.must(200, "POST", url+"/rollback", `{"to": 1}`) }, pruned},
		"a deletion and an apply": {func(s *server) {
			s.must(200, "DELETE", url, "")
			s.must(200, "POST", "/v2/apply", record(""))
		}, pruned},
		"an empty label with the set": {func(s *server) { s.must(200, "POST", "/v2/apply?set=main", record(`meshwright.io/set: ""`)) }, pruned},

		"an empty label": {func(s *server) {
			s.must(200, "POST", "/v2/apply", record(`meshwright.io/set: ""`))
			diff(s.t, "labels", map[string]string(nil), s.store.State().Get(keyOf(url)).Metadata.Labels)
		}, kept},
		"an empty label and a rollback": {func(s *server) {
			s.must(200, "PATCH", url, emptyLabel, mergePatchHeader)
			s.must(200, "POST", url+"/rollback", `{"to": 2}`)
		}, kept},
	} {
		t.Run(name, func(t *testing.T) {
			s := start(t)
			s.must(200, "POST", "/v2/apply?set=old", record(""))
			s.must(200, "POST", "/v2/apply?set=main&confirm=cluster/acme/spare", record(""))
			s.must(200, "POST", "/v2/apply?set=main", groupDocuments("shop", "a"))
			test.write(s)
			diff(t, "results", test.want, s.do("POST", pruneMain, groupDocuments("shop", "a")).report(t))
		})
	}
}

func TestApplyWithoutSetIsNoDrift(t *testing.T) {
	s := startWithSet(t)
	revision := s.currentRevision()
	s.must(200, "POST", "/v2/apply", emergencyFiles, yamlHeader)
	diff(t, "revision", revision, s.currentRevision())
}

// TestTenantGainsNothingFromKeptLabel edits a document of the platform team's set as a tenant.
func TestTenantGainsNothingFromKeptLabel(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, shop := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	root.must(200, "POST", pruneMain, groupDocuments("shop", "a"))
	root.must(200, "POST", "/v2/apply?set=main", groupDocuments("bank", "b"))
	diff(t, "by hand", "unchanged group shop/a", shop.do("POST", "/v2/apply", groupDocuments("shop", "a")).report(t))
	diff(t, "with the set", "409 apply set main belongs to another team: choose another name, or ask an admin",
		shop.do("POST", pruneMain, groupDocuments("shop", "a")).report(t))
	diff(t, "with another set", []string{"group/shop/a"}, shop.refusal("/v2/apply?set=own", groupDocuments("shop", "a")).Objects)
}

// TestPruneRequiresRoles prunes an apply set that contains an object that the caller may read, but not delete.
func TestPruneRequiresRoles(t *testing.T) {
	s, issuer := startWithAccess(t)
	root := s.withToken(issuer.Token("root"))
	root.must(200, "POST", "/v2/apply", documentAt(acmePrefix+"new", `{"spec":{}}`))
	root.must(200, "PATCH", "/v2/clusters/acme~new", mainLabel, mergePatchHeader)
	before, name := s.store.State().Revision(), issuer.URL+"#editor"
	diff(t, "rejection", "403 "+name+" is not allowed to write all of these objects, so nothing was changed\ncluster acme/new: "+name+" is not allowed to do this: the role admin is required",
		s.withToken(issuer.Token("editor")).do("POST", pruneMain, groupDocuments("shop", "a")).report(t))
	diff(t, "revision", before, s.store.State().Revision())
}

// emergencyFiles are the files of an apply set from which an emergency can take access in many ways.
const emergencyFiles = `{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: store, project: shop}, spec: {namespace: store,
  apps: {stock: {labels: {app: stock}}, till: {labels: {app: till}}}, clients: [monitor],
  placements: [{apps: [stock, till, audit, monitor, kiosk], clusters: [acme/edge-1]}]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: stock, project: shop, group: store},
  spec: {port: 80, targetPort: 80, protocol: HTTP, openPorts: [9090], clients: [till, {name: audit, allow: [GET /a, GET /b]}]}}
---
{apiVersion: meshwright.io/v1, kind: ExternalService, metadata: {name: tax, project: shop, group: store}, spec: {app: till, host: tax.example, port: 443}}
---
{apiVersion: meshwright.io/v1, kind: RoleBinding, metadata: {name: auditors}, spec: {role: viewer, project: shop, subjects: [{user: ann}, {user: mallory}]}}`

const (
	stockDocument = "/v2/projects/shop/groups/store/services/stock"
	tillDocument  = "/v2/projects/shop/groups/store/services/stock/clients/till"
	mainLabel     = `{"metadata": {"labels": {"meshwright.io/set": "main"}}}`
	emptyLabel    = `{"metadata": {"labels": {"meshwright.io/set": ""}}}`
	overwrite     = "this change would overwrite what was written outside the apply set"
)

func startWithSet(t *testing.T) *server {
	s := start(t)
	s.fleet()
	s.must(200, "POST", pruneMain, emergencyFiles, yamlHeader)
	return s
}

// refusal applies files, which must be refused for a lack of confirmation.
func (s *server) refusal(path, files string) *problem.Losses {
	s.t.Helper()
	var p problem.Problem
	parseInto(s.t, s.must(409, "POST", path, files, yamlHeader).body, &p)
	return p.Losses
}

func editFiles(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(emergencyFiles) }

func TestApplyKeepsEmergencyChange(t *testing.T) {
	for name, test := range map[string]struct{ method, path, body, object string }{
		"a deleted client":         {"DELETE", tillDocument, "", "client/shop/store/stock/till"},
		"a narrowed client":        {"PATCH", stockDocument, `{"spec": {"clients": ["till", {"name": "audit", "allow": ["GET /a"]}]}}`, "client/shop/store/stock/audit"},
		"a closed port":            {"PATCH", stockDocument, `{"spec": {"openPorts": null}}`, "service/shop/store/stock"},
		"a deleted service":        {"DELETE", stockDocument, "", "service/shop/store/stock"},
		"a group-wide client":      {"PATCH", "/v2/projects/shop/groups/store", `{"spec": {"clients": null}}`, "group/shop/store"},
		"an external service":      {"DELETE", "/v2/projects/shop/groups/store/external-services/tax", "", "externalservice/shop/store/tax"},
		"a role":                   {"PATCH", "/v2/role-bindings/auditors", `{"spec": {"subjects": [{"user": "ann"}]}}`, "rolebinding/auditors"},
		"an apply without the set": {"POST", "/v2/apply", editFiles("clients: [till, ", "clients: ["), "client/shop/store/stock/till"},
	} {
		t.Run(name, func(t *testing.T) {
			s, header := startWithSet(t), yamlHeader
			if test.method == "PATCH" {
				header = mergePatchHeader
			}
			subject, verb := strings.Replace(test.object, "/", " ", 1), "may give"
			if strings.HasPrefix(subject, "client") {
				verb = "would get"
			}

			used := ""
			for range 2 { // the first confirmation stays in the files
				warnings := s.must(200, test.method, test.path, test.body, header).warnings(t)
				if want := "apply set main still describes the earlier version of " + subject + ": make the same change in its files, or its next apply will be refused"; !slices.Contains(warnings.([]any), any(want)) {
					t.Errorf("the warnings are %q, want %q among them", warnings, want)
				}
				want := &problem.Losses{Summary: overwrite, Objects: []string{test.object}, Effects: []string{
					fmt.Sprintf("%s %s back access that was revoked outside the apply set at revision %s: make the same revocation in the files", subject, verb, s.currentRevision()),
				}}
				for _, path := range []string{pruneMain, pruneMain + "&confirm=true", "/v2/apply?set=main", pruneMain + "&" + serverFirst[1:]} {
					diff(t, path, want, s.refusal(path, emergencyFiles+"\n# a comment"))
				}
				used += "+" + s.refusal(pruneMain+"&confirmations="+used, emergencyFiles).Confirmation
				s.must(200, "POST", pruneMain+"&confirmations="+used, emergencyFiles, yamlHeader)
			}
		})
	}
}

func TestApplyNeedsNoConfirmation(t *testing.T) {
	withKiosk := editFiles("clients: [till, ", "clients: [kiosk, till, ")
	for name, prepare := range map[string]func(*server) (files string){
		"the files follow, and add another client": func(s *server) string {
			s.must(200, "DELETE", tillDocument, "")
			return editFiles("clients: [till, ", "clients: [kiosk, ")
		},
		"an edit is undone after the files have followed": func(s *server) string {
			s.must(200, "POST", "/v2/apply", editFiles("clients: [till, ", "clients: ["), yamlHeader)
			s.must(200, "POST", pruneMain, editFiles("clients: [till, ", "clients: ["), yamlHeader)
			return emergencyFiles
		},
		"a timeout was changed by hand": func(s *server) string {
			s.must(200, "PATCH", stockDocument, `{"spec": {"routes": [{"name": "all", "timeout": "9s"}], "trafficPolicy": {"idleTimeout": "9s"}}}`, mergePatchHeader)
			return withKiosk
		},
		"a port and a role were granted by hand": func(s *server) string {
			s.must(200, "POST", "/v2/apply?confirm=true", editFiles("[9090]", "[22, 9090], authorization: open", "{user: ann}", "{user: ann}, {user: eve}"), yamlHeader)
			return emergencyFiles
		},
		"a client was added by hand": func(s *server) string {
			s.must(200, "POST", "/v2/apply", withKiosk, yamlHeader)
			return emergencyFiles
		},
		"an abort has taken the client back": func(s *server) string {
			rollout := s.must(202, "POST", pruneMain+"&"+serverFirst[1:], withKiosk, yamlHeader).header.Get("Location")
			s.must(200, "POST", rollout+"/abort", "")
			s.must(200, "POST", rollout+"/complete", "")
			return strings.Replace(withKiosk, "[kiosk, till,", "[{name: kiosk, serviceAccount: corrected}, till,", 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := startWithSet(t)
			s.must(200, "POST", pruneMain, prepare(s), yamlHeader)
		})
	}
}

// TestIndirectReadmission gives revoked access back in other ways than by repeating the files.
func TestIndirectReadmission(t *testing.T) {
	documents, withoutTill := strings.Split(emergencyFiles, "\n---\n"), editFiles("clients: [till, ", "clients: [")
	apply := func(query, files string) func(*server) {
		return func(s *server) { s.must(200, "POST", "/v2/apply"+query, files, yamlHeader) }
	}
	remove := func(name string) func(*server) {
		return func(s *server) { s.must(200, "DELETE", urlOf(name), "") }
	}
	const till, tax = "client/shop/store/stock/till", "externalservice/shop/store/tax"
	type steps = []func(*server)
	for name, test := range map[string]struct {
		steps            steps
		set, files, want string
	}{
		"a renamed client":           {steps{remove(till)}, "main", editFiles("clients: [till, ", "clients: [{name: pos, app: till}, "), "client/shop/store/stock/pos"},
		"a renamed service":          {steps{remove(till)}, "main", editFiles("name: stock,", "name: new,", "port: 80,", "app: stock, serviceName: stock, port: 80,"), "client/shop/store/new/till"},
		"a renamed external service": {steps{remove(tax)}, "main", editFiles("name: tax,", "name: vat,"), "externalservice/shop/store/vat"},
		"a move to the group":        {steps{remove(till)}, "main", strings.Replace(withoutTill, "[monitor]", "[monitor, till]", 1), till},
		"a move from the group":      {steps{apply("", editFiles("[monitor]", "[]"))}, "main", editFiles("[monitor]", "[]", "clients: [till, ", "clients: [monitor, till, "), "client/shop/store/stock/monitor"},
		"a move to another set":      {steps{remove(tax), apply("?set=main&prune=true", editFiles(documents[2], ""))}, "other", documents[2], tax},
		"a recreated service":        {steps{remove("service/shop/store/stock"), apply("", withoutTill)}, "main", emergencyFiles, till},
		"a removed denial":           {steps{apply("", editFiles("clients: [till, ", "clients: [{name: block, app: till, deny: [POST /*]}, till, "))}, "main", emergencyFiles, "client/shop/store/stock/block"},
		"a hotfix in another set": {
			steps{apply("?set=hotfix&confirm=service/shop/store/stock", strings.Split(withoutTill, "\n---\n")[1])}, "main", emergencyFiles, "service/shop/store/stock " + till,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := startWithSet(t)
			for _, step := range test.steps {
				step(s)
			}
			diff(t, "objects", strings.Fields(test.want), s.refusal("/v2/apply?prune=true&confirm=true&set="+test.set, test.files).Objects)
		})
	}
}

const (
	kioskName = "client/retail/prod/stock/kiosk"
	kioskURL  = "/v2/projects/retail/groups/prod/services/stock/clients/kiosk"
)

// applyStock applies the folder with the given clients of the service stock.
func (r *repository) applyStock(clients string) {
	r.t.Helper()
	r.service("stock", "clients: ["+clients+"]")
	r.apply(200)
}

func TestDeletedClientReturnsOnlyByName(t *testing.T) {
	deleteKiosk := func(r *repository) reply { return r.must(200, "DELETE", kioskURL, "") }
	for name, incident := range map[string]func(*repository){
		"the files have not followed": func(r *repository) { deleteKiosk(r) },
		"the files follow in an aborted commit": func(r *repository) {
			deleteKiosk(r)
			r.service("stock", "clients: [till], "+slowRoute)
			r.abort(r.startRollout())
		},
		"the files follow with an empty list of calls": func(r *repository) {
			deleteKiosk(r)
			r.applyStock("till, {name: kiosk, allow: []}")
		},
		"a rollout was removing the client": func(r *repository) {
			r.service("stock", "clients: [till], "+alteringRoute)
			rollout := r.startRollout()
			diff(r.t, "whether the files must follow", false, strings.Contains(deleteKiosk(r).body, "still describes"))
			r.abort(rollout)
		},
		"a rollout was removing the service": func(r *repository) {
			delete(r.files, "service stock")
			rollout := r.startRollout()
			deleteKiosk(r)
			r.abort(rollout)
		},
		"the service is pruned": func(r *repository) {
			deleteKiosk(r)
			delete(r.files, "service stock")
			r.apply(200)
		},
		"the service has lost its label": func(r *repository) {
			deleteKiosk(r)
			r.must(200, "PATCH", retailStockURL, emptyLabel, mergePatchHeader)
		},
	} {
		for way, apply := range map[string]string{"with the set": "/v2/apply?set=retail&confirm=", "by hand": "/v2/apply?confirm="} {
			t.Run(name+"/"+way, func(t *testing.T) {
				r := newRepository(t)
				incident(r)
				r.service("stock", "clients: [till, kiosk]")
				for _, consent := range []string{"false", "true", "service/retail/prod/stock"} {
					diff(t, "confirm="+consent, []string{kioskName}, r.refusal(apply+consent, r.folder()).Objects)
				}
				r.expect("sa/kiosk", "", "")
				r.must(200, "POST", apply+kioskName, r.folder())
				r.expect("sa/kiosk", "sa/kiosk", "sa/kiosk")

				r.applyStock("till") // it is an ordinary client again
				r.applyStock("till, kiosk")
			})
		}
	}
}

func TestDeletedClientUnderAnotherName(t *testing.T) {
	const renamed = "client/retail/prod/stock/pos"
	r := newRepository(t)
	r.must(200, "DELETE", kioskURL, "")
	r.applyStock("till")
	r.service("stock", "clients: [till, {name: pos, app: kiosk, allow: [GET /a]}]")
	diff(t, "objects", []string{renamed}, r.refusal(applyAll, r.folder()).Objects)
	r.must(200, "POST", "/v2/apply?set=retail&confirm="+renamed, r.folder())
	r.applyStock("till, {name: pos, app: kiosk}")
	r.applyStock("till") // it is an ordinary client again
	r.applyStock("till, {name: pos, app: kiosk}")
}

func TestDeletedClientAffectsNoOtherWrite(t *testing.T) {
	r := newRepository(t)
	r.must(200, "DELETE", kioskURL, "")
	r.applyStock("till")
	revision := r.currentRevision()
	r.apply(200)
	diff(t, "the revision after the same commit", revision, r.currentRevision())

	r.must(200, "DELETE", urlOf("service/retail/prod/pay"), "")
	r.must(200, "POST", "/v2/apply", r.files["service pay"])

	r.service("a", "clients: [kiosk]") // in no set
	r.must(200, "POST", "/v2/apply", r.files["service a"])
	r.must(200, "DELETE", urlOf("client/retail/prod/a/kiosk"), "")
	r.must(200, "POST", "/v2/apply", r.files["service a"])
}

func TestConfirmedReadmissionGivesNoAdvice(t *testing.T) {
	const apply = "/v2/apply?set=retail&confirmations="
	r := newRepository(t)
	r.must(200, "DELETE", kioskURL, "")
	want := "this change has a confirmation, and client retail/prod/stock/kiosk would get back access that was revoked outside the apply set at revision " + r.currentRevision()
	confirmation := r.refusal(apply, r.folder()).Confirmation
	diff(t, "the warnings", []any{want}, r.must(200, "POST", apply+confirmation, r.folder()).warnings(t))
}

func TestConfirmationsInForm(t *testing.T) {
	const apply, formHeader = "/v2/apply?set=retail", "Content-Type: multipart/form-data; boundary=B"
	part := func(name, value string) string {
		return "--B\r\nContent-Disposition: form-data; name=" + name + "\r\n\r\n" + value + "\r\n"
	}
	r := newRepository(t)
	r.must(200, "DELETE", kioskURL, "")
	field := part("confirmations", r.refusal(apply+"&confirmations=", r.folder()).Confirmation)
	files := part("file", r.folder()) + "--B--\r\n"

	r.must(409, "POST", apply, files, formHeader)
	r.must(400, "POST", apply, field+field+files, formHeader)
	r.must(400, "POST", apply+"&confirmations=", field+files, formHeader)
	r.must(200, "POST", apply, field+files, formHeader)
}

// TestFullRecordForgetsOldestSettledClient records 1,001 revocations. The files agree with the second and the third.
func TestFullRecordForgetsOldestSettledClient(t *testing.T) {
	r := newRepository(t)
	var many string
	for i := range 499 {
		many += fmt.Sprintf("{name: c%03d, app: till}, ", i)
	}
	r.service("a", "clients: ["+many+"]")
	r.service("b", "clients: ["+many+"]")
	r.apply(200)
	original := r.files["service pay"] + r.files["service stock"]

	for _, client := range []string{"pay/till", "stock/till", "stock/kiosk"} {
		r.must(200, "DELETE", urlOf("client/retail/prod/"+client), "")
	}
	for _, name := range []string{"stock", "a", "b"} {
		r.service(name, "clients: []")
	}
	r.must(200, "POST", "/v2/apply?set=retail", r.files["service stock"])
	r.must(200, "POST", "/v2/apply", r.files["service a"]+r.files["service b"])
	diff(t, "objects", []string{"client/retail/prod/pay/till", kioskName}, r.refusal("/v2/apply?set=retail", original).Objects)
}

// TestRevocationAfterMuchDrift revokes a client of a document that the set's record can't list as drifted.
func TestRevocationAfterMuchDrift(t *testing.T) {
	s, files := start(t), emergencyFiles
	for i := range 101 {
		files += fmt.Sprintf("\n---\n{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: g%d, project: shop}, spec: {}}", i)
	}
	s.fleet()
	s.must(200, "POST", pruneMain, files, yamlHeader)
	s.must(200, "POST", "/v2/apply", files, yamlHeader)
	s.must(200, "DELETE", tillDocument, "")
	diff(t, "objects", []string{"client/shop/store/stock/till"}, s.refusal(pruneMain, files).Objects)
}

// TestHelperDoesNotBecomeOwner has an admin apply a tenant's files once.
func TestHelperDoesNotBecomeOwner(t *testing.T) {
	s, issuer := startWithAccess(t)
	admin := s.withToken(issuer.Token("admin"))
	s.withToken(issuer.Token("editor")).must(200, "POST", pruneMain, groupDocuments("shop", "a"))
	admin.must(200, "POST", pruneMain, groupDocuments("shop", "a", "b"))
	admin.must(409, "POST", pruneMain, groupDocuments("bank", "c"))
}

func TestEmergencyDuringRollout(t *testing.T) {
	s, files := startWithSet(t), editFiles("clients: [till, ", "clients: [kiosk, till, ")
	rollout := s.must(202, "POST", pruneMain+"&"+serverFirst[1:], files, yamlHeader).header.Get("Location")
	s.must(200, "DELETE", tillDocument, "")
	s.must(409, "POST", pruneMain+"&"+serverFirst[1:], files, yamlHeader)
	s.must(200, "POST", rollout+"/complete", "")
	diff(t, "objects", []string{"client/shop/store/stock/till"}, s.refusal(pruneMain+"&"+serverFirst[1:], files).Objects)
}

// TestManyRevocations revokes more than the record of a set can list.
func TestManyRevocations(t *testing.T) {
	s, clients := start(t), ""
	s.fleet()
	for i := range 501 {
		clients += fmt.Sprintf("{name: c%03d, app: till}, ", i)
	}
	s.must(200, "POST", pruneMain, setDocuments(clients, "a", "b"), yamlHeader)
	s.must(200, "POST", "/v2/apply", setDocuments("", "a", "b"), yamlHeader)
	want := []string{"client/shop/store/a/c500", "client/shop/store/b/c500"}
	diff(t, "objects", want, s.refusal(pruneMain, setDocuments("{name: c500, app: till}", "a", "b")).Objects)
}

func TestRefusalNamesHeldRevocations(t *testing.T) {
	const held = "this refusal also holds back the revocation of client shop/store/stock/audit, client shop/store/stock/monitor: to revoke a client now, run `meshwright delete client`"
	s := startWithSet(t)
	s.must(200, "DELETE", tillDocument, "")
	for cause, edit := range map[string][]string{
		"a readmission":       nil,
		"an invalid document": {"port: 443", "prot: 443"},
		"a missing group":     {"name: tax, project: shop, group: store", "name: tax, project: shop, group: stor"},
	} {
		var p problem.Problem
		parseInto(t, s.do("POST", pruneMain, editFiles(append(edit, ", GET /b", "", " clients: [monitor],", "")...), yamlHeader).body, &p)
		diff(t, cause, held, p.Errors[len(p.Errors)-1].Message)
	}
}

func TestMoveAndRename(t *testing.T) {
	const pruneTeam, pruneRenamed = "/v2/apply?prune=true&set=team", "/v2/apply?prune=true&set=renamed"
	s, service := startWithSet(t), strings.Split(emergencyFiles, "\n---\n")[1]
	rest := editFiles(service+"\n---\n", "")
	bundle := func() string { return s.must(200, "GET", "/v2/clusters/acme~edge-1/bundle", "").body }
	before := bundle()

	effects := s.refusal(pruneMain, rest).Effects
	diff(t, "the advice for the old set", "if a document has moved to another apply set, don't confirm this: apply that set first", effects[len(effects)-1])
	diff(t, "the new set", &problem.Losses{
		Summary: overwrite, Effects: []string{"service shop/store/stock would be taken over from apply set main"}, Objects: []string{"service/shop/store/stock"},
	}, s.refusal(pruneTeam+"&confirm=true", service))
	s.must(200, "POST", pruneTeam+"&confirm=service/shop/store/stock", service, yamlHeader)
	diff(t, "the bundle after the takeover", before, bundle())
	s.refusal(pruneMain, emergencyFiles)
	s.must(200, "POST", pruneMain, rest, yamlHeader)
	diff(t, "the bundle after the move", before, bundle())

	s.must(200, "DELETE", tillDocument, "")
	diff(t, "a rename after an emergency", []string{
		"client shop/store/stock/till would get back access that was revoked outside the apply set at revision " + s.currentRevision() + ": make the same revocation in the files",
		"service shop/store/stock would be taken over from apply set team",
	}, s.refusal(pruneRenamed, service).Effects)
	s.refusal(pruneRenamed+"&confirm=service/shop/store/stock", service)
	s.must(200, "POST", pruneRenamed+"&confirm=service/shop/store/stock", strings.Replace(service, "[till, ", "[", 1), yamlHeader)
	diff(t, "the old name", "Ready: no cluster is affected", fmt.Sprint(s.applySet("team").State, ": ", s.applySet("team").Message))
	diff(t, "the deleted client", []string{"client/shop/store/stock/till"}, s.refusal(pruneRenamed, service).Objects)
}

func TestSetNameHasOneOwner(t *testing.T) {
	const refused = "409 apply set main belongs to another team: choose another name, or ask an admin"
	const owned = "409 apply set main belongs to #editor: choose another name, or free the name by moving or pruning the set's documents"
	const binding = `[{"apiVersion": "meshwright.io/v1", "kind": "RoleBinding", "metadata": {"name": "b"}, "spec": {"role": "viewer", "project": "*", "subjects": [{"user": "ann"}]}}]`
	shopA, shopB := groupDocuments("shop", "a"), groupDocuments("shop", "b")
	for name, test := range map[string]struct{ first, firstFiles, second, secondFiles, want string }{
		"a tenant after the platform":          {"admin", binding, "editor", shopA, refused},
		"the platform after a tenant":          {"editor", shopA, "admin", binding, owned},
		"the platform in the tenant's project": {"editor", shopA, "admin", shopB, owned},
		"a tenant in the platform's documents": {"admin", shopA, "editor", shopB, refused},
		"two tenants":                          {"editor", shopA, "editor-elsewhere", groupDocuments("bank", "a"), refused},
		"an admin with the tenant's files":     {"editor", shopA, "admin", groupDocuments("shop", "a", "b"), "unchanged group shop/a\ncreated group shop/b"},
		"the owner with other files":           {"editor", shopA, "editor", shopB, "created group shop/b\ndeleted group shop/a"},
		"an admin frees the name":              {"editor", shopA, "admin", "# nothing\n", "deleted group shop/a"},
	} {
		t.Run(name, func(t *testing.T) {
			s, issuer := startWithAccess(t)
			s.withToken(issuer.Token(test.first)).must(200, "POST", pruneMain, test.firstFiles)
			diff(t, "the second apply", strings.Replace(test.want, "#", issuer.URL+"#", 1), s.withToken(issuer.Token(test.second)).do("POST", pruneMain+"&confirm=true", test.secondFiles).report(t))
		})
	}
}

// TestLabelDoesNotTakeSetName checks that a tenant who once used a name can't lock out its next owner.
func TestLabelDoesNotTakeSetName(t *testing.T) {
	s, issuer := startWithAccess(t)
	shop, bank := s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	bank.must(200, "POST", pruneMain, groupDocuments("bank", "a"))
	bank.must(200, "POST", pruneMain+"&confirm=true", "# nothing\n")
	shop.must(200, "POST", pruneMain, groupDocuments("shop", "a"))

	bank.must(200, "POST", "/v2/apply", groupDocuments("bank", "a"))
	bank.must(200, "PATCH", "/v2/projects/bank/groups/a", mainLabel, mergePatchHeader)
	shop.must(200, "POST", pruneMain, groupDocuments("shop", "a", "b"))
	bank.must(403, "POST", "/v2/apply?set=other&confirm=group/shop/a", groupDocuments("shop", "a"))
}

// TestEditOutsideSetWarns makes changes that the set's next apply would undo.
func TestEditOutsideSetWarns(t *testing.T) {
	const want = "apply set shop owns service shop/production/basket: unless its files have the same change, its next apply will undo it"
	s := start(t)
	s.fleet()
	service := closedGroupURL + "/services/basket"
	for entry, body := range map[string]string{"/clients/basket": `{}`, "/routes/slow": `{"timeout":"9s"}`} {
		if r := s.must(200, "POST", "/v2/apply?set=shop", basketDocument(webEntry)); strings.Contains(r.body, "SetMustFollow") {
			t.Errorf("the set's own apply is warned: %s", r.body)
		}
		if r := s.must(201, "PUT", service+entry, body); !strings.Contains(fmt.Sprint(r), want) {
			t.Errorf("%s: got %v", entry, r)
		}
	}
}

// TestEditOfFleetDocumentWarns is like TestEditOutsideSetWarns, for the documents outside groups.
func TestEditOfFleetDocumentWarns(t *testing.T) {
	s := start(t)
	files := yamlDocument("Cluster", "name: c", "") + "\n---\n" + yamlDocument("LogicalCloud", "name: l, project: p", "namespace: p")
	s.must(200, "POST", "/v2/apply?set=fleet", files, "Content-Type: application/yaml")
	for _, test := range []struct {
		url, spec string
		isDrift   bool
	}{
		{"/v2/clusters/c", `{"network":"n1"}`, false}, // the next apply keeps a value that its files omit
		{"/v2/clusters/c", `{"planned":true}`, true},
		{"/v2/projects/p/logical-clouds/l", `{"namespace":"q"}`, true},
	} {
		r := s.must(200, "PATCH", test.url, `{"spec":`+test.spec+`}`, mergePatchHeader)
		diff(t, "a warning for "+test.spec, test.isDrift, strings.Contains(r.body, `"name":"SetMustFollow"`))
	}
}
