package traffic

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// NewOutage returns the effect of losing cluster. The other clusters' configuration doesn't change: their
// proxies detect the failed instances and use other instances.
func NewOutage(ctx context.Context, st *state.State, cluster intent.Path, canSee func(cluster intent.Path, intents ...intent.Path) bool) (*response.Outage, error) {
	return newOutage(ctx, newFleet(canSee, st), cluster)
}

func newOutage(ctx context.Context, f *fleet, cluster intent.Path) (*response.Outage, error) {
	st := f.states[0]
	s, groups := newGraphBuilder(st, f), newClusterGroups(f, nil)
	out := &response.Outage{Cluster: cluster.ClusterName(), Services: []response.ServiceLoss{}, Calls: []response.CallLoss{}}
	var units []intent.Path
	for _, path := range plan.ClusterUnits(st, cluster) {
		unit := st.Get(path)
		if unit.Kind() != intent.KindService || !contains(st.ServerClusters(unit), cluster) || !s.canSee(cluster, path) {
			continue
		}
		units = append(units, path)
		out.Services = append(out.Services, newServiceLoss(st, unit, cluster, groups))
	}
	var callers clusterLists
	callers.addCallers(st, servicesOf(st, units), cluster)
	f.apart[cluster] = true
	f.choose(units, callers.Union())
	if err := s.addUnits(ctx, units); err != nil {
		return nil, err
	}
	for _, key := range slices.SortedFunc(maps.Keys(s.calls), callKey.compare) {
		out.Calls = append(out.Calls, s.lossesOf(key, cluster.ClusterName(), groups)...)
	}
	out.ClusterGroups = groups.usedIn(out)
	return out, nil
}

func newServiceLoss(st *state.State, service *intent.Object, cluster intent.Path, groups *clusterGroups) response.ServiceLoss {
	loss := response.ServiceLoss{Intent: service.Path, Host: st.Host(service), Clusters: []string{}}
	for _, server := range st.ServerClusters(service) {
		if server != cluster {
			loss.Clusters = append(loss.Clusters, server.ClusterName())
		}
	}
	slices.Sort(loss.Clusters)
	loss.Clusters = groups.shorten(loss.Clusters)
	loss.Text = loss.Host + " runs nowhere else, and becomes unavailable"
	if len(loss.Clusters) > 0 {
		loss.Text = loss.Host + " still runs on " + listClusters(loss.Clusters)
	}
	return loss
}

// lossesOf returns how the loss of the cluster named lost affects a call, for callers on other clusters.
func (s *graphBuilder) lossesOf(key callKey, lost string, groups *clusterGroups) []response.CallLoss {
	var out []response.CallLoss
	var answering []string // each loss's To field, as text
	ways := s.calls[key].ways
	for _, caller := range sortedKeys(ways) {
		way := ways[caller]
		if caller == lost || caller == "" || !way.Possible || s.nodes[key.from].Kind == response.NodeAnyApp || !slices.Contains(firstChoice(&way), lost) {
			continue
		}
		effect, servers := lossWithout(&way, lost)
		to, words := viewpoint{groups, caller}.name(servers)
		i := slices.IndexFunc(out, func(l response.CallLoss) bool { return l.Effect == effect && slices.Equal(l.To, to) })
		if i < 0 {
			i = len(out)
			out = append(out, response.CallLoss{From: s.nodes[key.from], Host: key.host, Port: key.port, Effect: effect, To: to})
			answering = append(answering, words)
		}
		out[i].Clusters = append(out[i].Clusters, caller)
	}
	for i := range out {
		out[i].Clusters = groups.ofKinds(out[i].Clusters)
		out[i].Text = describeLoss(&out[i], callerTitle(&out[i].From, key.identity, false), answering[i])
	}
	return out
}

// lossWithout returns the effect on w's calls when all instances on the cluster named lost fail, and the
// clusters that serve the calls instead.
func lossWithout(w *response.Way, lost string) (effect response.Loss, to []string) {
	to = []string{}
	failing, answered, switching := false, false, false
	for _, r := range w.Routes {
		for _, s := range r.Shares {
			left := slices.Clone(s.Clusters)
			for i := range left {
				left[i] = slices.DeleteFunc(slices.Clone(left[i]), func(c string) bool { return c == lost })
			}
			first := slices.IndexFunc(left, func(together []string) bool { return len(together) > 0 })
			failing = failing || first < 0 || r.ByName && slices.Contains(s.Clusters[0], lost)
			if first < 0 {
				continue
			}
			answered, switching = true, switching || first > 0
			to = append(to, left[first]...)
		}
	}
	slices.Sort(to)
	to = slices.Compact(to)
	switch {
	case failing && answered:
		return response.SomeFail, to
	case failing:
		return response.AllFail, to
	case switching:
		return response.FailOver, to
	}
	return response.Stay, to
}

func describeLoss(l *response.CallLoss, caller, answering string) string {
	calls := "calls from " + caller + " on " + listClusters(l.Clusters) + " to " + l.Host + ":" + strconv.Itoa(l.Port)
	switch l.Effect {
	case response.AllFail:
		return calls + " fail"
	case response.SomeFail:
		return "some " + calls + " fail, and " + answering + " serves the rest"
	case response.FailOver:
		return calls + " fail over to " + answering
	}
	return calls + " are all served by " + answering
}
