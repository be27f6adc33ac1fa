package health_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

const onAdminPath = `{"rules": [{"to": [{"operation": {"paths": ["/admin"]}}]}]}`

// A keptFleet has a client on cluster 1, whose calls go to equivalent clusters that all keep the policy no-admin.
type keptFleet struct {
	clusters int
	action   v1.Action
	spec     string // of the policy; if it is empty, there is none

	intents func(*intents)
	facts   func(cluster int, f *intent.ClusterFacts, server *intent.WorkloadFacts) // optional, like intents
}

func (k keptFleet) state(t testing.TB) *state.State {
	digest, rules := resource.PolicyRules([]byte(k.spec))
	m := newStore(t, func(i *intents) {
		if k.spec != "" {
			i.service.KeptPolicies = []v1.KeptPolicy{{Name: "no-admin", Action: k.action, Digest: digest}}
		}
		servers := []int{0}
		for n := 2; n < k.clusters; n++ {
			other := fleettest.ClusterSpec(n)
			other.Region, other.Zone = i.server.Region, i.server.Zone
			i.more = append(i.more, fleettest.PutOp(t, fleettest.ClusterPath(n), other))
			servers = append(servers, n)
		}
		i.group.Placements[0].Clusters = fleettest.ClusterRefs(servers...)
		if k.intents != nil {
			k.intents(i)
		}
	})

	var statuses []intent.ClusterStatus
	for n := range k.clusters {
		f := healthyFacts(m.State(), fleettest.ClusterPath(n))
		if w := serverFacts(f, false); w != nil && k.spec != "" {
			w.ForeignPolicies = []intent.PolicyFacts{{
				Kind: "AuthorizationPolicy", Namespace: "shop", Name: "no-admin", Action: string(k.action), HasRules: true, Digest: digest,
			}}
			f.Kubernetes.Rules = []intent.RulesFacts{{Digest: digest, Spec: rules}}
			if k.facts != nil {
				k.facts(n, f, w)
			}
		}
		data, _ := intent.CBOREncoding.Marshal(f)
		f, err := intent.DecodeClusterFacts(data)
		if err != nil {
			t.Fatal(err)
		}
		if f.Kubernetes != nil {
			statuses = append(statuses, report(fleettest.ClusterPath(n), f, fleettest.Epoch)...)
		}
	}
	acknowledge(t, m, statuses...)
	return m.State()
}

func askForPath(path string) why.Question {
	return why.Question{Client: "p/g0/client", Service: fleettest.ServicePath(0, 0), Cluster: fleettest.ClusterPath(1), Method: "GET", Path: path}
}

// TestForeignRules asks about /admin and about another path. Each answer must be right, or unknown.
func TestForeignRules(t *testing.T) {
	type change = func(int, *intent.ClusterFacts, *intent.WorkloadFacts)
	withRules := func(text string) change {
		return func(_ int, f *intent.ClusterFacts, _ *intent.WorkloadFacts) {
			f.Kubernetes.Rules[0].Spec = []byte(text)
		}
	}
	withWorkload := func(edit func(*intent.WorkloadFacts)) change {
		return func(_ int, _ *intent.ClusterFacts, w *intent.WorkloadFacts) { edit(w) }
	}
	on := func(only int, edit change) change {
		return func(cluster int, f *intent.ClusterFacts, w *intent.WorkloadFacts) {
			if cluster == only {
				edit(cluster, f, w)
			}
		}
	}
	withoutPolicy := withWorkload(func(w *intent.WorkloadFacts) { w.ForeignPolicies = nil })
	withoutAgent := func(_ int, f *intent.ClusterFacts, _ *intent.WorkloadFacts) { f.Kubernetes = nil }
	withoutList := func(i *intents) { i.service.KeptPolicies = nil }
	onlyItems := func(i *intents) {
		rule := &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{"/items"}, Methods: []string{"GET"}}
		i.more = append(i.more, fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/c/rules/items", rule))
	}
	withSecond := func(action, spec string) change {
		digest, rules := resource.PolicyRules([]byte(spec))
		return func(_ int, f *intent.ClusterFacts, w *intent.WorkloadFacts) {
			second := w.ForeignPolicies[0]
			second.Name, second.Action, second.Digest = "second", action, digest
			w.ForeignPolicies = append(w.ForeignPolicies, second)
			f.Kubernetes.Rules = append(f.Kubernetes.Rules, intent.RulesFacts{Digest: digest, Spec: rules})
		}
	}
	onKey := func(value string) string {
		return `{"rules":[{"when":[{"key":"request.headers[key]","values":["` + value + `"]}]}]}`
	}
	manyRules := `{"rules":[` + strings.Repeat("{},", 199) + "{}]}"
	many := strings.Repeat("{},", 99) + "{}"
	const unknown = "unknown unknown"

	for name, c := range map[string]struct {
		keptFleet
		offline  intent.Path
		isTenant bool // the reader may read the service, but not the cluster's bundle
		want     string
		hides    string
	}{
		"a DENY":            {want: "refused allowed"},
		"an unlisted DENY":  {keptFleet: keptFleet{intents: withoutList}, want: "refused allowed"},
		"a CUSTOM":          {keptFleet: keptFleet{action: v1.Custom}, want: "unknown allowed"},
		"an ALLOW":          {keptFleet: keptFleet{action: v1.Allow, intents: onlyItems}, want: "allowed allowed"},
		"a missing ALLOW":   {keptFleet: keptFleet{action: v1.Allow, intents: onlyItems, facts: withoutPolicy}, want: "refused allowed"},
		"an unseen ALLOW":   {keptFleet: keptFleet{action: v1.Allow, intents: onlyItems, facts: withoutAgent}, want: "unknown allowed"},
		"an audit's ALLOW":  {keptFleet: keptFleet{action: v1.Allow, intents: func(i *intents) { i.service.Authorization = v1.AuthorizeAudit }}, want: "allowed refused"},
		"an unseen audit":   {keptFleet: keptFleet{action: v1.Allow, facts: withoutAgent, intents: func(i *intents) { i.service.Authorization = v1.AuthorizeAudit }}, want: unknown},
		"a tenant's policy": {isTenant: true, want: "refused allowed"},
		"the root's policy": {
			keptFleet: keptFleet{intents: withoutList, facts: withWorkload(func(w *intent.WorkloadFacts) { w.ForeignPolicies[0].Namespace = "istio-system" })},
			isTenant:  true, want: "refused allowed", hides: "no-admin",
		},

		"missing on one server":      {keptFleet: keptFleet{facts: on(9, withoutPolicy)}, want: "unknown allowed"},
		"a liar among the servers":   {keptFleet: keptFleet{facts: on(9, withRules("{}"))}, want: "unknown allowed"},
		"a liar as the first server": {keptFleet: keptFleet{facts: on(0, withRules("{}"))}, want: "unknown allowed"},
		"one server is offline":      {offline: fleettest.ClusterPath(9), want: unknown},
		"one server has no agent":    {keptFleet: keptFleet{facts: on(9, withoutAgent)}, want: unknown},

		"no agents": {keptFleet: keptFleet{facts: withoutAgent}, want: unknown},
		"an old agent": {want: unknown, keptFleet: keptFleet{facts: func(_ int, f *intent.ClusterFacts, w *intent.WorkloadFacts) {
			f.Kubernetes.Rules, w.ForeignPolicies[0].Digest = nil, ""
		}}},
		"omitted rules": {keptFleet: keptFleet{facts: withRules("")}, want: unknown},
		"some pods":     {keptFleet: keptFleet{facts: withWorkload(func(w *intent.WorkloadFacts) { w.ForeignPolicies[0].IsPartial = true })}, want: unknown},
		"two istiods": {want: unknown, keptFleet: keptFleet{facts: withWorkload(func(w *intent.WorkloadFacts) {
			w.ForeignPolicies = append(w.ForeignPolicies, w.ForeignPolicies[0])
		})}},
		"another pod port": {want: unknown, keptFleet: keptFleet{
			intents: func(i *intents) { i.service.Ports[0].TargetPort = 0 },
			facts:   withWorkload(func(w *intent.WorkloadFacts) { w.Service.Ports[0].TargetPorts = []int{9090} }),
		}},
		"a TCP port": {want: unknown, keptFleet: keptFleet{
			intents: func(i *intents) { i.service.Ports[0].Protocol = "TCP" },
			facts:   withWorkload(func(w *intent.WorkloadFacts) { w.Service.Ports[0].Protocol = "" }),
		}},
		"an alias": {want: unknown, keptFleet: keptFleet{facts: func(_ int, f *intent.ClusterFacts, _ *intent.WorkloadFacts) {
			f.Meshes[0].TrustDomainAliases = []string{"old.example"}
		}}},

		"not JSON":        {keptFleet: keptFleet{facts: withRules("{")}, want: unknown},
		"a null rule":     {keptFleet: keptFleet{facts: withRules(`{"rules":[null]}`)}, want: unknown},
		"a newer field":   {keptFleet: keptFleet{facts: withRules(`{"rules":[{"unless":[]}]}`)}, want: unknown},
		"too long":        {keptFleet: keptFleet{facts: withRules(onAdminPath + strings.Repeat(" ", intent.MaxRulesBytes))}, want: unknown},
		"too many pairs":  {keptFleet: keptFleet{facts: withRules(`{"rules":[{"from":[` + many + `],"to":[` + many + `]}]}`)}, want: unknown},
		"too many in all": {keptFleet: keptFleet{spec: manyRules, facts: withSecond("DENY", manyRules)}, want: unknown},
		"a new install": {want: unknown, keptFleet: keptFleet{facts: withWorkload(func(w *intent.WorkloadFacts) {
			w.ForeignPolicies, w.AwaitsPolicies = nil, true
		})}},
		"a WorkloadEntry": {keptFleet: keptFleet{facts: withWorkload(func(w *intent.WorkloadFacts) { w.HasWorkloadEntry = true })}, want: unknown},
		"two API keys": {want: unknown, keptFleet: keptFleet{
			spec: onKey("revoked"), facts: withSecond("ALLOW", onKey("good")),
			intents: func(i *intents) { i.service.Authorization = v1.AuthorizeAudit },
		}},
		"an escape code": {keptFleet: keptFleet{facts: withRules(`{"rules":[{"when":[{"key":"k","values":["\u001b[2J"]}]}]}`)}, want: unknown, hides: "[2J"},
		"an API key":     {keptFleet: keptFleet{spec: `{"rules":[{"when":[{"key":"request.headers[key]","notValues":["sesame"]}]}]}`}, want: unknown, hides: "sesame"},
	} {
		c.clusters = 12
		if c.action == "" {
			c.action = v1.Deny
		}
		if c.spec == "" {
			c.spec = onAdminPath
		}
		st := c.state(t)
		examiner := &health.CallExaminer{
			State: st,
			CanSee: func(_ intent.Path, intents ...intent.Path) bool {
				return !c.isTenant || len(intents) == 0 || intents[0].Project() == fleettest.ServicePath(0, 0).Project()
			},
			Report: func(p intent.Path) *health.Report {
				return health.NewEvaluator(st, fleettest.Epoch, nil).Report(p, p != c.offline)
			},
		}
		admin, other := explainAs(t, examiner, examiner.CanSee, askForPath("/admin")), explainAs(t, examiner, examiner.CanSee, askForPath("/items"))
		if got := fmt.Sprint(admin.Verdict, " ", other.Verdict); got != c.want {
			t.Errorf("%s: got %s, want %s\n%s%s", name, got, c.want, describeCall(admin), describeCall(other))
		}
		if text, _ := json.Marshal(admin); c.hides != "" && strings.Contains(string(text), c.hides) {
			t.Errorf("%s: the answer has %q: %s", name, c.hides, text)
		}
	}
}

// TestCallKeysOfForeignRules checks that a shop is examined by itself if its rules differ, even under the same digest, but
// not for the calls to another service.
func TestCallKeysOfForeignRules(t *testing.T) {
	st := keptFleet{clusters: 5, action: v1.Deny, spec: onAdminPath, facts: func(cluster int, f *intent.ClusterFacts, _ *intent.WorkloadFacts) {
		if cluster == 4 {
			f.Kubernetes.Rules[0].Spec = []byte("{}")
		}
	}}.state(t)
	examiner := health.CallExaminer{State: st, Load: func(...intent.Path) {}, Report: func(p intent.Path) *health.Report { return reportOf(st, p) }}
	honest, same, liar := fleettest.ClusterPath(2), fleettest.ClusterPath(3), fleettest.ClusterPath(4)
	service := st.Get(fleettest.ServicePath(0, 0))
	other := &intent.Object{Path: fleettest.ServicePath(0, 1), Spec: fleettest.ServiceSpec(1)}
	for _, subject := range []*intent.Object{nil, service, other} {
		if keys := examiner.Keys(subject, honest, same, liar); keys[honest] != keys[same] || (keys[honest] == keys[liar]) != (subject == other) {
			t.Errorf("for %v, the keys are %q", subject, keys)
		}
	}
}

// BenchmarkForeignRules explains a call that can reach 10,000 shops. As in a hub, the clusters' findings are cached.
func BenchmarkForeignRules(b *testing.B) {
	for name, spec := range map[string]string{"none": "", "kept": onAdminPath} {
		b.Run(name, func(b *testing.B) {
			st := keptFleet{clusters: 10_000, action: v1.Deny, spec: spec}.state(b)
			cache := new(health.Cache)
			for b.Loop() {
				evaluator, reports := health.NewEvaluator(st, fleettest.Epoch, cache), map[intent.Path]*health.Report{}
				examiner := &health.CallExaminer{State: st, CanSee: readAllOn, Report: func(p intent.Path) *health.Report {
					if reports[p] == nil {
						reports[p] = evaluator.Report(p, true)
					}
					return reports[p]
				}}
				if e := explainQuestion(b, examiner, askForPath("/items")); e.Verdict != response.VerdictAllowed {
					b.Fatal(describeCall(e))
				}
			}
		})
	}
}
