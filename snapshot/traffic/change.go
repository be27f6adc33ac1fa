package traffic

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Compare returns how calls change between two Sets: those that become possible or impossible, or that are
// routed or secured differently. Its work depends on the affected units.
func Compare(old, next *state.Set, changes []state.Change, canSee func(cluster intent.Path, intents ...intent.Path) bool) ([]response.CallChange, error) {
	units, _ := affected.Units(old, next, changes)
	for _, c := range changes {
		units = append(units, protectedInbounds(old, c.Old)...)
		units = append(units, protectedInbounds(next, c.New)...)
	}
	before, after := newSurvey(old, canSee), newSurvey(next, canSee)
	for _, s := range []*survey{before, after} {
		if err := s.addUnits(units); err != nil {
			return nil, err
		}
	}
	out := []response.CallChange{}
	all := maps.Clone(before.calls)
	maps.Copy(all, after.calls)
	for _, key := range slices.SortedFunc(maps.Keys(all), callKey.compare) {
		out = append(out, compareCall(key, before, after)...)
	}
	return out, nil
}

// protectedInbounds lists the inbounds to which an AuthorizationPolicy may apply that somebody wrote.
func protectedInbounds(set *state.Set, o *intent.Object) []intent.Path {
	if o == nil || o.Kind() != intent.KindIstioResource {
		return nil
	}
	if written, t := o.Spec.(*intent.IstioResourceSpec).Resource, resource.Types[resource.AuthorizationPolicy]; written.Group() != t.Group || written.Kind != t.Kind {
		return nil
	}
	var out []intent.Path
	for _, cluster := range plan.UnitClusters(set, o) {
		for _, group := range set.GroupsInNamespace(set.ResourceNamespace(o), cluster) {
			for inbound := range set.List(intent.KindInbound, group.Path) {
				out = append(out, inbound.Path)
			}
		}
	}
	return out
}

func (k callKey) compare(other callKey) int {
	return cmp.Or(cmp.Compare(k.from, other.from), cmp.Compare(k.to, other.to), cmp.Compare(k.host, other.host), cmp.Compare(k.port, other.port))
}

// compareCall compares the ways of one call from all clusters.
func compareCall(key callKey, before, after *survey) []response.CallChange {
	var out []response.CallChange
	byText := map[string]int{} // the place of each change in out
	was, is := before.waysOf(key), after.waysOf(key)
	clusters := maps.Clone(was)
	maps.Copy(clusters, is)
	for _, cluster := range sortedKeys(clusters) {
		now, isThere := is[cluster]
		if !isThere {
			now.Problems = []string{missingReason(key, before, after)}
		}
		change, differs := compareWays(was[cluster], now, cluster)
		if !differs {
			continue
		}
		text := strings.Join(slices.Concat([]string{string(change.Effect)}, change.Now, []string{""}, change.Before), "\x00")
		i, isKnown := byText[text]
		if !isKnown {
			i = len(out)
			byText[text] = i
			change.From, change.To = nodeOf(key.from, after, before), nodeOf(key.to, after, before)
			change.Host, change.Port = key.host, key.port
			out = append(out, change)
		}
		out[i].Clusters = append(out[i].Clusters, cluster)
	}
	for i := range out {
		out[i].Text = describeChange(&out[i])
	}
	return out
}

// missingReason says why nobody makes a call any more, from one cluster or from any.
func missingReason(key callKey, before, after *survey) string {
	isApp := before.nodes[key.from].Kind == response.NodeApp
	switch isLeft := len(after.waysOf(key)) > 0; {
	case after.set.Get(before.calls[key].intent) == nil:
		return "no intent describes the service any more"
	case isLeft && isApp:
		return "the app does not run there any more"
	case isLeft:
		return "the service does not run there any more"
	case isApp:
		return "no intent declares it as a client any more"
	}
	return "only declared clients may call it"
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
	switch {
	case !was.Possible && !is.Possible:
		return c, false
	case !was.Possible:
		c.Effect, c.Now = response.BecomesPossible, summarize(&is, cluster)
		return c, true
	case !is.Possible:
		c.Effect, c.Before = response.BecomesImpossible, is.Problems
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
	return c, len(c.Now)+len(c.Before) > 0
}

// describeChange returns the change in one sentence.
func describeChange(c *response.CallChange) string {
	caller, service := nodeTitle(&c.From), c.Host+":"+strconv.Itoa(c.Port)
	if len(c.Clusters) > 0 && c.Clusters[0] != "" {
		caller += " on " + listClusters(c.Clusters, "")
	}
	switch c.Effect {
	case response.BecomesPossible:
		return caller + " can now call " + service + ": " + strings.Join(c.Now, "; ")
	case response.BecomesImpossible:
		return caller + " can no longer call " + service + ": " + strings.Join(c.Before, "; ")
	}
	text := caller + " calls " + service + " differently."
	if len(c.Now) > 0 {
		text += " Now: " + strings.Join(c.Now, "; ") + "."
	}
	if len(c.Before) > 0 {
		text += " Before: " + strings.Join(c.Before, "; ") + "."
	}
	return text
}
