package intentapi_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

const (
	shopPath    = clustersPath + "/edge-1"
	basketOpen  = "on acme/edge-1: anyone could call the pods with app=basket in shop, which would lose authorization and mutual TLS"
	confirmShop = "to confirm by name: --confirm=cluster/acme/edge-1"
	shopEmpty   = "on acme/edge-1: no intents would remain"
)

// shopRecord returns edge-1's cluster record. labels contains the fields of a JSON object.
func shopRecord(labels string) string {
	return `{"metadata":{"name":"edge-1","labels":{` + labels + `}},"spec":{"network":"n1","gateways":[{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]}]}}`
}

// groupSelecting returns the group from [server.fleet], with the basket app placed on the clusters that have
// label.
func groupSelecting(label string) string {
	return `{"metadata":{"name":"production"},"spec":{"namespace":"shop","placements":[{"app":"basket","selector":{"matchLabels":{` + label + `}}},
		{"app":"web","clusters":[{"clusterProvider":"acme","cluster":"edge-2"}]}],"serviceAccounts":{"web":"web"}}}`
}

const tierLabel, ringLabel = `"tier":"shop"`, `"ring":"one"`

// labeledFleet is like fleet, but gives edge-1 two labels and places the basket app by the first.
func (s *server) labeledFleet() {
	s.t.Helper()
	s.fleet()
	s.must(200, "PUT", shopPath, shopRecord(tierLabel+","+ringLabel))
	s.must(200, "PUT", groupPath, groupSelecting(tierLabel))
}

// losses returns the reasons why a rejected write needs confirmation.
func (r reply) losses(t testing.TB) (out []string) {
	t.Helper()
	var p problem.Problem
	if parseInto(t, r.body, &p); r.status != 409 || p.Type != problem.UnconfirmedType {
		t.Fatalf("the write did not need confirmation: %d %s", r.status, r.body)
	}
	for _, v := range p.Errors {
		out = append(out, v.Message)
	}
	return out
}

func withParameter(url, parameter string) string {
	if strings.Contains(url, "?") {
		return url + "&" + parameter
	}
	return url + "?" + parameter
}

// TestGuardedWrites removes the basket service's policies with each kind of write.
func TestGuardedWrites(t *testing.T) {
	type write struct{ method, url, body, header string }
	const asJSON = "Content-Type: application/json"
	mistyped, both := shopRecord(`"tier":"shpo"`), []string{shopEmpty, basketOpen, confirmShop}
	confirmBasket := "to confirm by name: --confirm=" + document.QualifiedName(servicePath)
	relabeled := strings.Replace(serviceBody, "app=basket", "app=bakset", 1)
	// earlier stores a mistake and corrects it. It returns the revision that had the mistake.
	earlier := func(s *server) string {
		s.must(200, "PUT", servicePath+"?confirm=true", relabeled)
		defer s.must(200, "PUT", servicePath+"?confirm=true", serviceBody)
		return s.currentRevision()
	}
	for name, test := range map[string]struct {
		prepare func(s *server) write
		want    []string
	}{
		"PUT": {func(*server) write { return write{"PUT", shopPath, mistyped, asJSON} }, both},
		"PATCH": {func(*server) write {
			return write{"PATCH", shortPath("documents", shopPath), `{"metadata":{"labels":{"tier":"shpo"}}}`, mergePatchHeader}
		}, both},
		"registration": {func(*server) write { return write{"POST", shopPath + "/bundle", mistyped, asJSON} }, both},
		"rollout": {func(*server) write {
			return write{"PUT", groupPath + withStrategy(`{"waves":[{"percent":100}]}`), groupSelecting(`"tier":"shpo"`), asJSON}
		}, []string{shopEmpty, basketOpen, confirmBasket}},
		"transaction": {func(*server) write {
			return write{"POST", "/v2/transactions", `{"operations":[{"method":"DELETE","path":"` + accessPath + `"},{"method":"PUT","path":"` + servicePath + `","body":` + relabeled + `}]}`, asJSON}
		}, []string{basketOpen, confirmBasket}},
		"prune": {func(s *server) write {
			s.must(200, "POST", "/v2/apply?set=shop", s.must(200, "GET", shortPath("documents", servicePath), "").body)
			return write{"POST", "/v2/apply?set=shop&prune=true", documentAt(tgPath, `{"spec":{}}`), asJSON}
		}, []string{"on acme/edge-1, acme/edge-2: no intents would remain", basketOpen, confirmBasket}},
		"rollback": {func(s *server) write {
			return write{"POST", shortPath("rollback", servicePath), `{"to":"` + earlier(s) + `"}`, asJSON}
		}, []string{basketOpen, confirmBasket}},
		"restore of a group": {func(s *server) write {
			return write{"POST", shortPath("rollback", groupPath) + "?cascade=true", `{"to":"` + earlier(s) + `"}`, asJSON}
		}, []string{basketOpen, confirmBasket}},
		"restore of a backup": {func(s *server) write {
			s.must(200, "PUT", shopPath+"?confirm=true", mistyped)
			backup := s.raw("GET", "/v2/backup", "")
			s.must(200, "PUT", shopPath, shopRecord(tierLabel))
			return write{"POST", "/v2/backup?store=" + backup.header.Get("Meshwright-Store"), backup.body, "Content-Type: application/octet-stream"}
		}, []string{"cluster acme/edge-1 would be reverted", shopEmpty, basketOpen}},
	} {
		t.Run(name, func(t *testing.T) {
			s := start(t)
			s.labeledFleet()
			w := test.prepare(s)
			revision := s.currentRevision()
			diff(t, "refusal", test.want, s.do(w.method, w.url, w.body, w.header).losses(t))
			var preview struct{ NeedsConfirmation []string }
			parseInto(t, s.must(200, w.method, withParameter(w.url, "dryRun=true"), w.body, w.header).body, &preview)
			diff(t, "dry run", test.want, preview.NeedsConfirmation)
			diff(t, "revision", revision, s.currentRevision())
			if r := s.do(w.method, withParameter(w.url, "confirm=true"), w.body, w.header); r.status >= 300 || s.currentRevision() == revision {
				t.Errorf("the confirmed write has no effect: %d %s", r.status, r.body)
			}
		})
	}
}

// TestExemptWrites checks that deletions that explicitly name their objects, and writes from EMCO's
// orchestrator, only cause a warning.
func TestExemptWrites(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(201, "POST", shopPath+"/labels", `{"clusterLabel":"shop"}`)
	s.must(200, "PUT", groupPath, groupSelecting(`"shop":""`))
	diff(t, "EMCO's label", []string{`299 - "` + shopEmpty + `"`, `299 - "` + basketOpen + `"`}, lastOf(s.must(204, "DELETE", shopPath+"/labels/shop", "").header.Values("Warning"), 2))
	s.must(201, "POST", shopPath+"/labels", `{"clusterLabel":"shop"}`)
	var done response.Transaction
	parseInto(t, s.must(200, "POST", "/v2/transactions", `{"operations":[{"method":"DELETE","path":"`+servicePath+`","cascade":true}]}`).body, &done)
	diff(t, "a transaction of deletions", []string{basketOpen}, lastOf(done.Warnings, 1))
}

func lastOf(list []string, n int) []string { return list[max(0, len(list)-n):] }

// TestGuardJudgesTheCommittedSet sends two writes that are each harmless on their own. The second write goes to
// a node that has not seen the first.
func TestGuardJudgesTheCommittedSet(t *testing.T) {
	store := &faultyStore{}
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = store })
	s.labeledFleet()
	behind := s.store.State()
	s.must(200, "PUT", groupPath, groupSelecting(ringLabel))
	store.paused.Store(behind)
	diff(t, "a write that has become harmful", []string{shopEmpty, basketOpen, confirmShop}, s.do("PUT", shopPath, shopRecord(tierLabel)).losses(t))
	store.paused.Store(behind)
	s.must(200, "PUT", shopPath, shopRecord(ringLabel)) // this write has become harmless
}

// TestGuardWithConcurrentWriters checks that many concurrent writes that affect the same pods all succeed.
func TestGuardWithConcurrentWriters(t *testing.T) {
	s := start(t)
	s.fleet()
	var writers sync.WaitGroup
	for i := range 64 {
		writers.Go(func() {
			body := fmt.Sprintf(`{"metadata":{"name":"read"},"spec":{"action":"ALLOW","url":["/%d"],"access":["GET"]}}`, i)
			if r := s.raw("PUT", accessPath, body); r.status != 200 {
				t.Errorf("writer %d: %d %s", i, r.status, r.body)
			}
		})
	}
	writers.Wait()
}

// TestGuardDuringRollout checks a write that is harmless for the stored objects, but harmful when combined with
// a rollout's objects.
func TestGuardDuringRollout(t *testing.T) {
	s := start(t)
	s.labeledFleet()
	s.must(202, "PUT", groupPath+serverFirst, strings.Replace(groupSelecting(ringLabel), `"web":"web"`, `"web":"front"`, 1))
	diff(t, "refusal", []string{shopEmpty, basketOpen, confirmShop}, s.do("PUT", shopPath, shopRecord(tierLabel)).losses(t))
}
