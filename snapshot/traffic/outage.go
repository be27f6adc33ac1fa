package traffic

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/generate"
)

// Outage says what the loss of a cluster would mean for the services and apps on other clusters.
type Outage struct {
	Cluster  string        `json:"cluster"`
	Services []ServiceLoss `json:"services"` // that run on the cluster
	Calls    []CallLoss    `json:"calls"`    // from other clusters, which the cluster answers now
}

// ServiceLoss is a service that loses its instances on a cluster.
type ServiceLoss struct {
	Intent   intent.Path `json:"intent"`
	Host     string      `json:"host"`
	Clusters []string    `json:"clusters"` // on which it still runs; none: it is lost
	Text     string      `json:"text"`     // the loss in one sentence
}

// Loss says what happens to calls.
type Loss string

// The losses.
const (
	AllFail  Loss = "fail"
	SomeFail Loss = "someFail"
	Stay     Loss = "stay"     // instances on other clusters, which answer some of the calls already, answer all
	FailOver Loss = "failOver" // instances on other clusters begin to answer them
)

// CallLoss says what happens to the calls of one caller to one port.
type CallLoss struct {
	From     Node     `json:"from"`
	Host     string   `json:"host"`
	Port     int      `json:"port"`
	Clusters []string `json:"clusters"` // of the callers
	Effect   Loss     `json:"effect"`
	To       []string `json:"to"`   // the clusters that answer the calls then
	Text     string   `json:"text"` // the loss in one sentence
}

// NewOutage returns what the loss of a cluster would mean. The objects of the other clusters stay as they
// are: their proxies notice that the instances fail, and use others.
func NewOutage(set *intent.Set, cluster intent.Path, canSee func(cluster intent.Path, intents ...intent.Path) bool) (*Outage, error) {
	s := newSurvey(set, canSee)
	out := &Outage{Cluster: cluster.ClusterName(), Services: []ServiceLoss{}, Calls: []CallLoss{}}
	var units []intent.Path
	for _, path := range generate.ClusterUnits(set, cluster) {
		unit := set.Get(path)
		if unit.Kind() != intent.KindInbound || !slices.Contains(set.ServerClusters(unit), cluster) || !s.canSee(cluster, path) {
			continue
		}
		units = append(units, path)
		out.Services = append(out.Services, newServiceLoss(set, unit, cluster))
	}
	if err := s.addUnits(units); err != nil {
		return nil, err
	}
	for _, key := range unionOfKeys(s.calls, nil) {
		out.Calls = append(out.Calls, s.lossesOf(key, cluster.ClusterName())...)
	}
	return out, nil
}

func newServiceLoss(set *intent.Set, inbound *intent.Object, cluster intent.Path) ServiceLoss {
	loss := ServiceLoss{Intent: inbound.Path, Host: set.Host(inbound), Clusters: []string{}}
	for _, server := range set.ServerClusters(inbound) {
		if server != cluster {
			loss.Clusters = append(loss.Clusters, server.ClusterName())
		}
	}
	if loss.Text = loss.Host + " runs nowhere else, and is lost"; len(loss.Clusters) > 0 {
		loss.Text = loss.Host + " still runs on " + listClusters(loss.Clusters, "")
	}
	return loss
}

// lossesOf returns what happens to a call when a cluster is lost, for callers on other clusters.
func (s *survey) lossesOf(key callKey, lost string) []CallLoss {
	var out []CallLoss
	ways := s.calls[key].ways
	for _, caller := range sortedKeys(ways) {
		way := ways[caller]
		if caller == lost || caller == "" || !way.Possible || !slices.Contains(way.firstChoice(), lost) {
			continue
		}
		effect, to := way.without(lost)
		i := slices.IndexFunc(out, func(l CallLoss) bool { return l.Effect == effect && slices.Equal(l.To, to) })
		if i < 0 {
			i = len(out)
			out = append(out, CallLoss{From: s.nodes[key.from], Host: key.host, Port: key.port, Effect: effect, To: to})
		}
		out[i].Clusters = append(out[i].Clusters, caller)
	}
	for i := range out {
		out[i].Text = out[i].describe()
	}
	return out
}

// without returns what happens to calls when all instances on a cluster fail, and who answers them then.
func (w *Way) without(lost string) (effect Loss, to []string) {
	to = []string{}
	failing, answered, switching := false, false, false
	for _, r := range w.Routes {
		for _, s := range r.Shares {
			left := slices.Clone(s.Clusters)
			for i := range left {
				left[i] = slices.DeleteFunc(slices.Clone(left[i]), func(c string) bool { return c == lost })
			}
			first := slices.IndexFunc(left, func(together []string) bool { return len(together) > 0 })
			if first < 0 {
				failing = true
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
		return SomeFail, to
	case failing:
		return AllFail, to
	case switching:
		return FailOver, to
	}
	return Stay, to
}

func (l *CallLoss) describe() string {
	calls := "calls of " + l.From.Title() + " on " + listClusters(l.Clusters, "") + " to " + l.Host + ":" + strconv.Itoa(l.Port)
	switch l.Effect {
	case AllFail:
		return calls + " fail"
	case SomeFail:
		return "some " + calls + " fail, and " + listClusters(l.To, "") + " answers the others"
	case FailOver:
		return calls + " fail over to " + listClusters(l.To, "")
	}
	return calls + " are all answered by " + listClusters(l.To, "")
}
