package guard

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/admission"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// TestRevocationsOpenNothing makes random edits that look like revocations: alone, with other changes in a rollout that is then
// aborted, during a rollout, and as deletions by name. It judges each by the objects that a cluster receives.
//
// With -v, it prints how many revocations it has tried. -shops sets the number of random shops.
func TestRevocationsOpenNothing(t *testing.T) {
	count := *shopCount
	if count == 0 && testing.Short() {
		count = 150
	}
	trial := newRevocationTrial(t)
	for _, seed := range append(seeds.New(cmp.Or(count, 2000)), foundSeeds...) {
		g := newShopGenerator(seed)
		s := g.shop()
		trial.seed = seed
		start := trial.apply(trial.empty, s, nil)
		if start.after == nil {
			continue
		}
		for range 3 {
			trial.revokeAlone(start, g.revoke(s))
		}
		trial.deleteEachClient(start)
		trial.revokeInRollout(start, g, g.revoke(s))
		if changed := g.change(s); changed.documents() != s.documents() {
			if running := trial.apply(start, changed, inWaves); running.after != nil {
				trial.revokeAlone(running, g.revoke(changed))
				trial.deleteEachClient(running)
			}
		}
	}

	t.Log(trial.counts)
	for _, kind := range []string{"revocations", "openings", "deletions", "blocked clients", "revocations before waves", "aborts"} {
		if trial.counts[kind] == 0 {
			t.Errorf("there were no %s, so the test proves little", kind)
		}
	}
}

// foundSeeds have each shown a fault that is rare among random shops.
var foundSeeds = []uint64{2262, 100549, 102893, 103821, 200688, 301599, 410575, 706129}

var shopCount = flag.Int("shops", 0, "the number of random shops in TestRevocationsOpenNothing")

// inWaves holds the servers' cluster.
var inWaves = &rules.RolloutPlan{Steps: []waves.Step{{Clusters: []string{"edge/edge"}}, {Clusters: []string{"edge/dc"}}}}

type revocationTrial struct {
	*testing.T
	seed   uint64
	cache  *snapshot.Cache
	counts map[string]int
	empty  commit // has only the clusters
}

func newRevocationTrial(t *testing.T) revocationTrial {
	clusters := fleettest.ApplyDocuments(t, state.New(),
		fleettest.FormatDocument("Cluster", "name: edge", "network: edge, trustDomain: edge.example")+
			fleettest.FormatDocument("Cluster", "name: dc", "network: dc, trustDomain: dc.example", `gateways: [
  {name: ew, role: eastwest, addresses: [192.0.2.1]},
  {name: in, role: ingress, serviceAccount: in, addresses: [192.0.2.2], tcpPorts: [{port: 8080, targetPort: 8080}, {port: 8081, targetPort: 8081}]}]`))

	return revocationTrial{T: t, cache: snapshot.New(snapshot.DefaultConfig()), counts: map[string]int{}, empty: commit{after: clusters}}
}

// A commit is an accepted write. Its zero value stands for a refused one.
type commit struct {
	*rules.Decision
	before, after *state.State
	story         string // all writes so far
}

func (trial revocationTrial) decide(last commit, story string, c rules.Command) commit {
	c.At, c.FindGains = fleettest.Epoch, FindGains
	d, err := rules.Decide(last.after, c)
	if err != nil {
		return commit{}
	}
	after, _, err := last.after.Apply(d.Outcome, c.At)
	if err != nil {
		trial.Fatal(err)
	}
	return commit{d, last.after, after, last.story + "\n=== " + story}
}

// apply replaces the documents, unless the hub would refuse the new ones.
func (trial revocationTrial) apply(last commit, s shop, plan *rules.RolloutPlan) commit {
	var ops []intent.Op
	for _, fields := range fleettest.ParseDocuments(trial, s.documents()) {
		objects, violations := document.Decode(fields)
		for _, o := range objects {
			if violations = append(violations, o.Violations...); len(violations) > 0 || o.Object.Validate() != nil {
				return commit{}
			}
			ops = append(ops, intent.Op{Method: intent.Put, Path: o.Object.Path, Object: o.Object})
		}
		if len(violations) > 0 {
			return commit{}
		}
	}
	ops = append(ops, last.after.DeleteOmittedEntries(ops)...)
	for _, kind := range []intent.Kind{intent.KindService, intent.KindIstioResource} {
		for o := range last.after.List(kind, "") {
			if !slices.Contains(intent.PathsOf(ops), o.Path) {
				ops = append(ops, intent.Op{Method: intent.Delete, Path: o.Path, Cascade: true})
			}
		}
	}
	c := trial.decide(last, fmt.Sprintf("apply, in waves: %t\n%s", plan != nil, s.documents()), rules.Command{Kind: rules.Transact, Ops: ops, Rollout: plan})
	if c.after == nil || len(c.Changes) == 0 || admission.Validate(trial.Context(), diff.New(c.before, c.Next, c.Changes), nil) != nil {
		return commit{}
	}
	return c
}

// revokeAlone checks that an edit which opens a call is no revocation, and needs a confirmation.
func (trial revocationTrial) revokeAlone(last commit, next shop) {
	c := trial.apply(last, next, nil)
	switch {
	case c.after == nil:
	case c.IsRevocation:
		trial.counts["revocations"]++
		trial.checkOpensNothing(c, c.before)
	case c.Reverted == "" && trial.findGain(c.before, c.after) != "":
		trial.counts["openings"]++
		if len(traffictest.Must(Losses(trial.Context(), diff.New(c.before, c.Next, c.Changes), nil, nil)).Effects) == 0 && liftsDenial(c) {
			trial.fail(c, "no confirmation is needed, although this opens "+trial.findGain(c.before, c.after))
		}
	}
}

// liftsDenial reports whether c removes a client or a DENY rule. The other edits that open a call say whom they admit.
func liftsDenial(c commit) bool {
	return slices.ContainsFunc(c.Changes, func(change state.Change) bool {
		isDenial := change.Path.Kind() == intent.KindClientRule && change.Old != nil && change.Old.ClientRuleSpec().Action == v1.Deny
		return change.New == nil && (isDenial || change.Path.Kind() == intent.KindClient)
	})
}

func (trial revocationTrial) deleteEachClient(last commit) {
	for client := range last.after.List(intent.KindClient, intent.ProjectPath("shop")) {
		ops := []intent.Op{{Method: intent.Delete, Path: client.Path, Cascade: true}}
		c := trial.decide(last, "delete "+document.Name(client.Path), rules.Command{Kind: rules.Transact, Ops: ops})
		if c.after == nil || !c.IsRevocation {
			trial.fail(last, "deleting "+document.Name(client.Path)+" is refused, or is no revocation")
			continue
		}
		trial.counts["deletions"]++
		trial.checkOpensNothing(c, c.before)
		if c.after.Get(client.Path) != nil {
			trial.counts["blocked clients"]++
			if !rules.IsBlockedClient(c.after, client.Path, FindGains) {
				trial.fail(c, "the client stays, but doesn't count as deleted")
			}
		}
	}
}

// revokeInRollout checks that the held clusters gain nothing, and lose at once what the edit alone would revoke.
func (trial revocationTrial) revokeInRollout(last commit, g shopGenerator, revoked shop) {
	limit, next := last.after, g.change(revoked)
	if alone := trial.apply(last, revoked, nil); alone.after != nil && alone.IsRevocation && g.chance(60) {
		limit, next = alone.after, g.tune(revoked)
	}
	c := trial.apply(last, next, inWaves)
	if c.after == nil || c.Rollout == "" {
		return
	}
	trial.counts["revocations before waves"] += min(1, len(c.RevokedFirst))
	trial.checkOpensNothing(c, limit)

	aborted := trial.decide(c, "abort", rules.Command{Kind: rules.ControlRollout, Control: &rules.RolloutControl{Rollout: c.Rollout, Action: waves.Abort}})
	if aborted.after == nil {
		trial.fail(c, "the abort is refused")
		return
	}
	trial.counts["aborts"]++
	trial.checkOpensNothing(aborted, limit)
}

func (trial revocationTrial) checkOpensNothing(c commit, before *state.State) {
	if call := trial.findGain(before, c.after); call != "" {
		trial.fail(c, "this opens "+call)
	}
}

func (trial revocationTrial) fail(c commit, message string) {
	trial.Errorf("RAPID_SEED=%d: %s%s", trial.seed, message, c.story)
}

// findGain describes a call to any pod of the servers' cluster that its objects admit in next and refuse in old, or returns "".
func (trial revocationTrial) findGain(old, next *state.State) string {
	cluster := old.Get(intent.ClusterPath("edge", "dc"))
	before, after := traffictest.DeliveredPolicies(trial.cache.Build(old, cluster.Path)), traffictest.DeliveredPolicies(trial.cache.Build(next, cluster.Path))
	seen := sets.New[string]()
	for _, o := range slices.Concat(before, after) {
		pods := &target{namespace: o.Namespace, labels: labelsOf(o)}
		if name := fmt.Sprint(pods.namespace, pods.labels); !seen.Has(name) {
			seen.Insert(name)
			call, isCertain := admit.Gain(policiesOfPods(before, pods), policiesOfPods(after, pods), cluster.ClusterSpec(), new(admit.Budget))
			if call != nil || !isCertain {
				return fmt.Sprint(call, " at ", name)
			}
		}
	}
	return ""
}

func policiesOfPods(policies []admit.Object, pods *target) []admit.Object {
	return slices.DeleteFunc(slices.Clone(policies), func(o admit.Object) bool {
		return o.Namespace != pods.namespace || !pods.isSelectedBy(labelsOf(o))
	})
}

// TestGuardReadsDeliveredPolicies checks that the policies which the guard generates for some pods admit exactly what the delivered ones do.
func TestGuardReadsDeliveredPolicies(t *testing.T) {
	trial := newRevocationTrial(t)
	for _, seed := range seeds.New(200) {
		trial.seed = seed
		c := trial.apply(trial.empty, newShopGenerator(seed).shop(), nil)
		if c.after == nil {
			continue
		}
		d := newPolicyDiff(diff.New(c.before, c.Next, c.Changes))
		for _, pods := range d.targets(d.diff.Units()) {
			own := d.protectionOf(c.after, pods, pods.clusters[0])
			own.policies = append(own.policies, applied.ClosingPolicies(c.after, pods.namespace, own.record)...)
			delivered := policiesOfPods(traffictest.DeliveredPolicies(trial.cache.Build(c.after, pods.clusters[0])), pods)
			if own.mayGain(own.policies, delivered) || own.mayGain(delivered, own.policies) {
				trial.fail(c, fmt.Sprint("the policies differ for ", pods.labels))
			}
		}
	}
}
