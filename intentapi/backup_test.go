package intentapi_test

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

// restorePath returns the URL path for restoring a backup.
func (s *server) restorePath() string { return "/v2/backup?store=" + s.store.State().StoreID() }

// backup downloads a backup, and checks its checksum.
func (s *server) backup() string {
	s.t.Helper()
	r := s.must(200, "GET", "/v2/backup", "")
	content, sum := r.body[:len(r.body)-sha256.Size], r.body[len(r.body)-sha256.Size:]
	if want := sha256.Sum256([]byte(content)); sum != string(want[:]) {
		s.t.Error("the backup does not end with the SHA-256 of its content")
	}
	if id := s.store.State().StoreID(); r.header.Get("Meshwright-Store") != id || id == "" {
		s.t.Errorf("Meshwright-Store %q, want %q", r.header.Get("Meshwright-Store"), id)
	}
	return r.body
}

// content returns the store's objects, without the metadata that a restore changes.
func (s *server) content() any {
	s.t.Helper()
	return s.must(200, "GET", "/v2/export", "").decoded(s.t)
}

// startWithHistoryGap restores a backup into a different store that is already in use, so that the store's
// history does not include the backup's history.
func startWithHistoryGap(t *testing.T, backup string) *server {
	s := start(t)
	s.fleet()
	s.must(200, "POST", s.restorePath()+"&confirm=true", backup)
	return s
}

func TestRestore(t *testing.T) {
	s := start(t)
	s.fleet()
	backup, content, id := s.backup(), s.content(), s.store.State().StoreID()
	lastWrite := s.store.State().Time().UTC().Format(time.RFC3339)
	withVersion := s.must(200, "GET", adapterService, "").body // only EMCO's bodies contain the version
	s.must(200, "PATCH", servicePath, strings.Replace(serviceBody, "8080", "9090", 1))
	s.must(200, "DELETE", clientPath+"?cascade=true", "")
	s.must(201, "PUT", acmePrefix+"new", emptySpec)
	changed := s.content()

	want := `{"revision":11,"backup":{"store":"` + id + `","revision":7},"created":2,"replaced":1,"deleted":0,` +
		`"warnings":[{"name":"RestoreKeepsClusters","message":"the restore keeps the clusters that were registered after the backup: acme/new"}]}`
	undone := []string{
		"client shop/production/basket/web would be recreated",
		"rule shop/production/basket/web/read would be recreated",
		"service shop/production/basket would be reverted",
	}
	diff(t, "without confirmation", undone, s.do("POST", s.restorePath(), backup).losses(t))
	diff(t, "dry run", parse(t, strings.TrimSuffix(want, "}")+`,"needsConfirmation":`+encode(t, undone)+"}"), s.must(200, "POST", s.restorePath()+"&dryRun=true", backup).decoded(t))
	diff(t, "after a dry run", changed, s.content())

	events := s.events(t.Context(), "")
	r := s.must(200, "POST", s.restorePath()+"&confirm=true", backup)
	diff(t, "restore", parse(t, want), r.decoded(t))
	diff(t, "Meshwright-Revision", "11", r.header.Get("Meshwright-Revision"))
	if e := next(t, events); !strings.Contains(e.Data, `"path":"`+servicePath+`"`) || !strings.Contains(e.Data, `"name":"read"`) || e.ID != "11" {
		t.Errorf("the event is %+v, want a single event for the service with its entries", e)
	}

	for _, event := range []string{`"msg":"audit".*"method":"GET","path":"/v2/backup".*"revision":7`, `"msg":"audit".*"method":"POST","path":"/v2/backup".*"revision":11`} {
		if !regexp.MustCompile(event).MatchString(s.log.String()) {
			t.Errorf("the log lacks %s", event)
		}
	}

	// The restore gives the object a new version, so a client with an older version must read it again.
	s.must(412, "PUT", servicePath, serviceBody, `If-Match: "8"`)
	if r := s.must(200, "GET", servicePath, "", `If-None-Match: "5"`); r.header.Get("ETag") != `"11"` {
		t.Errorf("the service is %s at %s", r.body, r.header.Get("ETag"))
	}
	if s.must(200, "GET", adapterService, "").body == withVersion {
		t.Errorf("the service has its old version: %s", withVersion)
	}

	again := s.must(200, "POST", s.restorePath()+"&confirm=true", backup)
	diff(t, "once more", parse(t, `{"revision":11,"backup":{"store":"`+id+`","revision":7},"created":0,"replaced":0,"deleted":0,`+
		`"warnings":[{"name":"RestoreKeepsClusters","message":"the restore keeps the clusters that were registered after the backup: acme/new"}]}`), again.decoded(t))
	s.must(200, "DELETE", acmePrefix+"new", "")
	diff(t, "after a restore", content, s.content())

	empty := start(t)
	r = empty.must(200, "POST", empty.restorePath()+"&confirm=true", backup)
	diff(t, "into another store", parse(t, `{"revision":1000000008,"backup":{"store":"`+id+`","revision":7},"created":6,"replaced":0,"deleted":0,"warnings":`+encode(t, []warning.Warning{
		warning.New(warning.RestoreLosesWrites, "", "the backup's last write was at "+lastWrite+", and later decisions are lost: quarantines, retirements, revoked agents and tokens, removed role bindings, removed clients, and CA rotations. "+
			"Repeat them now, starting with the quarantines: until then, a stolen cluster can connect and obtain a mesh CA"),
		warning.New(warning.TrustDomainChanged, "", "a cluster whose trust domain changed after the backup has its earlier trust domain again, and other clusters will refuse its calls: "+
			"repeat that change, for example by quarantining the cluster and releasing it with --new-trust-domain"),
		warning.New(warning.UpdatesPaused, "", "an agent that received changes after the backup was taken keeps those changes and pauses updates, until you write the changes again or run `meshwright cluster resume`; for an installer, run `meshwright bundle install --once --accept-new-source` instead"),
	})+"}"), r.decoded(t))
	diff(t, "another store's objects", content, empty.content())
}

// TestTrustDomainWarnings checks what each write says that changes a cluster's identity, or brings one back.
func TestTrustDomainWarnings(t *testing.T) {
	s := start(t)
	const shop = acmePrefix + "shop"
	put := func(status int, spec string) any {
		t.Helper()
		return s.must(status, "PUT", shop, `{"spec":{`+spec+`}}`).warnings(t)
	}
	put(201, `"trustDomain":"one.example"`)
	backup := s.backup()
	put(200, `"trustDomain":"two.example"`)
	diff(t, "a restore without confirmation", []string{"cluster acme/shop would be reverted, and its trust domain would change from two.example to one.example"},
		s.do("POST", s.restorePath(), backup).losses(t))
	diff(t, "the restore", []any{"the restore changes the trust domain of acme/shop, so other clusters refuse pods that were started with the newer trust domain: if there are any, set trustDomain in the cluster record again"},
		s.must(200, "POST", s.restorePath()+"&confirm=true", backup).warnings(t))

	s.must(200, "DELETE", shop, "")
	diff(t, "a reverted deletion", []any{"cluster acme/shop: the cluster regains trust domain one.example, so its previous mesh CA is admitted again: " +
		"if that CA's key may be compromised, quarantine the cluster and release it with --new-trust-domain"}, put(201, ""))

	s.must(200, "PUT", urlOf(shop)+"/retirement", "")
	s.must(200, "DELETE", shop, "")
	diff(t, "a retired cluster's name", []any{"cluster acme/shop: the cluster had trust domain one.example before it was retired, and now has cluster.local: " +
		"other clusters refuse pods that still have the old identity; see `meshwright help tasks/cluster#changing-a-trust-domain`", keptRetirement("acme/shop")}, put(201, ""))
}

// TestRestoreRefuses checks that a damaged backup, or a restore addressed to another store, changes nothing.
func TestRestoreRefuses(t *testing.T) {
	s := start(t)
	s.fleet()
	backup := s.backup()
	s.must(200, "DELETE", accessPath, "")
	before := s.store.State()
	for at := 0; at < len(backup); at += 7 {
		flipped := []byte(backup)
		flipped[at] ^= 0x10
		for what, body := range map[string]string{"cut": backup[:at], "flipped": string(flipped)} {
			if r := s.do("POST", s.restorePath(), body); r.status != 400 || !strings.Contains(r.body, "cannot read the backup: ") {
				t.Errorf("%s at byte %d: %d %s", what, at, r.status, r.body)
			}
		}
	}
	s.must(400, "POST", s.restorePath(), backup+"x")
	s.must(400, "POST", "/v2/backup", backup)
	s.must(400, "POST", s.restorePath()+"&dryRun=perhaps", backup)
	other := s.must(409, "POST", "/v2/backup?store=0f1e2d3c", backup)
	if !strings.Contains(other.body, before.StoreID()) {
		t.Errorf("the refusal does not name this store: %s", other.body)
	}
	if s.store.State() != before {
		t.Error("a refused restore changed the store")
	}
	s.must(200, "POST", s.restorePath()+"&confirm=true", backup)

	small := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.MaxBackup = 100 })
	small.must(413, "POST", small.restorePath(), backup)
}

func TestBackupHead(t *testing.T) {
	s := start(t)
	r := s.raw("HEAD", "/v2/backup", "")
	diff(t, "HEAD", []string{"200", "", s.store.State().StoreID()}, []string{fmt.Sprint(r.status), r.body, r.header.Get("Meshwright-Store")})
}
