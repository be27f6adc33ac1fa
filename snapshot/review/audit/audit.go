// Package audit answers who could call a service during a period. It walks back through the history, and asks package why
// for the service's callers at each revision that can affect them.
//
// Start with [ListPeriods].
package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// A Query asks for the callers of a service during a period.
type Query struct {
	why.Question // its Service must be set
	From         intent.Revision
	To           *state.State // the State at the end of the period
	// ContextOf returns the sources for explaining the calls in an earlier State.
	ContextOf func(*state.State) why.QueryContext
	// IsExhausted reports whether to stop before the next revision.
	IsExhausted func() bool
}

// An access is what one caller may do from one cluster. A caller that is not an app has only an outcome.
type access struct {
	client, identity string
	port             int
	response.Outcome
	cluster intent.Path
}

// A period is an access without its cluster, and the time during which it existed. A zero moment is outside of the query.
type period struct {
	access
	gained, lost response.Moment
}

// ListPeriods returns the times during which each caller had access. It returns [traffic.ErrTooLarge] or ctx's error on failure.
func ListPeriods(ctx context.Context, q Query) (*response.CallerPeriods, error) {
	out := &response.CallerPeriods{Service: q.Service, To: momentOf(q.To)}
	current, err := q.accessIn(ctx, q.To)
	if err != nil {
		return nil, err
	}
	clusters := map[period][]intent.Path{}
	finish := func(a access, gained response.Moment) {
		p := period{access: a, gained: gained, lost: current[a]}
		p.cluster = ""
		clusters[p] = append(clusters[p], a.cluster)
	}

	st := q.To
	since := max(st.HistoryHorizon(), st.LastGap("")) // the oldest State that is known
	for ctx.Err() == nil {
		last := st.LastChange()
		if last == nil || last.Revision <= max(q.From, since) {
			break
		}
		earlier, changes := st.AsOf(last.Revision - 1)
		if !canAffect(q.Service, st, earlier, changes) {
			st = earlier
			continue
		}
		if out.IsTruncated = q.IsExhausted(); out.IsTruncated {
			out.Notes = append(out.Notes, fmt.Sprintf("The period is too large to evaluate at once, so the answer starts at revision %s: ask again with --to %[1]s.",
				last.Revision))
			break
		}
		before, err := q.accessBefore(ctx, earlier, st, changes, current)
		if err != nil {
			return nil, err
		}
		if len(earlier.ActiveRollouts()) > 0 {
			completeGrants(before, current)
		}
		for a := range current {
			if _, existed := before[a]; !existed {
				finish(a, momentOf(st))
			}
		}
		for a := range before {
			if lost, remains := current[a]; remains {
				before[a] = lost
			} else {
				before[a] = endOf(a, earlier, st)
			}
		}
		st, current = earlier, before
	}

	if q.From < since && !out.IsTruncated {
		out.IsTruncated = true
		out.Notes = append(out.Notes, fmt.Sprintf("The history doesn't reach back before revision %s, so the answer starts there.", since))
	}
	for a := range current {
		finish(a, response.Moment{})
	}
	out.From = momentOf(st)
	addPeriods(out, q.To, clusters)
	return out, ctx.Err()
}

// completeGrants replaces each access in before that only some serving clusters had received by the access that it became in after.
// Otherwise the next wave of a grant would look like a loss.
func completeGrants(before, after map[access]response.Moment) {
	caller := func(a access) access {
		a.Outcome = response.Outcome{}
		return a
	}
	became := map[access]access{}
	for a := range after {
		became[caller(a)] = a
	}

	partialCauses := []response.Cause{response.CauseNotAClient, response.CauseNoGatewayRoute, response.CauseEnded}
	for _, a := range slices.Collect(maps.Keys(before)) {
		if whole, remains := became[caller(a)]; remains && slices.Contains(partialCauses, a.Cause) {
			delete(before, a)
			before[whole] = response.Moment{}
		}
	}
}

// accessIn returns each access that may exist in st, with a zero moment.
func (q *Query) accessIn(ctx context.Context, st *state.State) (map[access]response.Moment, error) {
	unknown := func(message string) map[access]response.Moment {
		return map[access]response.Moment{{Outcome: response.Outcome{Verdict: response.VerdictUnknown, Message: message}}: {}}
	}
	if st.Get(q.Service) == nil && len(st.RolloutsHolding(q.Service)) == 0 {
		return unknown("the service was not declared, so it had no policies"), nil
	}
	callers, err := why.ListCallers(ctx, q.ContextOf(st), q.Question)
	if rejection, isRejection := errors.AsType[*intent.Error](err); isRejection { // for example, it lacked the port
		return unknown(rejection.Detail), nil
	} else if err != nil {
		return nil, err
	}

	found := map[access]response.Moment{}
	for _, note := range callers.Notes {
		found[access{Outcome: response.Outcome{Verdict: response.VerdictUnknown, Message: note}}] = response.Moment{}
	}
	for _, c := range callers.Callers {
		if c.Verdict == response.VerdictRefused {
			continue
		}
		for _, name := range response.ExpandClusters(c.Clusters, callers.ClusterGroups) {
			found[access{c.Client, c.Identity, c.Port, c.Outcome, intent.ParseClusterName(name)}] = response.Moment{}
		}
	}
	return found, nil
}

func momentOf(st *state.State) response.Moment {
	if last := st.LastChange(); last != nil {
		return response.Moment{Revision: last.Revision, At: last.At}
	}
	return response.Moment{Revision: st.Revision()}
}

// endOf returns when an access of before ended. A client's own time counts, even if the hub was down and recorded it later.
func endOf(a access, before, after *state.State) response.Moment {
	end := momentOf(after)
	client := a.DecidedBy
	if client.Kind() == intent.KindClientRule {
		client = client.Parent()
	}
	for _, st := range []*state.State{before, before.BeforeRollouts()} {
		if o := st.Get(client); client.Kind() == intent.KindClient && topology.HasEnded(after, o) && !topology.HasEnded(before, o) {
			end.At = o.ClientSpec().Until.Time()
		}
	}
	return end
}

// addPeriods adds a row for each period, and names its clusters as in st.
func addPeriods(out *response.CallerPeriods, st *state.State, clusters map[period][]intent.Path) {
	for _, paths := range clusters {
		slices.Sort(paths)
	}
	periods := slices.SortedFunc(maps.Keys(clusters), func(a, b period) int {
		return cmp.Or(cmp.Compare(a.client, b.client), cmp.Compare(a.port, b.port), cmp.Compare(a.gained.Revision, b.gained.Revision),
			cmp.Compare(clusters[a][0], clusters[b][0]), cmp.Compare(a.Message, b.Message))
	})
	optional := func(m response.Moment) *response.Moment {
		if m.At.IsZero() {
			return nil
		}
		return &m
	}

	out.Periods = []response.CallerPeriod{}
	for _, p := range periods {
		row := response.CallerPeriod{
			Client: p.client, Identity: p.identity, Port: p.port, Outcome: p.Outcome, Gained: optional(p.gained), Lost: optional(p.lost),
		}
		switch paths := clusters[p]; {
		case p.client == "":
		case slices.Contains(st.RecordsOf(paths), nil): // a deleted cluster has no labels to describe it by
			for _, cluster := range paths {
				row.Clusters = append(row.Clusters, cluster.ClusterName())
			}
		default:
			row.Clusters = topology.NameClusters(st, &out.ClusterGroups, paths)
		}
		out.Periods = append(out.Periods, row)
	}
}
