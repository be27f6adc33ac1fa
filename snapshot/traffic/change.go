package traffic

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Compare returns how calls change between two Sets: those that become possible or impossible, or that are
// routed or secured differently. Its work depends on the affected units.
func Compare(old, next *state.Set, changes []state.Change, canSee func(cluster intent.Path, intents ...intent.Path) bool) ([]response.CallChange, error) {
	units := changedUnits(old, next, changes)
	before, after := newSurvey(old, canSee), newSurvey(next, canSee)
	for _, s := range []*survey{before, after} {
		if err := s.addUnits(units); err != nil {
			return nil, err
		}
	}
	all := maps.Clone(before.calls)
	maps.Copy(all, after.calls)
	identities := map[callKey]int{}
	for key := range all {
		identities[key.withoutIdentity()]++
	}
	out := []response.CallChange{}
	for _, key := range slices.SortedFunc(maps.Keys(all), callKey.compare) {
		for _, c := range compareCall(key, before, after) {
			if c.Text = describeChange(&c, callerTitle(&c.From, c.Identity, identities[key.withoutIdentity()] > 1)); len(c.NotEvaluated) > 0 {
				c.Effect = response.NotEvaluated
			}
			out = append(out, c)
		}
	}
	return out, nil
}

// changedUnits lists the units whose calls may differ between two Sets, in path order.
func changedUnits(old, next *state.Set, changes []state.Change) []intent.Path {
	units, _ := affected.Units(old, next, changes)
	for _, path := range units {
		was, is := old.Get(path), next.Get(path)
		switch path.Kind() {
		case intent.KindGeneratorResult:
			units = append(units, plan.ClusterUnits(next, path.ResultCluster())...)
		case intent.KindIstioResource:
			if was != is || was != nil && (old.ResourceNamespace(was) != next.ResourceNamespace(is) || !slices.Equal(plan.UnitClusters(old, was), plan.UnitClusters(next, is))) {
				units = append(append(units, unitsConcernedBy(old, was)...), unitsConcernedBy(next, is)...)
			}
		}
	}
	return sorted.Unique(units)
}

// unitsConcernedBy lists the units whose calls an Istio resource, which may be nil, can change.
func unitsConcernedBy(set *state.Set, o *intent.Object) (out []intent.Path) {
	if o == nil {
		return nil
	}
	raw, namespace := &o.Spec.(*intent.IstioResourceSpec).Resource, set.ResourceNamespace(o)
	t, isKnown := resource.TypeByGroupKind(raw.Group(), raw.Kind)
	isForHosts := isKnown && slices.Contains([]resource.TypeID{resource.ServiceEntry, resource.DestinationRule, resource.VirtualService}, t.ID)
	if related, areKnown := set.RelatedByHost(o, math.MaxInt); areKnown {
		return related
	}
	if !isForHosts && (!isKnown || !slices.Contains(slices.Concat(policyTypes, proxyTypes, gatewayRouteTypes), t.ID)) {
		return nil
	}
	for _, cluster := range plan.UnitClusters(set, o) {
		record := clusterSpec(set, cluster)
		if isForHosts || namespace == plan.RootNamespace(record) || slices.ContainsFunc(record.Gateways, func(g intent.Gateway) bool { return g.Namespace == namespace }) {
			out = append(out, plan.ClusterUnits(set, cluster)...)
			continue
		}
		for _, group := range set.GroupsInNamespace(namespace, cluster) {
			for _, unit := range plan.UnitsAt(set, group.Path) {
				out = append(out, unit.Path)
			}
		}
		for _, client := range set.ClientsInNamespace(namespace, cluster) {
			out = append(out, client.Path.Inbound())
		}
	}
	return out
}

func (k callKey) compare(other callKey) int {
	return cmp.Or(cmp.Compare(k.from, other.from), cmp.Compare(k.to, other.to), cmp.Compare(k.host, other.host), cmp.Compare(k.port, other.port), cmp.Compare(k.identity, other.identity), cmp.Compare(k.paths, other.paths))
}

func (k callKey) withoutIdentity() callKey {
	k.identity = ""
	return k
}

// compareCall compares the ways of one call from all clusters. The changes have no text yet.
func compareCall(key callKey, before, after *survey) []response.CallChange {
	var out []response.CallChange
	byText := map[string]int{} // the place of each change in out
	from := nodeOf(key.from, after, before)
	clusters := maps.Clone(before.waysOf(key))
	maps.Copy(clusters, after.waysOf(key))
	for _, cluster := range sortedKeys(clusters) {
		was := before.waysOf(key)[cluster]
		is, isListed := after.waysOf(key)[cluster]
		if !isListed && !mayBePossible(&was) {
			continue
		}
		if !isListed {
			is = unlistedWay(key, cluster, before, after)
		}
		if isUndeclared(&from) && len(is.DecidedBy) == 0 && slices.Equal(is.Problems, []string{allowsNothing}) {
			is.Problems = []string{onlyClients}
		}
		change, differs := compareWays(was, is, cluster)
		if !isListed && is.Possible && from.Kind == response.NodeApp {
			change.Effect, change.Now, change.Before, differs = response.StaysPossible, summarize(&is, cluster), []string{}, true
		}
		change.NotEvaluated = is.NotEvaluated
		isChanged := func(u response.Unevaluated) bool {
			return !slices.Contains(was.NotEvaluated, u) || before.set.Get(u.Intent) != after.set.Get(u.Intent)
		}
		if !differs && !slices.ContainsFunc(is.NotEvaluated, isChanged) {
			continue
		}
		text := strings.Join(slices.Concat([]string{string(change.Effect)}, change.Now, []string{""}, change.Before, unevaluatedWords(is.NotEvaluated)), "\x00")
		i, isKnown := byText[text]
		if !isKnown {
			i = len(out)
			byText[text] = i
			change.From, change.Identity, change.To = from, key.identity, nodeOf(key.to, after, before)
			change.Host, change.Port = key.host, key.port
			out = append(out, change)
		}
		out[i].Clusters = append(out[i].Clusters, cluster)
	}
	return out
}

const onlyClients = "only declared clients may call it"

// unlistedWay returns the way of calls from a cluster that were surveyed before a change, and are not
// after it. Proxies judge identities and not intents, so a former client may still get through.
func unlistedWay(key callKey, cluster string, before, after *survey) response.Way {
	refusal := func(reason string) response.Way { return response.Way{Problems: []string{reason}} }
	from, call := before.nodes[key.from], before.calls[key]
	service, path := after.set.Get(call.intent), intent.ParseClusterName(cluster)
	record := after.set.Get(path)
	const gone = "no intent describes the service any more"
	switch {
	case service == nil && isUndeclared(&from) && key.identity == "": // its pods may still run, without policies
		return response.Way{NotEvaluated: []response.Unevaluated{{Text: gone}}}
	case service == nil:
		return refusal(gone)
	case from.Kind == response.NodeApp && (record == nil && len(after.waysOf(key)) > 0 || record != nil && !after.set.IsAppOnCluster(from.Group, from.Name, record)):
		return refusal("the app does not run there any more")
	}
	spec, isInbound := service.Spec.(*intent.InboundSpec)
	if !isInbound {
		return refusal("no intent declares it as a client any more")
	}
	i := slices.IndexFunc(spec.AllPorts(), func(p intent.ServicePort) bool { return p.Port == key.port })
	if c := after.newServiceCalls(service); key.identity != "" && record != nil && i >= 0 && c.from(path).Host == key.host {
		former := call.caller
		former.Client = ""
		if way := c.wayOf(former, path, spec.AllPorts()[i]); mayBePossible(&way) {
			return way
		}
	}
	switch {
	case from.Kind == response.NodeApp:
		return refusal("no intent declares it as a client any more")
	case key.identity != "" && !after.set.RestrictsCallers(service):
		return refusal("no client calls it by this name from there any more")
	case key.identity == "" && (record == nil || !after.set.IsAppOnCluster(service.Path.Group(), spec.App, record)):
		return refusal("the service does not run there any more")
	case !isUndeclared(&from) || i < 0 || !after.set.RestrictsCallers(service):
		return refusal("no intent offers this name and port to them any more")
	}
	return refusal(onlyClients)
}

func (s *survey) waysOf(key callKey) map[string]response.Way {
	if call := s.calls[key]; call != nil {
		return call.ways
	}
	return map[string]response.Way{}
}

// nodeOf returns a node that one of the surveys knows.
func nodeOf(id string, surveys ...*survey) response.TrafficNode {
	for _, s := range surveys {
		if n, ok := s.nodes[id]; ok {
			return n
		}
	}
	return response.TrafficNode{}
}

// compareWays compares how calls from a cluster were and are.
func compareWays(was, is response.Way, cluster string) (c response.CallChange, differs bool) {
	c = response.CallChange{Clusters: []string{}, Aspects: []response.Aspect{}, Now: []string{}, Before: []string{}, Effect: response.CallsDiffer}
	isNowEvaluated := len(was.NotEvaluated) > 0 && len(is.NotEvaluated) == 0
	switch {
	case !is.Possible && (len(is.Problems) == 0 || !was.Possible && !isNowEvaluated):
		return c, false
	case !is.Possible:
		c.Effect, c.Before = response.BecomesImpossible, slices.Concat(is.Problems, decisionWords(&is))
		return c, true
	case !was.Possible:
		c.Effect, c.Now = response.BecomesPossible, summarize(&is, cluster)
		return c, true
	}
	old, now := listFacts(&was, cluster), listFacts(&is, cluster)
	only := func(facts, others []fact) []string {
		texts := []string{}
		for _, f := range facts {
			if slices.Contains(others, f) {
				continue
			}
			texts = append(texts, f.text)
			if !slices.Contains(c.Aspects, f.aspect) {
				c.Aspects = append(c.Aspects, f.aspect)
			}
		}
		return texts
	}
	c.Now, c.Before = only(now, old), only(old, now)
	slices.Sort(c.Aspects)
	if isNowEvaluated {
		c.Before = append(c.Before, unevaluatedWords(was.NotEvaluated)...)
	}
	switch {
	case len(c.Now)+len(c.Before) > 0:
		c.Now = append(c.Now, decisionWords(&is)...)
	case slices.ContainsFunc(is.DecidedBy, func(policy string) bool { return !slices.Contains(was.DecidedBy, policy) }):
		c.Effect, c.Now = response.StaysPossible, summarize(&is, cluster)
	default:
		return c, false
	}
	return c, true
}

// describeChange returns the change of a caller's calls in words.
func describeChange(c *response.CallChange, caller string) string {
	service := c.Host + ":" + strconv.Itoa(c.Port)
	if len(c.Clusters) > 0 && c.Clusters[0] != "" {
		caller += " on " + listClusters(c.Clusters, "")
	}
	text := ""
	if len(c.NotEvaluated) > 0 {
		var reasons []string
		for _, u := range c.NotEvaluated {
			reasons = append(reasons, u.Text)
		}
		if text = "calls from " + caller + " to " + service + " are not evaluated: " + strings.Join(reasons, "; "); len(c.Now)+len(c.Before) == 0 {
			return text
		}
		text += ". Apart from that, "
	}
	switch text += caller; c.Effect {
	case response.BecomesPossible:
		return text + " can now call " + service + ": " + strings.Join(c.Now, "; ")
	case response.StaysPossible:
		return text + " can still call " + service + ": " + strings.Join(c.Now, "; ")
	case response.BecomesImpossible:
		return text + " can no longer call " + service + ": " + strings.Join(c.Before, "; ")
	}
	text += " calls " + service + " differently."
	if len(c.Now) > 0 {
		text += " Now: " + strings.Join(c.Now, "; ") + "."
	}
	if len(c.Before) > 0 {
		text += " Before: " + strings.Join(c.Before, "; ") + "."
	}
	return text
}
