package server

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestFactsWaitForTheirFormat checks that a new fact is stored only after the store's upgrade, even if the facts never change.
func TestFactsWaitForTheirFormat(t *testing.T) {
	m := newMemoryStore()
	m.MemoryStore = fleettest.NewMemoryStoreFrom(state.Initial())
	m.apply(t, cluster(t, "a"))
	h := startServer(t, m)
	cluster := clusterPath("a")
	gateway := intent.WorkloadFacts{Service: &intent.ServiceFacts{HidesCallers: true}}
	facts, err := intent.CBOREncoding.Marshal(intent.ClusterFacts{Kubernetes: &intent.KubernetesFacts{
		Workloads: []intent.WorkloadFacts{gateway},
		Routing:   []intent.RoutingFacts{{Kind: "ServiceEntry", Ports: []intent.EntryPort{{Port: 443}}}},
	}})
	if err != nil {
		t.Fatal(err)
	}

	// Like an agent, report sends the facts only if the hub asks for them. It returns the stored fact.
	report := func() bool {
		t.Helper()
		request := &agentpb.ReportRequest{FactsDigest: agentpb.Digest(facts)}
		answer, err := h.server.recordReport(cluster, request, "")
		if answer.GetNeedsFacts() {
			request.Facts = facts
			_, err = h.server.recordReport(cluster, request, "")
		}
		if err != nil {
			t.Fatal(err)
		}
		flush := rules.Command{Kind: rules.Acknowledge, At: fleettest.Epoch, Acknowledgments: h.tracker.TakeAcknowledgments()}
		if err := h.store.Run(flush); err != nil {
			t.Fatal(err)
		}
		return h.store.State().Facts(cluster).Facts.Kubernetes.Workloads[0].Service.HidesCallers
	}

	if report() {
		t.Error("a store in format 1 contains the fact")
	}
	if _, err := h.store.Propose(t.Context(), &state.Outcome{Format: state.Format5, At: fleettest.Epoch}); err != nil {
		t.Fatal(err)
	}
	if !report() {
		t.Error("the upgraded store lacks the fact")
	}

	entries := func() int { return len(h.store.State().Facts(cluster).Facts.Kubernetes.Routing) }
	if entries() > 0 {
		t.Error("a store in format 5 contains the ServiceEntry")
	}
	if _, err := h.store.Propose(t.Context(), &state.Outcome{Format: state.Format6, At: fleettest.Epoch}); err != nil {
		t.Fatal(err)
	}
	if report(); entries() == 0 {
		t.Error("a store in format 6 lacks the ServiceEntry")
	}
}

func TestEndsAccessWaitsForItsFormat(t *testing.T) {
	m := newMemoryStore()
	m.MemoryStore = fleettest.NewMemoryStoreFrom(state.Initial())
	m.apply(t, cluster(t, "a"))
	h := startServer(t, m)
	cluster := clusterPath("a")

	// Like an agent, report sends the full report only if the hub asks for it. It returns what the store then knows.
	report := func() bool {
		t.Helper()
		answer, err := h.server.recordReport(cluster, &agentpb.ReportRequest{Digest: "digest", Abridged: true}, "")
		if answer.GetNeedsFullReport() {
			_, err = h.server.recordReport(cluster, &agentpb.ReportRequest{Digest: "digest", EndsAccess: true}, "")
		}
		if err != nil {
			t.Fatal(err)
		}
		flush := rules.Command{Kind: rules.Acknowledge, At: fleettest.Epoch, Acknowledgments: h.tracker.TakeAcknowledgments()}
		if err := h.store.Run(flush); err != nil {
			t.Fatal(err)
		}
		return h.store.State().EndsAccessOffline(cluster)
	}

	if report() {
		t.Error("a store in format 1 says that the agent ends access")
	}
	if _, err := h.store.Propose(t.Context(), &state.Outcome{Format: state.Format5, At: fleettest.Epoch}); err != nil {
		t.Fatal(err)
	}
	if !report() {
		t.Error("the upgraded store doesn't say that the agent ends access")
	}
}
