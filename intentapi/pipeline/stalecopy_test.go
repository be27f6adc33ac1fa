package pipeline

import (
	"fmt"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func staleCopyWarning(clusters string) []string {
	return []string{"on " + clusters + ": if a bundle was applied, its copies keep allowing the access that this change revokes, and the status may not show that: " +
		"set delivery: xds in the cluster record, and delete the copies; see docs/integrations/istiod.md#remove-copies-from-the-api-server"}
}

// directCluster returns the operation that prepares cluster i for an istiod that connects directly to the hub.
func (h hub) directCluster(i int, delivery v1.Delivery) intent.Op {
	spec := fleettest.ClusterSpec(i)
	spec.Delivery, spec.Authorities, spec.AllowUnauthenticated = delivery, []string{fmt.Sprintf("c%d.example", i)}, true
	return fleettest.PutOp(h.t, fleettest.ClusterPath(i), spec, "index", fmt.Sprint(i))
}

// acknowledge stores status for cluster c0.
func (h hub) acknowledge(status intent.ClusterStatus) {
	h.t.Helper()
	status.Cluster = fleettest.ClusterPath(0)
	if err := h.Run(rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{status}}); err != nil {
		h.t.Fatal(err)
	}
}

var (
	fromAgent  = intent.ClusterStatus{Agent: &intent.AgentStatus{Report: &intent.AgentReport{}}}
	fromIstiod = intent.ClusterStatus{Snapshot: &intent.Acknowledgment{Version: "v", Revision: 1, At: fleettest.Epoch}}
	confirmed  = Options{Consent: Consent{ToAll: true}}
)

// TestStaleCopyWarningByCluster revokes a rule of the service on c0.
func TestStaleCopyWarningByCluster(t *testing.T) {
	direct := func(i int, delivery v1.Delivery) func(hub) {
		return func(h hub) { h.MustApply(h.t, h.directCluster(i, delivery)) }
	}
	for name, test := range map[string]struct {
		prepare func(hub)
		want    []string
	}{
		"delivery both":        {direct(0, v1.DeliverBoth), staleCopyWarning("c0")},
		"delivery xds":         {direct(0, v1.DeliverXDS), nil},
		"delivery bundle":      {direct(0, v1.DeliverBundle), nil},
		"the client's cluster": {direct(1, v1.DeliverBoth), nil},
		"no direct istiod":     {func(hub) {}, nil},
		"an istiod that needs no allowUnauthenticated": {func(h hub) { h.acknowledge(fromIstiod) }, staleCopyWarning("c0")},
		"an agent": {func(h hub) {
			direct(0, v1.DeliverBoth)(h)
			h.acknowledge(fromAgent)
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHub(t)
			test.prepare(h)
			if got := warning.Strings(h.mustSubmit(confirmed, fleettest.RemoveOp(service+"/clients/c/access-points/ap")).Warnings); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

// TestFirstClientRevokesNothing adds a client to a service that has none. That deletes the policy that denied all calls.
func TestFirstClientRevokesNothing(t *testing.T) {
	h := newHub(t)
	h.MustApply(t, h.directCluster(0, v1.DeliverBoth), intent.Op{Method: intent.Delete, Path: service + "/clients/c", Cascade: true})
	if got := warning.Strings(h.mustSubmit(confirmed, fleettest.PutOp(t, service+"/clients/c", fleettest.ClientSpec())).Warnings); len(got) > 0 {
		t.Errorf("got the warnings %q, want none", got)
	}
}

// TestStaleCopyWarningByWrite changes the intents of a cluster whose bundle duplicates xDS.
func TestStaleCopyWarningByWrite(t *testing.T) {
	rule, external := service+"/clients/c/access-points/ap", service.Parent()+"/external-services/pay"
	client := intent.Op{Method: intent.Delete, Path: service + "/clients/c", Cascade: true}
	for name, test := range map[string]struct {
		op      intent.Op
		options Options
		want    []string
	}{
		"a deleted client":             {client, confirmed, staleCopyWarning("c0")},
		"a dry run":                    {client, Options{DryRun: true}, staleCopyWarning("c0")},
		"a rollout":                    {fleettest.RemoveOp(external), Options{Consent: confirmed.Consent, Strategy: inWaves.Strategy}, staleCopyWarning("c0")},
		"a deleted external service":   {fleettest.RemoveOp(external), confirmed, staleCopyWarning("c0")},
		"a new rule":                   {fleettest.PutOp(t, rule+"2", fleettest.AccessPointSpec("PUT")), confirmed, nil},
		"an update, which xDS shadows": {fleettest.PutOp(t, rule, fleettest.AccessPointSpec("PUT")), confirmed, nil},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHub(t)
			h.MustApply(t, h.directCluster(0, v1.DeliverBoth), fleettest.PutOp(t, external, &v1.ExternalServiceSpec{
				App: "server", Labels: map[string]string{"app": "server0"}, ExternalServiceName: "pay.example.com", Port: 443, Protocol: "TLS",
			}))
			if got := warning.Strings(h.mustSubmit(test.options, test.op).Warnings); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

// TestLeftoverCopyWarning checks the warning for a change of delivery, and that it stays short for many clusters.
func TestLeftoverCopyWarning(t *testing.T) {
	leftoversOn := func(clusters string) []string {
		return []string{"on " + clusters + ": if an earlier bundle was applied, delete its Istio objects from the API server, because they would keep " +
			"allowing access that you revoke later; see docs/integrations/istiod.md#remove-copies-from-the-api-server"}
	}
	h := newHub(t)
	check := func(what string, want []string, first, count int, delivery v1.Delivery) {
		t.Helper()
		var ops []intent.Op
		for i := range count {
			ops = append(ops, h.directCluster(first+i, delivery))
		}
		if got := warning.Strings(h.mustSubmit(confirmed, ops...).Warnings); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", what, got, want)
		}
	}
	check("from both", leftoversOn("c0"), 0, 1, v1.DeliverXDS)
	check("again", nil, 0, 1, v1.DeliverXDS)
	check("to bundle", nil, 0, 1, v1.DeliverBundle)
	h.acknowledge(fromAgent)
	check("with an agent", nil, 0, 1, v1.DeliverXDS)
	check("new clusters", nil, 10, 50, v1.DeliverXDS)
	check("many to bundle", nil, 10, 50, v1.DeliverBundle)
	check("many from bundle", leftoversOn("50 clusters (c10 and others)"), 10, 50, v1.DeliverXDS)
}
