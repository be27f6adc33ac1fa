package rest

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
)

// A tenant pays for the duration of its turns, and for the work that is done for it outside them.
const (
	requestCost = 200 * time.Microsecond // TLS, HTTP, authentication and the log
	commitCost  = 2 * time.Millisecond   // the log entry, and the new snapshots
)

// The watches of one tenant on one node.
const (
	defaultWatches = 256
	clusterWatches = 16
)

// admission is the part that a request has of its caller's share.
type admission struct {
	share      *share // nil before the request is admitted
	isTenant   bool
	tenant     intent.Path // see [access.Identity.Tenant]
	isInFlight bool
	hasTurn    bool
	turnStart  time.Time // moved by the costs of the turn
}

// admit waits until the caller's share has room for the request, and takes its first turn. A request
// waits before it is refused, because a flood of refusals would cost more than the share.
func (r *Request) admit() error {
	if r.Route.Public {
		return nil
	}
	r.tenant, r.isTenant = r.Caller.Tenant(r.Set, r.routeRequirement())
	key := shareKey{name: r.Caller.Name}
	if r.isTenant {
		key = shareKey{isTenant: true, name: string(r.tenant)}
	}
	r.share = r.server.shares.get(key)
	if r.isTenant {
		ctx, cancel := context.WithTimeout(r.Context, r.server.QueueTimeout)
		defer cancel()
		if r.isInFlight = acquire(ctx, r.share.inFlight); !r.isInFlight {
			return r.queueError()
		}
		if err := r.TakeTurn(); err != nil {
			return err
		}
		r.turnStart = r.turnStart.Add(-requestCost)
	}
	if r.server.Access != nil && r.server.RateLimit > 0 && !r.share.limiter.AllowN(r.server.Now(), 1) {
		return tooManyRequests(1, "%s has sent more than %d requests a second, the limit of --rate-limit: send fewer", r.shareName(), r.server.RateLimit)
	}
	return nil
}

// leave gives back everything that the request has of its share.
func (r *Request) leave() {
	if r.share != nil {
		r.leaveFlight()
		r.server.shares.release(r.share)
	}
}

func (r *Request) leaveFlight() {
	r.EndTurn()
	if r.isInFlight {
		r.isInFlight = false
		<-r.share.inFlight
	}
}

// TakeTurn waits until a tenant's request may work. A handler begins with the turn, and needs this
// only after [Request.EndTurn], [Request.AddWatcher] or a write to its stream. It must hold no lock.
func (r *Request) TakeTurn() error {
	if !r.isTenant || r.hasTurn {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.Context, r.server.QueueTimeout)
	defer cancel()
	if r.hasTurn = r.share.takeTurn(ctx); !r.hasTurn {
		return r.queueError()
	}
	r.turnStart = time.Now()
	return nil
}

// EndTurn lets the tenant's other requests work. A request calls it before it waits for its client, or for a change.
func (r *Request) EndTurn() {
	if r.hasTurn {
		r.hasTurn = false
		r.share.endTurn(time.Since(r.turnStart), r.server.workFraction)
	}
}

func (r *Request) queueError() error {
	if err := r.Context.Err(); err != nil {
		return err
	}
	return tooManyRequests(5, "%s uses its whole share of this node's time, and this request has waited %s for its turn: send fewer or cheaper requests",
		r.shareName(), r.server.QueueTimeout)
}

// AddWatcher counts a request that stays open, or refuses it if there are too many. It ends the turn.
// The caller must call release when the request ends.
func (r *Request) AddWatcher() (release func(), err error) {
	all := &r.server.shares
	all.mu.Lock()
	defer all.mu.Unlock()
	if limit, name := r.watchLimit(); r.isTenant && r.share.watchers >= limit {
		return nil, tooManyRequests(5, "%s already has %d watches on this node, %s: close some, or ask another node", r.shareName(), r.share.watchers, name)
	}
	if all.watchers[r.isTenant] >= r.server.MaxWatchers {
		return nil, tooManyRequests(5, "this node already serves %d watches, its limit: ask another node, or try again later", r.server.MaxWatchers)
	}
	count := func(n int) {
		r.share.watchers += n
		all.watchers[r.isTenant] += n
		r.server.metrics.watchers.Add(float64(n))
	}
	count(1)
	r.IsLongLived = true
	r.leaveFlight()
	return func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		count(-1)
	}, nil
}

// watchLimit returns the number of watches that the tenant may have, and the name of that limit.
func (r *Request) watchLimit() (limit int, name string) {
	if r.tenant.Kind() == intent.KindCluster {
		return clusterWatches, "the limit for a cluster"
	}
	if project := r.Set.Project(r.tenant); project != nil {
		return cmp.Or(project.Quota.Watches, defaultWatches), "the limit of its quota.watches"
	}
	return defaultWatches, "its limit"
}

// shareName names those who have the share of the request.
func (r *Request) shareName() string {
	switch {
	case !r.isTenant:
		return r.Caller.Name
	case r.tenant == "":
		return "the group of callers without a role"
	case r.tenant == intent.ProjectPath(intent.AllProjects):
		return "the group of viewers of all projects"
	case r.tenant.Kind() == intent.KindCluster:
		return "cluster " + r.tenant.ClusterName()
	}
	return "project " + r.tenant.Name()
}

func tooManyRequests(retryAfter int, format string, args ...any) error {
	p := problem.New(http.StatusTooManyRequests, fmt.Sprintf(format, args...))
	p.RetryAfter = retryAfter
	return p
}
