package pipeline

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/resource"
)

func staleCopyWarning(clusters string) []string {
	return []string{"on " + clusters + ": this change deletes objects that control access, and they stay in effect wherever a bundle was applied: " +
		"apply the new bundle with pruning; see `meshwright help tasks/bundles#changes-that-need-pruning`"}
}

// directCluster returns the operation that prepares cluster i for an istiod that connects directly to the hub.
func (h hub) directCluster(i int, delivery v1.Delivery) intent.Op {
	spec := fleettest.ClusterSpec(i)
	spec.Delivery, spec.ConfigSourceHosts, spec.AllowUnauthenticated = delivery, []string{fmt.Sprintf("c%d.example", i)}, true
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

// TestStaleCopyWarningByCluster deletes the service on c0.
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
		"delivery bundle":      {direct(0, v1.DeliverBundle), staleCopyWarning("c0")},
		"the client's cluster": {func(h hub) { h.MustApply(h.t, h.directCluster(0, v1.DeliverXDS), h.directCluster(1, v1.DeliverBoth)) }, nil},
		"no sign of a bundle":  {func(hub) {}, nil},
		"only a bundle": {func(h hub) {
			spec := fleettest.ClusterSpec(0)
			spec.Delivery = v1.DeliverBundle
			h.MustApply(h.t, fleettest.PutOp(h.t, fleettest.ClusterPath(0), spec, "index", "0"))
		}, staleCopyWarning("c0")},
		"an istiod that needs no allowUnauthenticated": {func(h hub) { h.acknowledge(fromIstiod) }, staleCopyWarning("c0")},
		"an installer": {func(h hub) {
			direct(0, v1.DeliverBundle)(h)
			h.acknowledge(intent.ClusterStatus{Installer: &intent.InstallerStatus{Acknowledgment: *fromIstiod.Snapshot}})
		}, nil},
		"an agent": {func(h hub) {
			direct(0, v1.DeliverBoth)(h)
			h.acknowledge(fromAgent)
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHub(t)
			test.prepare(h)
			if got := warning.Strings(h.mustSubmit(confirmed, intent.Op{Method: intent.Delete, Path: service, Cascade: true}).Warnings); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

// TestChangesThatNeedPruning edits the documents of a cluster whose istiod connects directly to the hub.
func TestChangesThatNeedPruning(t *testing.T) {
	const documents = `{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: mill}, spec: {configSourceHosts: [mill.example], allowUnauthenticated: true, dataPlane: PLANE}}
---
{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: default},
  spec: {namespace: default, apps: {ledger: {labels: {app: ledger}}}, placements: [{apps: [ledger, till, intern], clusters: [mill]}]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: ledger}, spec: {port: 80, targetPort: 80, protocol: HTTP, FIELDS}}`
	pruning := []warning.Name{warning.PruningRequired}
	for name, test := range map[string]struct {
		plane, before, after string
		want                 []warning.Name
	}{
		"the first client":  {"sidecar", "clients: []", "clients: [till]", nil},
		"the last client":   {"sidecar", "clients: [{name: till, allow: [GET /a]}]", "clients: []", nil},
		"peers and ports":   {"sidecar", "openPorts: [90]", "callsBetweenReplicas: deny", nil},
		"an audited client": {"sidecar", "authorization: audit, clients: [till, intern]", "authorization: audit, clients: [till]", nil},
		"a deny rule":       {"sidecar", "clients: [{name: till, deny: [DELETE /*]}]", "clients: [till]", pruning},
		"open":              {"sidecar", "clients: [till]", "authorization: open", pruning},
		"audit":             {"sidecar", "clients: [till]", "authorization: audit, clients: [till]", pruning},
		"ambient pods":      {"ambient", "clients: [till, intern]", "clients: [till]", []warning.Name{warning.BundleRequired}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHub(t)
			var got []warning.Name
			for _, fields := range []string{test.before, test.after} {
				var ops []intent.Op
				for _, d := range fleettest.ParseDocuments(t, strings.NewReplacer("PLANE", test.plane, "FIELDS", fields).Replace(documents)) {
					ops = append(ops, fleettest.DocumentOps(t, d)...)
				}
				got = nil
				for _, w := range h.mustSubmit(confirmed, append(ops, h.State().DeleteOmittedEntries(ops)...)...).Warnings {
					got = append(got, w.Name)
				}
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

// TestClosingPolicyNeedsPruning removes the policy that closes a namespace from a cluster whose bundle is applied by hand.
func TestClosingPolicyNeedsPruning(t *testing.T) {
	const documents = `{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: mill, labels: {tier: mill}}, spec: {delivery: bundle}}
---
{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: default},
  spec: {namespace: default, undeclared: deny, placements: [{apps: [till], selector: {tier: mill}}]}}`
	for name, edit := range map[string]*strings.Replacer{
		"reopening":        strings.NewReplacer("undeclared: deny, ", ""),
		"another label":    strings.NewReplacer("labels: {tier: mill}", "labels: {tier: old}"),
		"another selector": strings.NewReplacer("selector: {tier: mill}", "selector: {tier: new}"),
	} {
		h := newHub(t)
		var got []warning.Warning
		for _, text := range []string{documents, edit.Replace(documents)} {
			var ops []intent.Op
			for _, d := range fleettest.ParseDocuments(t, text) {
				ops = append(ops, fleettest.DocumentOps(t, d)...)
			}
			got = h.mustSubmit(confirmed, ops...).Warnings
		}
		if !slices.Contains(warning.Strings(got), staleCopyWarning("mill")[0]) {
			t.Errorf("%s: got %q", name, warning.Strings(got))
		}
	}
}

// TestStaleCopyWarningByWrite changes the intents of a cluster whose bundle duplicates xDS.
func TestStaleCopyWarningByWrite(t *testing.T) {
	rule, external := service+"/clients/c/rules/ap", service.Parent()+"/external-services/pay"
	const callsUnreported = "the rollout won't notice calls that this change breaks in its first wave, because the cluster record does not set reportFailedCalls: see `meshwright help tasks/cluster#reports-of-failed-calls`"
	const heldRemoval = "the change to externalservice p/g0/pay may remove access, which each cluster keeps until its wave; to remove a client from all clusters at once, run `meshwright delete client`"
	client := intent.Op{Method: intent.Delete, Path: service + "/clients/c", Cascade: true}
	for name, test := range map[string]struct {
		op      intent.Op
		options Options
		want    []string
	}{
		"a deleted client":             {client, confirmed, nil},
		"a dry run":                    {fleettest.RemoveOp(external), Options{DryRun: true}, staleCopyWarning("c0")},
		"a rollout":                    {fleettest.RemoveOp(external), Options{Consent: confirmed.Consent, Strategy: inWaves.Strategy}, append(staleCopyWarning("c0"), heldRemoval, callsUnreported)},
		"a deleted external service":   {fleettest.RemoveOp(external), confirmed, staleCopyWarning("c0")},
		"a new rule":                   {fleettest.PutOp(t, rule+"2", fleettest.ClientRuleSpec("PUT")), confirmed, nil},
		"an update, which xDS shadows": {fleettest.PutOp(t, rule, fleettest.ClientRuleSpec("PUT")), confirmed, nil},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHub(t)
			h.MustApply(t, h.directCluster(0, v1.DeliverBoth), fleettest.PutOp(t, external, &v1.ExternalServiceSpec{
				App: "server", Labels: map[string]string{"app": "server0"}, Host: "pay.example.com", Port: 443, Protocol: "TLS",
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
		return []string{"on " + clusters + ": if an earlier bundle was applied, delete its Istio objects from the API server, because they would stay " +
			"in effect after you delete their intents; see `meshwright help tasks/delivery#remove-copies-from-the-api-server`"}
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

func TestNoStaleCopyIsRuledOut(t *testing.T) {
	t.Run("intents", func(t *testing.T) { checkNoStaleCopyIsRuledOut(t, fleettest.RandomEdits(t, 200)) })
	t.Run("records", func(t *testing.T) { checkNoStaleCopyIsRuledOut(t, fleettest.RandomRecordEdits(t, 20)) })
}

func checkNoStaleCopyIsRuledOut(t *testing.T, edits iter.Seq[fleettest.Edit]) {
	found := 0
	for e := range edits {
		w := &write{diff: diff.New(e.Old, e.New, e.Changes)}
		effects, _ := w.diff.Effects(t.Context())
		for _, effect := range effects {
			for _, c := range effect.Objects {
				if !needsPruning(c) || !slices.ContainsFunc(effect.Clusters, w.mayHaveStaleCopies) {
					continue
				}
				found++
				owner := resource.OwnerOf(c.Old.Annotations)
				warns := func(unit intent.Path) bool {
					return (unit == owner || unit.Kind() == intent.KindDrainingRoute) && w.mayLeaveStaleCopies(unit)
				}
				if !slices.ContainsFunc(w.diff.Units(), warns) {
					t.Fatalf("%s leaves a stale copy of %s without a warning", e.Name, c.Old.Name)
				}
			}
		}
	}
	if found == 0 {
		t.Error("no write left a stale copy")
	}
}

func TestAddressesChangeNoPolicy(t *testing.T) {
	compared := 0
	for e := range fleettest.RandomRecordEdits(t, 40) {
		if !changesOnlyEndpoints(e.Changes) {
			continue
		}
		effects, _ := diff.New(e.Old, e.New, e.Changes).Effects(t.Context())
		for _, effect := range effects {
			for _, c := range effect.Objects {
				compared++
				if o := cmp.Or(c.New, c.Old); o.Type.IsSecurityPolicy() || needsPruning(c) {
					t.Fatalf("%s changes %s %s", e.Name, o.Type.Kind, o.Name)
				}
			}
		}
	}
	if compared == 0 {
		t.Error("no address changed an object")
	}
}

// TestHarmlessWriteComparesNoObjects edits the record of a cluster whose units all keep their objects.
func TestHarmlessWriteComparesNoObjects(t *testing.T) {
	const documents = `{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: mill},
  spec: {region: REGION, delivery: bundle, gateways: [{name: in, role: ingress, addresses: [192.0.2.1]}]}}
---
{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: default},
  spec: {namespace: default, undeclared: deny, apps: {ledger: {labels: {app: ledger}}}, placements: [{apps: [ledger], clusters: [mill]}]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: ledger},
  spec: {port: 80, targetPort: 80, protocol: HTTP, expose: {hosts: [ledger.example.com]}}}
---
{apiVersion: meshwright.io/v1, kind: ExternalService, metadata: {name: bank},
  spec: {app: ledger, host: bank.example.com, port: 443, protocol: TLS}}`
	inRegion := func(region string) []intent.Op {
		return slices.Concat(fleettest.ParseWrites(t, strings.Replace(documents, "REGION", region, 1))...)
	}
	store := fleettest.NewMemoryStore()
	store.MustApply(t, inRegion("eu")...)

	w := &write{diff: diff.New(store.MustChange(t, inRegion("us")...))}
	if units := w.diff.Units(); len(units) != 3 {
		t.Fatalf("the write affects %v, want three units", units)
	}
	for _, unit := range w.diff.Units() {
		if w.mayLeaveStaleCopies(unit) {
			t.Errorf("%s may leave stale copies", unit)
		}
	}
}
