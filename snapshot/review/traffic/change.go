package traffic

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// callChanges returns the changes to calls. It returns [ErrTooLarge] or ctx's error on failure.
func (c *comparison) callChanges(ctx context.Context) ([]response.CallChange, error) {
	before := c.before
	after := c.after
	out := []response.CallChange{}
	for _, s := range []*graphBuilder{before, after} {
		if err := s.addUnits(ctx, c.units); err != nil {
			return out, err
		}
	}
	matchMovedCalls(before, after)
	all := maps.Clone(before.calls)
	maps.Copy(all, after.calls)
	identities := map[callKey]int{}
	for key := range all {
		identities[key.withoutIdentity()]++
	}
	for _, key := range slices.SortedFunc(maps.Keys(all), callKey.compare) {
		for _, change := range compareCall(key, before, after, c.groups) {
			change.Clusters = c.groups.ofClasses(change.Clusters)
			change.Text = describeChange(&change,
				callerTitle(&change.From, change.Identity, identities[key.withoutIdentity()] > 1), c.groups.groups)
			if len(change.NotEvaluated) > 0 {
				change.Effect = response.NotEvaluated
			}
			out = append(out, change)
		}
	}
	return out, nil
}

// matchMovedCalls re-keys each call in before to its key in after, if the two keys differ only in the apps'
// groups. Proxies identify a call by its caller and host, regardless of where the intents are stored.
func matchMovedCalls(before, after *graphBuilder) {
	removed := before.callsMissingFrom(after)
	for ungrouped, added := range after.callsMissingFrom(before) {
		if len(added) != 1 || len(removed[ungrouped]) != 1 {
			continue
		}
		previous, current := removed[ungrouped][0], added[0]
		call := before.calls[previous]
		call.intent = after.calls[current].intent
		delete(before.calls, previous)
		before.calls[current] = call
		before.nodes[current.from] = after.nodes[current.from]
	}
}

// callsMissingFrom returns the keys of the calls that other lacks, indexed by the key without groups.
func (s *graphBuilder) callsMissingFrom(other *graphBuilder) map[callKey][]callKey {
	withoutGroup := func(node string) string { return strings.TrimPrefix(node, string(s.nodes[node].Group)) }
	missing := map[callKey][]callKey{}
	for key := range s.calls {
		if other.calls[key] != nil {
			continue
		}
		ungrouped := key
		ungrouped.to = withoutGroup(key.to)
		if key.identity != "" { // without an identity, only the group distinguishes callers in different namespaces
			ungrouped.from = withoutGroup(key.from)
		}
		missing[ungrouped] = append(missing[ungrouped], key)
	}
	return missing
}

func (k callKey) compare(other callKey) int {
	return cmp.Or(cmp.Compare(k.from, other.from), cmp.Compare(k.to, other.to), cmp.Compare(k.host, other.host),
		cmp.Compare(k.port, other.port), cmp.Compare(k.identity, other.identity), cmp.Compare(k.paths, other.paths))
}

func (k callKey) withoutIdentity() callKey {
	k.identity = ""
	return k
}

// compareCall compares one call before and after the change, from every cluster. The returned changes have no
// Text yet, and list only representative clusters.
func compareCall(key callKey, before, after *graphBuilder, groups *clusterGroups) []response.CallChange {
	var out []response.CallChange
	type changeKey struct {
		effect                    response.CallEffect
		now, before, notEvaluated string // joined sentences
	}
	indexes := map[changeKey]int{} // each change's index in out
	from := nodeOf(key.from, after, before)
	clusters := maps.Clone(before.waysOf(key))
	maps.Copy(clusters, after.waysOf(key))
	for _, cluster := range sortedKeys(clusters) {
		previous := before.waysOf(key)[cluster]
		current, isListed := after.waysOf(key)[cluster]
		if !isListed && !mayBePossible(&previous) {
			continue
		}
		if !isListed {
			current = unlistedWay(key, cluster, before, after)
			if !mayBePossible(&current) && isStillAdmitted(key, intent.ParseClusterName(cluster), before, after) {
				current.Problems = append(current.Problems, notEnforced)
			}
		}
		isRefusedByDefault := len(current.DecidedBy) == 0 && slices.Equal(current.Problems, []string{allowsNothing})
		if isUndeclared(&from) && isRefusedByDefault {
			current.Problems = []string{onlyClients}
		}

		v := viewpoint{groups, cluster}
		change, differs := compareWays(previous, current, v)
		if !isListed && current.Possible && from.Kind == response.NodeApp {
			change.Effect = response.StaysPossible
			change.Now = summarize(&current, v)
			change.Before = []string{}
			differs = true
		}
		change.NotEvaluated = current.NotEvaluated
		isChanged := func(u response.Unevaluated) bool {
			return !slices.Contains(previous.NotEvaluated, u) || before.state.Get(u.Intent) != after.state.Get(u.Intent)
		}
		if !differs && !slices.ContainsFunc(current.NotEvaluated, isChanged) {
			continue
		}

		id := changeKey{
			effect:       change.Effect,
			now:          strings.Join(change.Now, "\x00"),
			before:       strings.Join(change.Before, "\x00"),
			notEvaluated: strings.Join(unevaluatedWords(current.NotEvaluated), "\x00"),
		}
		i, isKnown := indexes[id]
		if !isKnown {
			i = len(out)
			indexes[id] = i
			change.From = from
			change.Identity = key.identity
			change.To = nodeOf(key.to, after, before)
			change.Host, change.Port = key.host, key.port
			out = append(out, change)
		}
		out[i].Clusters = append(out[i].Clusters, cluster)
	}
	return out
}

// Reasons why a call is no longer possible.
const (
	onlyClients    = "only declared clients may call the service"
	appHasLeft     = "the app no longer runs there"
	serviceHasLeft = "the service no longer runs there"
)

// unlistedWay returns the way of a call from cluster that is in the graph before the change but not after it.
// Proxies check identities, not intents, so a former client may still be admitted.
func unlistedWay(key callKey, cluster string, before, after *graphBuilder) response.Way {
	rejection := func(reason string) response.Way { return response.Way{Problems: []string{reason}} }
	from := before.nodes[key.from]
	call := before.calls[key]
	service := after.state.Get(call.intent)
	path := intent.ParseClusterName(cluster)
	record := after.state.Get(path)
	hasAppLeft := func() bool {
		if record == nil {
			return cluster != "" || len(after.waysOf(key)) > 0
		}
		return !after.state.IsAppOnCluster(from.Group, from.Name, record)
	}
	const gone = "the service is no longer declared"
	switch {
	case service == nil && isUndeclared(&from) && key.identity == "": // its pods may still run, without policies
		return response.Way{NotEvaluated: []response.Unevaluated{{Text: gone}}}
	case service == nil:
		return rejection(gone)
	case from.Kind == response.NodeApp && hasAppLeft():
		return rejection(appHasLeft)
	}

	spec, isService := service.Spec.(*v1.ServiceSpec)
	if !isService {
		return rejection("the app is no longer declared as a client")
	}
	i := slices.IndexFunc(spec.AllPorts(), func(p v1.ServicePort) bool { return p.Port == key.port })
	if key.identity != "" && record != nil && i >= 0 {
		c := after.newServiceCalls(service)
		former := call.caller
		former.Client = ""
		host, way, hasNames := c.wayByName(former, path, spec.AllPorts()[i])
		switch {
		case c.from(path).Host == key.host:
			way = c.wayOf(former, path, spec.AllPorts()[i])
		case host != key.host:
			way = response.Way{}
		case !hasNames:
			return rejection("the caller no longer has per-cluster names for the service")
		}
		if mayBePossible(&way) {
			return way
		}
	}

	hasServiceLeft := func() bool {
		return record == nil || !after.state.IsAppOnCluster(service.Path.Group(), spec.App, record)
	}
	switch {
	case from.Kind == response.NodeApp:
		return rejection("the app is no longer declared as a client")
	case key.identity != "" && !intent.RestrictsCallers(service):
		return rejection("no client on that cluster calls the service by this name any longer")
	case key.identity == "" && hasServiceLeft():
		return rejection(serviceHasLeft)
	case !isUndeclared(&from) || i < 0 || !intent.RestrictsCallers(service):
		return rejection("this name and port are no longer offered to these callers")
	}
	return rejection(onlyClients)
}

func (s *graphBuilder) waysOf(key callKey) map[string]response.Way {
	if call := s.calls[key]; call != nil {
		return call.ways
	}
	return map[string]response.Way{}
}

// nodeOf returns the node with the given id from the first of graphBuilders that has it.
func nodeOf(id string, graphBuilders ...*graphBuilder) response.TrafficNode {
	for _, s := range graphBuilders {
		if n, ok := s.nodes[id]; ok {
			return n
		}
	}
	return response.TrafficNode{}
}

// compareWays compares the calls from one cluster before and after a change.
func compareWays(before, after response.Way, v viewpoint) (c response.CallChange, differs bool) {
	c = response.CallChange{
		Clusters: []string{},
		Aspects:  []response.Aspect{},
		Now:      []string{},
		Before:   []string{},
		Effect:   response.CallsDiffer,
	}
	isNowEvaluated := len(before.NotEvaluated) > 0 && len(after.NotEvaluated) == 0
	isNewFailure := len(after.Problems) > 0 && (before.Possible || isNowEvaluated)
	switch {
	case !after.Possible && !isNewFailure:
		return c, false
	case !after.Possible:
		c.Effect = response.BecomesImpossible
		c.Before = slices.Concat(after.Problems, decisionWords(&after))
		c.IsDeparture = slices.Contains(after.Problems, appHasLeft) || slices.Contains(after.Problems, serviceHasLeft)
		c.IsStillAdmitted = slices.Contains(after.Problems, notEnforced)
		return c, true
	case !before.Possible:
		c.Effect = response.BecomesPossible
		c.Now = summarize(&after, v)
		return c, true
	}

	old := listFacts(&before, v)
	now := listFacts(&after, v)
	only := func(facts, others []routeFact) []string {
		texts := []string{}
		for _, f := range missingFacts(facts, others, v) {
			texts = append(texts, f.text)
			if !slices.Contains(c.Aspects, f.aspect) {
				c.Aspects = append(c.Aspects, f.aspect)
			}
		}
		return texts
	}
	c.Now = only(now, old)
	c.Before = only(old, now)
	slices.Sort(c.Aspects)
	if isNowEvaluated {
		c.Before = append(c.Before, unevaluatedWords(before.NotEvaluated)...)
	}
	switch {
	case len(c.Now)+len(c.Before) > 0:
		c.Now = append(c.Now, decisionWords(&after)...)
	case slices.ContainsFunc(after.DecidedBy, func(policy string) bool { return !slices.Contains(before.DecidedBy, policy) }):
		c.Effect = response.StaysPossible
		c.Now = summarize(&after, v)
	default:
		return c, false
	}
	return c, true
}

// describeChange returns a sentence that describes c for caller.
func describeChange(c *response.CallChange, caller string, groups []response.ClusterGroup) string {
	service := c.Host + ":" + strconv.Itoa(c.Port)
	if len(c.Clusters) > 0 && c.Clusters[0] != "" {
		caller += " on " + listClusters(groups, c.Clusters)
	}
	text := ""
	if len(c.NotEvaluated) > 0 {
		var reasons []string
		for _, u := range c.NotEvaluated {
			reasons = append(reasons, u.Text)
		}
		text = "calls from " + caller + " to " + service + " are not evaluated: " + strings.Join(reasons, "; ")
		if len(c.Now)+len(c.Before) == 0 {
			return text
		}
		text += ". Apart from that, "
	}
	text += caller
	switch c.Effect {
	case response.BecomesPossible:
		return text + " can now call " + service + ": " + strings.Join(c.Now, "; ")
	case response.StaysPossible:
		return text + " can still call " + service + ": " + strings.Join(c.Now, "; ")
	case response.BecomesImpossible:
		if c.IsStillAdmitted {
			return text + " loses its route to " + service + ": " + strings.Join(c.Before, "; ")
		}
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
