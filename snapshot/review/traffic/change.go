package traffic

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// callChanges returns the changes to calls. It returns [ErrTooLarge] or ctx's error on failure.
func (c *comparison) callChanges(ctx context.Context) ([]response.CallChange, error) {
	for _, s := range []*graphBuilder{c.before, c.after} {
		if err := s.addUnits(ctx, c.units); err != nil {
			return []response.CallChange{}, err
		}
	}
	return c.compareCalls(), nil
}

// compareCalls returns the changes to the calls that the builders have collected.
func (c *comparison) compareCalls() []response.CallChange {
	before := c.before
	after := c.after
	out := []response.CallChange{}
	matchMovedCalls(before, after)
	all := maps.Clone(before.calls)
	maps.Copy(all, after.calls)
	identities := map[callKey]int{}
	for key := range all {
		identities[key.withoutIdentity()]++
	}
	for _, key := range slices.SortedFunc(maps.Keys(all), callKey.compare) {
		for _, change := range c.compareCall(key) {
			change.Clusters = c.groups.ofClasses(all[key].division.refs(change.Clusters))
			describeChange(&change, callerTitle(&change.From, change.Identity, identities[key.withoutIdentity()] > 1), c.groups.groups)
			if len(change.NotEvaluated) > 0 {
				change.Effect = response.NotEvaluated
			}
			out = append(out, change)
		}
	}
	return out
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
func (c *comparison) compareCall(key callKey) []response.CallChange {
	before, after := c.before, c.after
	call := callVersions{comparison: c, key: key, old: before.calls[key], next: after.calls[key]}
	intentFields := sync.OnceValue(call.changedIntentFields)
	podChanges := sync.OnceValue(call.changedPodSettings)
	var out []response.CallChange
	type changeKey struct {
		effect                            response.CallEffect
		fields, now, before, notEvaluated string // joined sentences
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

		v := c.groups.seenFrom(cmp.Or(call.next, call.old).division, cluster)
		change, differs := compareWays(previous, current, v)
		if isListed && mayBePossible(&previous) && mayBePossible(&current) && change.Effect == response.CallsDiffer {
			atPods := call.podChangeOn(&current, podChanges())
			change.Fields = sorted.Unique(slices.Concat(
				intentFields(), atPods.fields, call.changedRouteFields(&previous, &current), call.changedClusterFields(&current, v)))
			change.Now = append(change.Now, atPods.now...)
			change.Before = append(change.Before, atPods.before...)
			differs = len(change.Fields)+len(change.Now)+len(change.Before) > 0
		}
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
		if c.isRedacted { // before equal changes are merged, so that the grouping of the clusters reveals nothing
			change = redactChange(&change, &previous, &current)
		}

		id := changeKey{
			effect:       change.Effect,
			fields:       strings.Join(change.Fields, "\x00"),
			now:          strings.Join(change.Now, "\x00"),
			before:       strings.Join(change.Before, "\x00"),
			notEvaluated: strings.Join(unevaluatedWords(change.NotEvaluated), "\x00"),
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
	onlyClients        = "only declared clients may call the service"
	appHasLeft         = "the app no longer runs there"
	clusterIsRetired   = "the cluster is retired, but its mesh CA stays valid until it expires"
	serviceHasLeft     = "the service no longer runs there"
	identityHasChanged = "the client no longer has this identity"
)

func isDeparture(reason string) bool {
	return reason == appHasLeft || reason == clusterIsRetired || reason == serviceHasLeft
}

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
		return !topology.IsAppOnCluster(after.state, from.Group, from.Name, record)
	}
	const gone = "the service is no longer declared"
	switch {
	case service == nil && isUndeclared(&from) && key.identity == "": // its pods may still run, without policies
		return response.Way{NotEvaluated: []response.Unevaluated{{Text: gone}}}
	case service == nil:
		return rejection(gone)
	case from.Kind == response.NodeApp && record.IsRetired():
		return rejection(clusterIsRetired)
	case from.Kind == response.NodeApp && hasAppLeft():
		return rejection(appHasLeft)
	}

	spec, isService := service.Spec.(*v1.ServiceSpec)
	if !isService {
		return rejection("the external service no longer has this app, host and port")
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
		return record == nil || !topology.IsAppOnCluster(after.state, service.Path.Group(), spec.App, record)
	}
	switch {
	case from.Kind == response.NodeApp:
		return rejection(explainUnlistedClient(key, before, after))
	case key.identity != "" && !intent.RestrictsCallers(service):
		return rejection("no client on that cluster calls the service by this name any longer")
	case key.identity == "" && hasServiceLeft():
		return rejection(serviceHasLeft)
	case from.Kind == response.NodeOutside && spec.IsExposed() && spec.PathPrefix() != key.paths:
		return rejection("the service now has another path prefix")
	case !isUndeclared(&from) || i < 0 || !intent.RestrictsCallers(service):
		return rejection("this name and port are no longer offered to these callers")
	}
	return rejection(onlyClients)
}

// explainUnlistedClient says why an app that has not left its cluster no longer makes a call to a service that still exists.
func explainUnlistedClient(key callKey, before, after *graphBuilder) string {
	from := before.nodes[key.from]
	old := before.calls[key].unit
	service := after.state.Get(before.calls[key].intent)
	spec := service.ServiceSpec()
	clients := topology.ClientsOfApp(after.state, service.Path, state.App{Group: from.Group, Name: from.Name})
	hasIdentity := func(client *intent.Object) bool {
		return slices.ContainsFunc(after.newServiceCalls(service).callersOf(client), func(from caller) bool {
			return identity{namespace: from.Namespace, account: from.account}.String() == key.identity
		})
	}

	switch {
	case len(clients) == 0:
		return "the app is no longer declared as a client"
	case !slices.ContainsFunc(spec.Ports, func(p v1.ServicePort) bool { return p.Port == key.port }):
		return "the service no longer has this port"
	case before.state.Host(old) != after.state.Host(service), old.ServiceSpec().IsInMesh() != spec.IsInMesh():
		return "the service no longer has this name"
	case spec.App != old.ServiceSpec().App:
		return "the service now belongs to app " + spec.App
	case key.identity != "" && !slices.ContainsFunc(clients, hasIdentity):
		return identityHasChanged
	}
	return "the intents no longer declare this call"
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
		c.IsDeparture = slices.ContainsFunc(after.Problems, isDeparture)
		c.IsStillAdmitted = slices.Contains(after.Problems, notEnforced)
		return c, true
	case !before.Possible:
		c.Effect = response.BecomesPossible
		c.Now = summarize(&after, v)
		return c, true
	}

	old := listFacts(&before, v)
	now := listFacts(&after, v)
	if delivers(before) && !delivers(after) {
		c.Effect = response.BecomesImpossible
		c.Before = missingFacts(now, old, v) // the fault, and any change of access that it would hide
		c.IsStillAdmitted = true
		return c, true
	}
	c.Now = missingFacts(now, old, v)
	c.Before = missingFacts(old, now, v)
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

// describeChange sets c.Text to a sentence that describes c for the callers that are named title, and sets c.Caller.
func describeChange(c *response.CallChange, title string, groups []response.ClusterGroup) {
	service := c.Host + ":" + strconv.Itoa(c.Port)
	caller := title
	c.Caller = title
	if len(c.Clusters) > 0 && c.Clusters[0] != "" {
		caller += " on " + listClusters(groups, c.Clusters)
		c.Caller += " (" + listClusters(groups, c.Clusters) + ")"
	}

	switch {
	case c.Effect == response.BecomesPossible:
		c.Text = caller + " can now call " + service + ": " + strings.Join(c.Now, "; ")
	case c.Effect == response.StaysPossible:
		c.Text = caller + " can still call " + service + ": " + strings.Join(c.Now, "; ")
	case c.Effect == response.BecomesImpossible && c.IsStillAdmitted:
		c.Text = caller + " loses its route to " + service + ": " + strings.Join(c.Before, "; ")
	case c.Effect == response.BecomesImpossible:
		c.Text = caller + " can no longer call " + service + ": " + strings.Join(c.Before, "; ")
	case c.Difference() != "":
		c.Text = c.Caller + " -> " + service + c.Difference()
	}
	if len(c.NotEvaluated) == 0 {
		return
	}

	var reasons []string
	for _, u := range c.NotEvaluated {
		reasons = append(reasons, u.Text)
	}
	doubt := "calls from " + caller + " to " + service + " are not evaluated: " + strings.Join(reasons, "; ")
	if c.Text != "" {
		doubt += ". Apart from that, "
	}
	c.Text = doubt + c.Text
}
