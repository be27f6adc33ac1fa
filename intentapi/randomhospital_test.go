package intentapi_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
)

// randomEdit returns h with up to three settings of the known ways, or with their usual values.
func randomEdit(random *rand.Rand, h, usual hospital) hospital {
	for range 1 + random.IntN(3) {
		ways := [][]way{openingWays(), harmlessWays(), nil}[random.IntN(3)]
		if ways != nil {
			h = h.with(ways[random.IntN(len(ways))].settings)
		} else if names := slices.Sorted(maps.Keys(h)); len(names) > 0 {
			name := names[random.IntN(len(names))]
			h = h.with(hospital{name: usualHospital.with(usual)[name]})
		}
	}
	return h
}

// hasSidecarsOnly reports whether the oracle can judge h, which it can't for ambient pods, pods without a proxy, and filters.
func (h hospital) hasSidecarsOnly() bool {
	return !slices.ContainsFunc([]string{"ambient", "mesh: no", "EnvoyFilter", "kind: Sidecar"}, func(word string) bool {
		return strings.Contains(h.documents(), word)
	})
}

// allowedProbes returns the calls into namespace emr that st allows, today and on a cluster that is added later.
func allowedProbes(t *testing.T, s *server, st *state.State) map[string]bool {
	st = fleettest.ApplyDocuments(t, st, hospitalCluster("later", "future", hospitalGateways))
	allowed := map[string]bool{}
	for _, cluster := range []string{"dc-1", "later"} {
		o := newOracle(t, s.snapshots.Build(st, intent.ClusterPath("edge", cluster)))
		for _, p := range hospitalProbes() {
			if o.allows(p, cluster) {
				allowed[cluster+": "+p.String()] = true
			}
		}
	}
	return allowed
}

// TestRandomEditsOpenNothing makes random edits as an editor. An admin applies some of the refused ones, so that the documents keep changing.
func TestRandomEditsOpenNothing(t *testing.T) {
	servers := hospital{"serverPlacement": "clusters: [dc-1], " + onFutureClusters}
	for name, usual := range map[string]hospital{"HTTP": servers, "TCP": tcpHospital.with(servers)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			random := seeds.Rand(t)
			staff := startStaffedHospital(t, usual, protectedEMR)
			s, h := staff.ops, usual
			const apply = "/v2/apply?set=main&prune=true&" + confirmEverything
			before := allowedProbes(t, s, s.store.State())
			counts := map[string]int{}
			for range 120 {
				next := randomEdit(random, h, usual)
				if !next.hasSidecarsOnly() {
					continue
				}
				status := s.do("POST", apply, next.documents(), yamlHeader).status
				isByAdmin := status == 403 && random.IntN(2) == 0
				if isByAdmin {
					status = staff.admin.do("POST", apply, next.documents(), yamlHeader).status
				}
				if status >= 500 {
					t.Fatalf("status %d for %v", status, next)
				} else if status != 200 {
					continue
				}

				after := allowedProbes(t, s, s.store.State())
				gained := slices.DeleteFunc(slices.Sorted(maps.Keys(after)), func(call string) bool { return before[call] })
				if len(gained) > 0 && !isByAdmin {
					t.Fatalf("an editor has allowed %d calls, such as %s, by changing\n%v to\n%v", len(gained), gained[0], h, next)
				}
				counts[fmt.Sprintf("admin %t, gain %t", isByAdmin, len(gained) > 0)]++
				h, before = next, after
				checkRevocationsPass(t, s)
			}
			if counts["admin false, gain false"] == 0 || counts["admin true, gain true"] == 0 {
				t.Errorf("the edits prove nothing: %v", counts)
			}
			t.Log(counts)
		})
	}
}

// TestBlockingNeedsNoApprover deletes clients that stay in their service, blocked: one has DENY rules, and one hides a group-wide client.
func TestBlockingNeedsNoApprover(t *testing.T) {
	for _, authorization := range []string{"clients", "audit", "open"} {
		t.Run(authorization, func(t *testing.T) {
			h := hospital{
				"records":    "authorization: " + authorization + ",",
				"reports":    "{name: reports, project: billing, group: prod, deny: [{ports: [8080]}]},",
				"reportsApp": "ledger",
				"newClient":  "{name: monitor, allow: [GET /health]}",
			}
			checkRevocationsPass(t, startStaffedHospital(t, h, protectedEMR).ops)
		})
	}
}

// checkRevocationsPass plans the deletion of each client of the protected services.
func checkRevocationsPass(t *testing.T, s *server) {
	st := s.store.State()
	for client := range st.ListStored(intent.KindClient, intent.ProjectPath("emr")) {
		var p response.Preview
		parseInto(t, s.must(200, "DELETE", client.Path.URL()+"?dryRun=true", "").body, &p)
		if len(p.NeedsApproval) > 0 {
			t.Fatalf("deleting %s needs approval: %q, with these documents:\n%s", client.Path, p.NeedsApproval, s.must(200, "GET", "/v2/export", "").body)
		}
	}
}
