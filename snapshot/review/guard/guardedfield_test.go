package guard

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// TestEveryFieldIsGuarded is the twin of [effect.TestEveryFieldIsPlanned], which ensures that the changes cover all fields. It makes each
// change, undoes it, and removes each field that the change has written. If the generated objects then let a refused request pass,
// or lose TLS, the write must not be a revocation. It must also need confirmation, unless it writes a value that states the grant.
// testdata/fields-guarded.txt lists the writes that open something.
func TestEveryFieldIsGuarded(t *testing.T) {
	var report strings.Builder
	check := func(name string, before, after []map[string]any, statesGrant bool) {
		d, isRevocation := decideFleet(t, before, after)
		if d == nil {
			return
		}
		opened := findOpenings(d)
		if opened == "" {
			return
		}
		losses := traffictest.Must(Losses(t.Context(), d, nil, nil)).Effects
		switch {
		case isRevocation:
			t.Errorf("%s is a revocation, but %s", name, opened)
		case len(losses) > 0:
			fmt.Fprintf(&report, "%s\n  %s\n", name, strings.Join(losses, "\n  "))
		case statesGrant:
			fmt.Fprintf(&report, "%s\n  states the grant\n", name)
		default:
			t.Errorf("%s needs no confirmation, but %s", name, opened)
		}
	}

	for _, change := range traffictest.ReadFieldChanges(t) {
		before, after := traffictest.EditedFleet(t, change.Given), traffictest.EditedFleet(t, change.Given, change.Set)
		paths := slices.Sorted(maps.Keys(change.Set))
		check("set "+strings.Join(paths, ", "), before, after, change.Grants == traffictest.GrantsBySetting || change.Grants == traffictest.GrantsEitherWay)
		check("undo "+strings.Join(paths, ", "), after, before, change.Grants == traffictest.GrantsByUndoing || change.Grants == traffictest.GrantsEitherWay)
		for _, path := range paths {
			for _, field := range fieldPaths(path, change.Set[path]) {
				check("remove "+field, after, traffictest.EditedFleet(t, change.Given, change.Set, map[string]any{field: nil}), false)
			}
		}
	}
	golden.Check(t, "testdata/fields-guarded.txt", report.String())
}

// fieldPaths returns the paths of the fields that a value at path consists of.
func fieldPaths(path string, value any) (paths []string) {
	if _, err := strconv.Atoi(path[strings.LastIndex(path, ".")+1:]); err != nil && value != nil {
		paths = append(paths, path)
	}
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			paths = append(paths, fieldPaths(path+"."+key, value[key])...)
		}
	case []any:
		for i, item := range value {
			paths = append(paths, fieldPaths(path+"."+strconv.Itoa(i), item)...)
		}
	}
	return paths
}

// decideFleet returns the effect of replacing a fleet's documents, or nil if the hub rejects the new documents.
func decideFleet(t *testing.T, before, after []map[string]any) (d *diff.Diff, isRevocation bool) {
	for _, fields := range after {
		objects, violations := document.Decode(fields)
		isInvalid := func(o *document.Decoded) bool { return len(o.Violations) > 0 || o.Object.Validate() != nil }
		if len(violations) > 0 || slices.ContainsFunc(objects, isInvalid) {
			return nil, false
		}
	}
	store := fleettest.NewMemoryStore()
	store.MustApply(t, traffictest.FleetOps(t, store, before)...)
	command := rules.Command{Kind: rules.Transact, At: fleettest.Epoch, Ops: traffictest.FleetOps(t, store, after), FindGains: FindGains}
	decision, err := rules.Decide(store.State(), command)
	if errors.As(err, new(*intent.Error)) {
		return nil, false
	} else if err != nil {
		t.Fatal(err)
	}
	return diff.New(store.State(), decision.Next, decision.Changes), decision.RevokesInGroups
}

// A clusterView holds the objects that a cluster receives in one State.
type clusterView struct {
	state   *state.State
	record  *intent.Object
	objects []admit.Object
}

func newClusterView(d *diff.Diff, st *state.State, cluster intent.Path) clusterView {
	view := clusterView{state: st, record: st.Get(cluster)}
	for _, unit := range plan.ClusterUnits(st, cluster) {
		configs := d.Classifier(st, st.Get(unit), plan.AllParts).ClassOf(view.record).Output().Configs
		for i := range configs {
			view.objects = append(view.objects, admit.Object{Config: &configs[i]})
		}
	}
	return view
}

// findOpenings describes one request that is refused before d and can pass after it, or one loss of TLS. It returns "" if it finds none.
// Unlike the guard, it reads the generated objects. Routes don't count, because a caller can bypass its own proxy.
func findOpenings(d *diff.Diff) string {
	var found []string
	for cluster := range d.Old.List(intent.KindCluster, "") {
		if cluster.IsShutOut() || d.New.Get(cluster.Path).IsShutOut() { // it keeps its last configuration
			continue
		}
		before, after := newClusterView(d, d.Old, cluster.Path), newClusterView(d, d.New, cluster.Path)
		for service := range d.Old.List(intent.KindService, "") {
			hasWaypoint := plan.WaypointOf(d.Old, service, cluster) != "" // its policies select no pods, and equal a sidecar's
			if next := d.New.Get(service.Path); next != nil && after.record != nil {
				hasWaypoint = hasWaypoint || plan.WaypointOf(d.New, next, after.record) != ""
			}
			if sorted.Contains(topology.ServerClusters(d.Old, service), cluster.Path) && !hasWaypoint {
				pods := &target{namespace: d.Old.Namespace(service.Path), labels: intent.LabelPairs(d.Old.PodLabels(service))}
				old, next := before.selecting(pods), after.selecting(pods)
				if intent.KeepsAllowPolicy(service) {
					old.objects, next.objects = append(old.objects, allowAll), append(next.objects, allowAll)
				}
				found = append(found, podOpenings(old, next)...)
				found = append(found, gatewayOpenings(before, after, service.Path)...)
			}
		}
		found = append(found, originationOpenings(before, after)...)
	}
	if len(found) == 0 {
		return ""
	}
	return found[0]
}

// selecting returns the view with only the policies of pods.
func (v clusterView) selecting(pods *target) clusterView {
	v.objects = slices.DeleteFunc(slices.Clone(v.objects), func(o admit.Object) bool {
		return !slices.Contains(protectionTypes, o.Type.ID) || o.Namespace != pods.namespace || !pods.isSelectedBy(labelsOf(o))
	})
	return v
}

func podOpenings(before, after clusterView) (found []string) {
	cluster := after.record.ClusterSpec()
	call, _ := admit.Gain(before.objects, after.objects, cluster, new(admit.Budget))
	if call != nil && call.Verdict(after.objects, cluster) != response.VerdictRefused { // a proxy may replace a NetworkPolicy
		found = append(found, "this passes: "+call.String())
	}

	validBefore, validAfter := before.validTokens(), after.validTokens()
	isValidBefore := func(rule *security.JWTRule) bool {
		return slices.ContainsFunc(validBefore, func(old *security.JWTRule) bool {
			hasSameKeys := old.Issuer == rule.Issuer && old.Jwks == rule.Jwks && old.JwksUri == rule.JwksUri
			return hasSameKeys && (len(old.Audiences) == 0 || (len(rule.Audiences) > 0 && sets.New(old.Audiences...).HasAll(rule.Audiences...)))
		})
	}
	if len(validBefore) > 0 && (len(validAfter) == 0 || len(slices.DeleteFunc(validAfter, isValidBefore)) > 0) {
		found = append(found, "an invalid token passes")
	}
	return found
}

func (v clusterView) validTokens() (rules []*security.JWTRule) {
	for _, o := range admit.OfType(v.objects, resource.RequestAuthentication) {
		rules = append(rules, o.Spec.(*security.RequestAuthentication).JwtRules...)
	}
	return rules
}

// gatewayOpenings compares what the gateways pass on to a service. A kept ALLOW policy may admit all of that.
func gatewayOpenings(before, after clusterView, service intent.Path) (found []string) {
	if after.state.Get(service) == nil || !sorted.Contains(topology.ServerClusters(after.state, after.state.Get(service)), after.record.Path) {
		return nil
	}
	strength := map[v1.TLSMode]int{v1.TLSSimple: 1, v1.TLSMutual: 2}
	ingresses := func(v clusterView) []plan.IngressPort {
		return slices.DeleteFunc(plan.RoutesFrom(v.state, v.state.Get(service), v.record).Ingresses(), func(in plan.IngressPort) bool {
			return in.IsRefused
		})
	}
	old, next := ingresses(before), ingresses(after)
	if len(old) > 0 && len(next) > 0 {
		if strength[next[0].TLSMode] < strength[old[0].TLSMode] {
			found = append(found, "the gateway's TLS mode becomes "+string(next[0].TLSMode))
		}
		if !intent.Covers([]intent.CallSet{{When: old[0].Conditions}}, intent.CallSet{When: next[0].Conditions}) {
			found = append(found, "the gateway passes on more calls")
		}
	}

	isCalledRemotely := func(v clusterView) bool {
		return slices.ContainsFunc(admit.OfType(v.objects, resource.Gateway), func(o admit.Object) bool {
			server := o.Spec.(*networking.Gateway).Servers[0]
			return slices.Contains(o.Origins, service) && server.GetTls().GetMode() == networking.ServerTLSSettings_AUTO_PASSTHROUGH
		})
	}
	hasNewPath := (len(old) == 0 && len(next) > 0) || (!isCalledRemotely(before) && isCalledRemotely(after))
	if hasNewPath && intent.KeepsAllowPolicy(after.state.Get(service)) {
		found = append(found, "more callers reach a kept ALLOW policy")
	}
	return found
}

// originationOpenings compares the TLS to outside hosts, on a cluster where the calling app stays.
func originationOpenings(before, after clusterView) (found []string) {
	originations := func(v clusterView, host string) (all []*networking.ClientTLSSettings) {
		for _, o := range admit.OfType(v.objects, resource.DestinationRule) {
			rule := o.Spec.(*networking.DestinationRule)
			for _, port := range rule.GetTrafficPolicy().GetPortLevelSettings() {
				mode := port.GetTls().GetMode()
				if rule.Host == host && (mode == networking.ClientTLSSettings_SIMPLE || mode == networking.ClientTLSSettings_MUTUAL) {
					all = append(all, port.Tls)
				}
			}
		}
		return all
	}
	namesCA := func(tls *networking.ClientTLSSettings) bool { return tls.CredentialName != "" }
	for service := range before.state.List(intent.KindExternalService, "") {
		spec := service.ExternalServiceSpec()
		old, next := originations(before, spec.Host), originations(after, spec.Host)
		isWeaker := (len(old) > 0 && len(next) == 0) || (slices.ContainsFunc(old, namesCA) && !slices.ContainsFunc(next, namesCA))
		if isWeaker && topology.IsAppOnCluster(after.state, service.Path.Group(), spec.App, after.record) {
			found = append(found, "calls to "+spec.Host+" lose TLS or their CA")
		}
	}
	return found
}
