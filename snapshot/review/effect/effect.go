package effect

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
)

// effectTexts returns the cluster names and sentences that may mention a group, from the fields that [AddEffects] sets.
func effectTexts(p *response.Preview) (texts []string) {
	for _, change := range p.Traffic {
		texts = append(texts, change.Clusters...)
		texts = append(texts, change.Now...)
		texts = append(texts, change.Before...)
		texts = append(texts, change.Text)
	}
	for _, drain := range p.Drains {
		texts = append(texts, drain.Clusters...)
		texts = append(texts, drain.Text)
	}
	return append(texts, p.Notes...)
}

// AddEffects adds the effects of d on calls to the preview p: Traffic, Drains, Notes, and the cluster groups
// that they mention. canSee is as in a [traffic.Query]. If the error is [traffic.ErrTooLarge], only Traffic is missing.
func AddEffects(
	ctx context.Context,
	p *response.Preview,
	d *diff.Diff,
	canSee func(cluster intent.Path, intents ...intent.Path) bool,
) error {
	return newComparison(clusterclass.NewFleet(canSee, d.Old, d.New), d.Changes, p.ClusterGroups).addTo(ctx, p)
}

// Compare returns the calls that become possible or impossible between old and next, or that have a changed
// field on their path. Its cost is proportional to the affected units. It returns [traffic.ErrTooLarge] or ctx's error
// on failure.
func Compare(
	ctx context.Context,
	old, next *state.State,
	changes []state.Change,
	canSee func(cluster intent.Path, intents ...intent.Path) bool,
) ([]response.CallChange, error) {
	return newComparison(clusterclass.NewFleet(canSee, old, next), changes, nil).callChanges(ctx)
}

func (c *comparison) addTo(ctx context.Context, p *response.Preview) error {
	calls, err := c.callChanges(ctx)
	p.Traffic = calls
	p.Drains = c.drains()
	p.Notes = slices.Concat(c.closureNotes(), c.scopeNotes(), c.notes(), c.accessNotes())
	if len(p.Traffic)+len(p.Notes) == 0 && err == nil {
		p.Notes = c.policyNotes()
	}
	p.ClusterGroups = append(p.ClusterGroups, c.groups.UsedIn(effectTexts(p))...)
	return err
}
