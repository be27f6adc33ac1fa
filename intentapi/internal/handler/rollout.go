package handler

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// DescribeRollout returns the API representation of a rollout. states holds the states of its clusters, and may
// be nil.
func DescribeRollout(st *state.State, o *intent.Object, states map[string]response.RolloutCluster) *response.Rollout {
	out := OutlineRollout(o)
	out.Steps, out.Clusters = groupSteps(st, out.Steps, states, &out.ClusterGroups)
	return out
}

// groupSteps returns steps in which clusters with equal states are collapsed into cluster groups, and the
// states keyed by the resulting names. It adds the new cluster groups to groups.
func groupSteps(
	st *state.State,
	steps []waves.Step,
	states map[string]response.RolloutCluster,
	groups *[]response.ClusterGroup,
) ([]waves.Step, map[string]response.RolloutCluster) {
	steps = slices.Clone(steps)
	named := map[string]response.RolloutCluster{}
	for i := range steps {
		step := &steps[i]
		var order []response.RolloutCluster
		byState := map[response.RolloutCluster][]string{}
		for _, name := range step.Clusters {
			c := states[name]
			if byState[c] == nil {
				order = append(order, c)
			}
			byState[c] = append(byState[c], name)
		}
		step.Clusters = nil
		step.Required = maps.Clone(step.Required)
		for _, c := range order {
			for _, name := range topology.NameClusters(st, groups, intent.ClusterPaths(byState[c])) {
				step.Clusters = append(step.Clusters, name)
				if c.Sync.State != "" {
					named[name] = c
				}
			}
		}
		slices.SortFunc(step.Clusters, natural.Compare)
		for _, phase := range slices.Sorted(maps.Keys(step.Required)) {
			step.Required[phase] = topology.NameClusters(st, groups, intent.ClusterPaths(step.Required[phase]))
		}
	}
	return steps, named
}

// OutlineRollout returns the API representation of a rollout, with its steps as they are stored.
func OutlineRollout(o *intent.Object) *response.Rollout {
	spec := o.RolloutSpec()
	out := &response.Rollout{
		Name:      o.Path.Name(),
		By:        spec.By,
		CreatedAt: o.Metadata.CreatedAt,
		Strategy:  spec.Strategy,
		Progress:  spec.Progress,
	}
	out.Strategy.Soak = cmp.Or(spec.Strategy.Soak, "0s") // in the API, an omitted soak means the default
	out.ChangeMessage = spec.Message
	out.NeedsAttention = spec.Progress.NeedsAttention()
	out.BlocksRepetition = spec.Aborted != nil
	indexOf := map[intent.Path]int{}
	for _, c := range spec.Changes {
		p := c.Path.Document()
		if _, isListed := indexOf[p]; !isListed {
			indexOf[p] = len(out.Changes)
			out.Changes = append(out.Changes, response.RolloutChange{Method: intent.Put, Path: p})
		}
		if c.Path == p {
			out.Changes[indexOf[p]].Method = c.Method
		}
	}
	return out
}

// readStrategy reads the query parameter rollout. It returns nil if there is none.
func (r *Request) readStrategy() (*waves.Strategy, error) {
	text, isGiven := r.Gin.GetQuery("rollout")
	if !isGiven {
		return nil, nil
	}
	value, err := r.DecodeYAML([]byte(text))
	if err != nil {
		return nil, rest.InvalidParameter("rollout",
			`must be a strategy in YAML or JSON, such as {"waves":[{"percent":10}]}, but it `+err.Error())
	}
	if violations := r.Contract.Check("RolloutStrategy", value); len(violations) > 0 {
		return nil, rest.InMember("?rollout", problem.Malformed(violations...))
	}
	s := &waves.Strategy{}
	if encoded, err := json.Marshal(value); err != nil || json.Unmarshal(encoded, s) != nil {
		return nil, rest.InvalidParameter("rollout", "contains a number that is out of range")
	}
	var v field.Violations
	s.Normalize()
	for _, wave := range s.Waves {
		for i, name := range wave.Clusters {
			wave.Clusters[i] = intent.FullClusterName(name)
		}
	}
	s.Validate(&v)
	if s.Metric != nil && !r.HasPrometheus {
		v.In("metric").Add("requires Prometheus; start the nodes with --prometheus-url")
	}
	if len(v.All()) > 0 {
		return nil, rest.InMember("?rollout", problem.New(http.StatusUnprocessableEntity, "the rollout strategy is invalid", v.All()...))
	}
	return s, nil
}

// CanReadRollout reports whether the caller may read all objects that a rollout changes.
func (r *Request) CanReadRollout(o *intent.Object) bool {
	return !slices.ContainsFunc(o.RolloutSpec().Paths(), func(p intent.Path) bool { return !r.CanRead(p) })
}
