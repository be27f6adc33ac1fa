package effect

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
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// callChanges returns the changes to calls. It returns [traffic.ErrTooLarge] or ctx's error on failure.
func (c *comparison) callChanges(ctx context.Context) ([]response.CallChange, error) {
	for _, s := range []*traffic.Builder{c.before, c.after} {
		if err := s.AddUnits(ctx, c.units); err != nil {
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
	traffic.MatchMovedCalls(before, after)
	keys := slices.Concat(before.Keys(), after.Keys())
	slices.SortFunc(keys, traffic.CallKey.Compare)
	keys = slices.Compact(keys)
	identities := map[traffic.CallKey]int{}
	for _, key := range keys {
		identities[key.WithoutIdentity()]++
	}
	for _, key := range keys {
		for _, change := range c.compareCall(key) {
			change.Clusters = c.groups.OfClasses(cmp.Or(after.Call(key), before.Call(key)).Division.Refs(change.Clusters))
			title := wording.CallerTitle(&change.From, change.Identity, identities[key.WithoutIdentity()] > 1)
			describeChange(&change, title, c.groups.Groups)
			if len(change.NotEvaluated) > 0 {
				change.Effect = response.NotEvaluated
			}
			out = append(out, change)
		}
	}
	return out
}

// compareCall compares one call before and after the change, from every cluster. The returned changes have no
// Text yet, and list only representative clusters.
func (c *comparison) compareCall(key traffic.CallKey) []response.CallChange {
	before, after := c.before, c.after
	call := callVersions{comparison: c, key: key, old: before.Call(key), next: after.Call(key)}
	intentFields := sync.OnceValue(call.changedIntentFields)
	podChanges := sync.OnceValue(call.changedPodSettings)
	var out []response.CallChange
	type changeKey struct {
		effect                            response.CallEffect
		fields, now, before, notEvaluated string // joined sentences
	}
	indexes := map[changeKey]int{} // each change's index in out
	from := c.nodeOf(key.From)
	clusters := maps.Clone(waysOf(before, key))
	maps.Copy(clusters, waysOf(after, key))
	for _, cluster := range sorted.Keys(clusters) {
		previous := waysOf(before, key)[cluster]
		current, isListed := waysOf(after, key)[cluster]
		if !isListed && !traffic.MayBePossible(&previous) {
			continue
		}
		if !isListed {
			current = unlistedWay(key, cluster, before, after)
			if !traffic.MayBePossible(&current) && traffic.IsStillAdmitted(key, intent.ParseClusterName(cluster), before, after) {
				current.Problems = append(current.Problems, traffic.NotEnforced)
			}
		}
		isRefusedByDefault := len(current.DecidedBy) == 0 && slices.Equal(current.Problems, []string{traffic.AllowsNothing})
		if traffic.IsUndeclared(&from) && isRefusedByDefault {
			current.Problems = []string{onlyClients}
		}

		v := wording.ViewpointOf(c.groups, cmp.Or(call.next, call.old).Division, cluster)
		change, differs := compareWays(previous, current, v)
		if isListed && traffic.MayBePossible(&previous) && traffic.MayBePossible(&current) && change.Effect == response.CallsDiffer {
			atPods := call.podChangeOn(&current, podChanges())
			change.Fields = sorted.Unique(slices.Concat(
				intentFields(), atPods.fields, call.changedRouteFields(&previous, &current), call.changedClusterFields(&current, v)))
			change.Now = append(change.Now, atPods.now...)
			change.Before = append(change.Before, atPods.before...)
			differs = len(change.Fields)+len(change.Now)+len(change.Before) > 0
		}
		if !isListed && current.Possible && from.Kind == response.NodeApp {
			change.Effect = response.StaysPossible
			change.Now = wording.Summarize(&current, v)
			change.Before = []string{}
			differs = true
		}
		change.NotEvaluated = current.NotEvaluated
		isChanged := func(u response.Unevaluated) bool {
			return !slices.Contains(previous.NotEvaluated, u) || before.State.Get(u.Intent) != after.State.Get(u.Intent)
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
			notEvaluated: strings.Join(wording.UnevaluatedWords(change.NotEvaluated), "\x00"),
		}
		i, isKnown := indexes[id]
		if !isKnown {
			i = len(out)
			indexes[id] = i
			change.From = from
			change.Identity = key.Identity
			change.To = c.nodeOf(key.To)
			change.Host, change.Port = key.Host, key.Port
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
func unlistedWay(key traffic.CallKey, cluster string, before, after *traffic.Builder) response.Way {
	rejection := func(reason string) response.Way { return response.Way{Problems: []string{reason}} }
	from := before.Node(key.From)
	call := before.Call(key)
	service := after.State.Get(call.Intent)
	path := intent.ParseClusterName(cluster)
	record := after.State.Get(path)
	hasAppLeft := func() bool {
		if record == nil {
			return cluster != "" || len(waysOf(after, key)) > 0
		}
		return !topology.IsAppOnCluster(after.State, from.Group, from.Name, record)
	}
	const gone = "the service is no longer declared"
	switch {
	case service == nil && traffic.IsUndeclared(&from) && key.Identity == "": // its pods may still run, without policies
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
	i := slices.IndexFunc(spec.AllPorts(), func(p v1.ServicePort) bool { return p.Port == key.Port })
	if key.Identity != "" && record != nil && i >= 0 {
		c := after.NewServiceCalls(service)
		former := call.Caller
		former.Client = ""
		host, way, hasNames := c.WayByName(former, path, spec.AllPorts()[i])
		switch {
		case c.From(path).Host == key.Host:
			way = c.WayOf(former, path, spec.AllPorts()[i])
		case host != key.Host:
			way = response.Way{}
		case !hasNames:
			return rejection("the caller no longer has per-cluster names for the service")
		}
		if traffic.MayBePossible(&way) {
			return way
		}
	}

	hasServiceLeft := func() bool {
		return record == nil || !topology.IsAppOnCluster(after.State, service.Path.Group(), spec.App, record)
	}
	switch {
	case from.Kind == response.NodeApp:
		return rejection(explainUnlistedClient(key, before, after))
	case key.Identity != "" && !intent.RestrictsCallers(service):
		return rejection("no client on that cluster calls the service by this name any longer")
	case key.Identity == "" && hasServiceLeft():
		return rejection(serviceHasLeft)
	case from.Kind == response.NodeOutside && spec.IsExposed() && spec.PathPrefix() != key.Paths:
		return rejection("the service now has another path prefix")
	case !traffic.IsUndeclared(&from) || i < 0 || !intent.RestrictsCallers(service):
		return rejection("this name and port are no longer offered to these callers")
	}
	return rejection(onlyClients)
}

// explainUnlistedClient says why an app that has not left its cluster no longer makes a call to a service that still exists.
func explainUnlistedClient(key traffic.CallKey, before, after *traffic.Builder) string {
	from := before.Node(key.From)
	old := before.Call(key).Unit
	service := after.State.Get(before.Call(key).Intent)
	spec := service.ServiceSpec()
	clients := topology.ClientsOfApp(after.State, service.Path, state.App{Group: from.Group, Name: from.Name})
	hasIdentity := func(client *intent.Object) bool {
		return slices.ContainsFunc(after.NewServiceCalls(service).CallersOf(client), func(from traffic.Caller) bool {
			return admit.Identity{Namespace: from.Namespace, Account: from.Account}.String() == key.Identity
		})
	}

	switch {
	case len(clients) == 0:
		return "the app is no longer declared as a client"
	case !slices.ContainsFunc(spec.Ports, func(p v1.ServicePort) bool { return p.Port == key.Port }):
		return "the service no longer has this port"
	case before.State.Host(old) != after.State.Host(service), old.ServiceSpec().IsInMesh() != spec.IsInMesh():
		return "the service no longer has this name"
	case spec.App != old.ServiceSpec().App:
		return "the service now belongs to app " + spec.App
	case key.Identity != "" && !slices.ContainsFunc(clients, hasIdentity):
		return identityHasChanged
	case after.Call(byName(key)) != nil:
		return "no center serves this name"
	case strings.HasPrefix(key.Host, response.AnyInstance) && slices.ContainsFunc(clients, isLimited):
		return "no cluster in the client's admittedBy has such a name"
	}
	return "the intents no longer declare this call"
}

func waysOf(s *traffic.Builder, key traffic.CallKey) map[string]response.Way {
	if call := s.Call(key); call != nil {
		return call.Ways
	}
	return map[string]response.Way{}
}

// compareWays compares the calls from one cluster before and after a change.
func compareWays(before, after response.Way, v wording.Viewpoint) (c response.CallChange, differs bool) {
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
		c.Before = slices.Concat(after.Problems, wording.DecisionWords(&after))
		c.IsDeparture = slices.ContainsFunc(after.Problems, isDeparture)
		c.IsStillAdmitted = slices.Contains(after.Problems, traffic.NotEnforced)
		return c, true
	case !before.Possible:
		c.Effect = response.BecomesPossible
		c.Now = wording.Summarize(&after, v)
		return c, true
	}

	old := wording.ListFacts(&before, v)
	now := wording.ListFacts(&after, v)
	if traffic.Delivers(before) && !traffic.Delivers(after) {
		c.Effect = response.BecomesImpossible
		c.Before = wording.MissingFacts(now, old, v) // the fault, and any change of access that it would hide
		c.IsStillAdmitted = true
		return c, true
	}
	c.Now = wording.MissingFacts(now, old, v)
	c.Before = wording.MissingFacts(old, now, v)
	if isNowEvaluated {
		c.Before = append(c.Before, wording.UnevaluatedWords(before.NotEvaluated)...)
	}
	switch {
	case len(c.Now)+len(c.Before) > 0:
		c.Now = append(c.Now, wording.DecisionWords(&after)...)
	case slices.ContainsFunc(after.DecidedBy, func(policy string) bool { return !slices.Contains(before.DecidedBy, policy) }):
		c.Effect = response.StaysPossible
		c.Now = wording.Summarize(&after, v)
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
		caller += " on " + wording.ListClusters(groups, c.Clusters)
		c.Caller += " (" + wording.ListClusters(groups, c.Clusters) + ")"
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

// redactChange returns what a client may know about a change to its foreign call. It copies an allowlist of fields,
// because any text may describe the service's rules, its routes or its other clients.
func redactChange(c *response.CallChange, before, after *response.Way) response.CallChange {
	out := response.CallChange{
		Clusters: []string{}, Now: []string{}, Before: []string{},
		Effect: c.Effect, IsDeparture: c.IsDeparture, IsStillAdmitted: c.IsStillAdmitted,
	}
	if len(c.NotEvaluated) > 0 {
		out.NotEvaluated = []response.Unevaluated{{Text: wording.RedactedMessages[response.CauseNotEvaluated]}}
	}

	verdict := redactedVerdict(after)
	switch {
	case c.Effect == response.BecomesImpossible:
		out.Before = []string{verdict}
	case c.Effect != response.CallsDiffer:
		out.Now = []string{verdict}
	case verdict == redactedVerdict(before):
		out.Fields = []string{hiddenFields}
		out.Now = []string{verdict + ", as before"}
	default:
		out.Fields = []string{hiddenFields}
		out.Now = []string{verdict}
		out.Before = []string{redactedVerdict(before)}
	}
	return out
}

// hiddenFields stands for the changed fields on the path of a foreign call.
const hiddenFields = "details are hidden"

// redactedVerdict says whether the calls that take w succeed. It gives a reason only if that describes the caller.
func redactedVerdict(w *response.Way) string {
	if !traffic.Delivers(*w) {
		for _, reason := range []string{appHasLeft, clusterIsRetired, identityHasChanged} {
			if slices.Contains(w.Problems, reason) {
				return reason
			}
		}
		return "the call is refused"
	}

	allowsAll := true
	for _, access := range w.Access {
		hasOpenRule := slices.ContainsFunc(access.Allow, func(p response.Permission) bool { return admit.IsEverything(&p) })
		allowsAll = allowsAll && hasOpenRule && len(access.Deny) == 0
	}
	for _, route := range w.Routes {
		allowsAll = allowsAll && !slices.ContainsFunc(route.Shares, func(s response.Share) bool { return s.Refused })
	}
	if allowsAll {
		return "all requests are allowed"
	}
	return "some requests are allowed"
}

// nodeOf returns the node with the given ID after the change or, if it is gone, before the change.
func (c *comparison) nodeOf(id string) response.TrafficNode {
	if n := c.after.Node(id); n.ID != "" {
		return n
	}
	return c.before.Node(id)
}
