package effect

import (
	"context"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// AddForeignCalls adds to p.Traffic the effects of d on foreign calls, which [AddEffects] omits. A foreign call goes to a
// service that the reader may not see, and that declares one of the reader's apps as a client. Like [why.Explain], the result
// gives only the verdict of such a call. canSee and the error are as for AddEffects.
func AddForeignCalls(
	ctx context.Context,
	p *response.Preview,
	d *diff.Diff,
	canSee func(cluster intent.Path, intents ...intent.Path) bool,
) error {
	c := newComparison(clusterclass.NewFleet(canSee, d.Old, d.New), d.Changes, p.ClusterGroups)
	c.isRedacted = true
	c.fleet.UseOneDivision() // the calls are matched by service, whose app may change
	for _, s := range []*traffic.Builder{c.before, c.after} {
		if err := collectForeignCalls(ctx, s, c.units); err != nil {
			return err
		}
	}

	calls := c.compareCalls()
	p.Traffic = append(p.Traffic, calls...)
	p.ClusterGroups = append(p.ClusterGroups, c.groups.UsedIn(effectTexts(&response.Preview{Traffic: calls}))...)
	return nil
}

// collectForeignCalls adds the foreign calls to the services among units to s.
func collectForeignCalls(ctx context.Context, s *traffic.Builder, units []intent.Path) error {
	for _, service := range clusterclass.ServicesOf(s.State, units) {
		if err := ctx.Err(); err != nil {
			return err
		}
		if s.CanSee("", service.Path) {
			continue
		}

		spec := service.ServiceSpec()
		c := s.NewServiceCalls(service)
		c.To = s.AppNode(service.Path.Group(), spec.ServiceName) // the reader knows the service, but not its app
		for client := range s.State.List(intent.KindClient, service.Path) {
			c.AddAppClient(client, spec.AllPorts(), func(cluster intent.Path) bool {
				return s.CanSee(cluster, intent.ClientGroup(client)) && !s.CanSee(cluster, service.Path, client.Path)
			})
		}
		if s.Work > traffic.MaxWork {
			return traffic.ErrTooLarge
		}
	}
	return nil
}
