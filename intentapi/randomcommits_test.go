package intentapi_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// A draft is the content of a repository: the fields of each client, keyed by "OWNER APP", and the routes of each
// service, keyed by its name. The owner of a group-wide client is "group".
type draft map[string]string

var randomApps = []string{"till", "kiosk"}

// edited returns a copy of d with one random edit.
func (d draft) edited(roll fleettest.Dice) draft {
	pick := func(all ...string) string { return all[roll("choice", len(all))] }
	next, owner := maps.Clone(d), pick("stock", "stock", "stock", "pay", "group")
	client := owner + " " + pick("till", "till", "kiosk")
	calls := slices.DeleteFunc([]string{"GET /a/1", "GET /a/*", "PUT /a/*", "'* /a/1'", "GET /b"}, func(string) bool { return roll("omit", 2) == 0 })
	switch kind := roll("edit", 10); {
	case kind == 0:
		delete(next, client)
	case kind == 1:
		next[client] = ""
	case kind == 2:
		next[pick("stock", "pay")] = pick("", slowRoute, "routes: [{name: v, split: [{weight: 100, version: {labels: {version: v2}}}]}]")
	case kind == 3 && owner != "group":
		next[client] = "deny: [" + pick("PUT *", "GET /b") + "]"
	case kind < 7 && strings.Contains(d[client], ","):
		next[client] = d[client][:strings.LastIndex(d[client], ",")] + "]"
	case len(calls) > 0:
		next[client] = "allow: [" + strings.Join(calls, ", ") + "]"
	}
	return next
}

func (d draft) writeTo(r *repository) {
	clients := func(owner string) string {
		var list []string
		for _, app := range randomApps {
			if fields, isClient := d[owner+" "+app]; isClient {
				list = append(list, "{name: "+app+", "+fields+"}")
			}
		}
		return "clients: [" + strings.Join(list, ", ") + "], " + d[owner]
	}
	r.group("prod", clients("group"))
	r.service("stock", clients("stock"))
	r.service("pay", clients("pay"))
}

type callStatus struct {
	isDeclared, works bool
	isEarly           bool // see isEarlyCall
}

// isEarlyCall reports whether the rollout that adds the client has not reached all clusters on the call's way. The call may
// still work through a group-wide client, or through the route of another client in its namespace, until that client is revoked.
func isEarlyCall(st *state.State, q why.Question) bool {
	client := q.Service + "/clients/" + intent.Path(q.Client)
	server := q.Cluster
	if q.Service.Name() == "pay" {
		server = intent.ClusterPath("edge", "dc-1")
	}
	lacksOwnClient := st.ForCluster(q.Cluster).Stored(client) == nil || st.ForCluster(server).Stored(client) == nil
	return st.ForCluster(q.Cluster).Get(client) == nil || (st.Stored(client) != nil && lacksOwnClient)
}

// evaluateCalls judges sample calls from the objects that are generated for the clusters on their way.
func evaluateCalls(t *testing.T, st *state.State) map[why.Question]callStatus {
	assigned := why.QueryContext{State: st, IsPast: true, CanSee: func(intent.Path, ...intent.Path) bool { return true }}
	assigned.Confirmed = func(clusters ...intent.Path) map[intent.Path]why.Confirmation {
		out := map[intent.Path]why.Confirmation{}
		for _, cluster := range clusters {
			out[cluster] = why.Confirmation{Revision: st.Revision()}
		}
		return out
	}
	assigned.ExplainUnknown = func(intent.Path, intent.Revision) string { return "" }

	calls := map[why.Question]callStatus{}
	for service := range st.List(intent.KindService, "") {
		for _, app := range randomApps {
			for _, request := range [][2]string{{"GET", "/a/1"}, {"GET", "/a/2"}, {"PUT", "/a/1"}, {"GET", "/b"}} {
				for _, shop := range []string{"shop-1", "shop-3"} {
					q := why.Question{Client: app, Service: service.Path, Cluster: intent.ClusterPath("edge", shop), Method: request[0], Path: request[1]}
					e, err := why.Explain(t.Context(), assigned, q)
					if err != nil {
						t.Fatal(err)
					}
					calls[q] = callStatus{why.Allows(st, q), e.Verdict == response.VerdictAllowed, isEarlyCall(st, q)}
				}
			}
		}
	}
	return calls
}

// TestRandomCommits makes random commits and reverts while rollouts advance and are aborted. A call that works, and is still
// declared, must keep working. A write that counts as a revocation must take effect everywhere, and allow no new call.
func TestRandomCommits(t *testing.T) {
	for _, seed := range fleettest.FleetSeeds() {
		t.Run(fmt.Sprint("fleet-seed=", seed), func(t *testing.T) {
			r, roll := newRepository(t), fleettest.SeededDice(seed)
			stored := draft{"stock till": "", "pay till": ""}
			stored.writeTo(r)
			r.apply(200)
			previous, before := stored, evaluateCalls(t, r.store.State())

			for range 120 {
				old, next := r.store.State(), stored.edited(roll)
				var result reply
				switch active, kind := old.ActiveRollouts(), roll("kind", 12); {
				case len(active) > 0 && kind < 3:
					action := []string{"/promote", "/promote", "/abort"}[kind]
					result = r.do("POST", string(active[0].Path)+action, "")
					r.do("POST", string(active[0].Path)+"/forget", "")
					t.Log(action, result.status)
				case kind == 3:
					next = previous
					fallthrough
				default:
					next.writeTo(r)
					if result = r.do("POST", "/v2/apply?confirm=true&"+withStrategy(firstShop)[1:], r.folder()); result.status < 300 {
						previous, stored = stored, next
					}
					t.Log(next, result.status)
				}
				if result.status >= 500 {
					t.Fatal(result.body)
				}
				if r.store.State().Revision() != old.Revision() {
					after := evaluateCalls(t, r.store.State())
					compareCalls(t, before, after, strings.Contains(result.body, string(warning.RevocationImmediate)), len(r.store.State().ActiveRollouts()) == 0)
					before = after
				}
			}
			if len(r.store.State().Rollouts()) == 0 {
				t.Error("no rollout has started")
			}
		})
	}
}

func compareCalls(t *testing.T, before, after map[why.Question]callStatus, isRevocation, isSettled bool) {
	for q, is := range after {
		was := before[q]
		isWithdrawn := was.isDeclared && !is.isDeclared
		mustKeepWorking := was.works && is.isDeclared && (!isRevocation || !was.isEarly)
		switch {
		case mustKeepWorking && !is.works:
			t.Fatalf("a declared call has stopped working: %+v", q)
		case isRevocation && is.works && (!was.works || isWithdrawn):
			t.Fatalf("a call that was %+v works after a revocation: %+v", was, q)
		case isSettled && is.works != is.isDeclared:
			t.Fatalf("without a rollout, a call is %+v: %+v", is, q)
		}
	}
}
