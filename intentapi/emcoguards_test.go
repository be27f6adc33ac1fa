package intentapi_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
)

// TestExemptWrites checks that deletions that explicitly name their objects, and writes from EMCO's
// orchestrator, only cause a warning.
func TestExemptWrites(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(201, "POST", edge1+"/labels", `{"clusterLabel":"shop"}`)
	s.must(200, "PUT", groupPath, groupSelecting(`"shop":""`))
	diff(t, "EMCO's label", []string{`299 - "` + shopEmpty + `"`, `299 - "` + basketOpen + `"`, `299 - "` + webCut + `"`}, lastOf(s.must(204, "DELETE", edge1+"/labels/shop", "").header.Values("Warning"), 3))
	s.must(201, "POST", edge1+"/labels", `{"clusterLabel":"shop"}`)
	var done struct{ Warnings []string }
	parseInto(t, s.must(200, "POST", "/v2/transactions", `{"operations":[{"method":"DELETE","path":"`+adapterService+`","cascade":true}]}`).body, &done)
	diff(t, "a transaction of deletions", []string{basketOpen}, lastOf(done.Warnings, 1))
}

// TestEMCODeletionWarnings checks that a deletion that affects who may call a service returns warnings, even though
// its response has no body.
func TestEMCODeletionWarnings(t *testing.T) {
	s := start(t)
	s.fleet()
	s.patchSpec(edge1, `"delivery":"bundle"`)
	r := s.must(204, "DELETE", adapterService+"?cascade=true", "")
	diff(t, "warnings", []string{
		`299 - "on acme/edge-1: ` + pruningWarning + `"`,
		`299 - "on acme/edge-1, acme/edge-2: no intents would remain"`,
		`299 - "` + basketOpen + `"`,
	}, r.header.Values("Warning"))
}

// TestPruneKeepsLimits prunes the last access point of a client that is not in the apply set. This must not
// allow the client to make all requests.
func TestPruneKeepsLimits(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "POST", pruneMain, resourceAt(adapterAccess, storedRead))
	s.must(200, "POST", pruneMain+"&confirm=true", groupDocuments("shop", "a"))
	diff(t, "whether the client has access", false, strings.Contains(s.must(200, "GET", edge1URL+"/bundle", "").body, "/sa/web"))
}

// TestPruneEntryDuringRollout prunes an object that a rollout is creating.
func TestPruneEntryDuringRollout(t *testing.T) {
	s := start(t)
	s.fleet()
	route := resourceAt(adapterService+"/routing-rules/canary", adapterCanary)
	rollout := s.must(202, "POST", pruneMain+"&"+serverFirst[1:], route+resourceAt(adapterService+"/clients/guest", adapterClientBody)).header.Get("Location")
	diff(t, "effects", []string{"unchanged " + canaryPath, "deleted " + guestPath}, s.must(200, "POST", pruneMain, route).effects(t))
	diff(t, "rollout", "Progressing basket canary", s.outline(rollout))
}

// TestEMCOGuardedWrites removes the basket service's policies with each of EMCO's kinds of write that can be confirmed.
func TestEMCOGuardedWrites(t *testing.T) {
	t.Parallel()
	relabeled := strings.Replace(adapterServiceBody, "app=basket", "app=bakset", 1)
	ofService := []string{basketOpen, "to confirm by name: --confirm=service/shop/production/basket"}
	for _, c := range []struct {
		method, url, body string
		want              []string
	}{
		{"PUT", edge1, shopRecord(`"tier":"shpo"`), []string{shopEmpty, basketOpen, webCut, confirmShop}},
		{"PUT", adapterService, relabeled, ofService},
		{"POST", "/v2/transactions", tx(op("DELETE", adapterAccess), putOp(adapterService, relabeled)), ofService},
		{"POST", "/v2/apply", resourceAt(adapterService, relabeled), ofService},
	} {
		s := start(t)
		s.labeledFleet()
		before := s.store.State().Revision()
		diff(t, c.url, c.want, s.do(c.method, c.url, c.body).losses(t))
		var preview response.Preview
		parseInto(t, s.must(200, c.method, c.url+"?dryRun=true", c.body).body, &preview)
		diff(t, "the dry run of "+c.url, c.want, preview.NeedsConfirmation)
		s.must(412, c.method, c.url+"?confirm=true", c.body, "Meshwright-Lease: lost=1")
		diff(t, "the revision after the refusals", before, s.store.State().Revision())
		s.must(200, c.method, c.url+"?confirm=true", c.body)
		diff(t, "the revision after the confirmation", before+1, s.store.State().Revision())
	}
}

func TestEMCOKeepsQuarantine(t *testing.T) {
	t.Parallel()
	s := start(t)
	s.fleet()
	earlier := s.must(200, "GET", edge1, "").body
	s.quarantine()
	s.must(200, "PUT", edge1, earlier)
	s.must(409, "PUT", edge1+"?confirm=true", `{"spec":{"trustDomain":"elsewhere.example"}}`)
	s.must(409, "POST", "/v2/transactions?confirm=true", tx(op("DELETE", adapterGroup, `,"cascade":true`), op("DELETE", edge1)))
	diff(t, "the state", "Quarantined", syncWordOf(s.must(200, "GET", edge1URL+"/status", "").decoded(t)))
}
