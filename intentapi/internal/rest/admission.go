package rest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// The maximum number of watches that one tenant may have open on one node. clusterWatches applies if the tenant
// is a cluster, and defaultWatches applies to other tenants unless a project's quota sets another limit.
const (
	defaultWatches = 256
	clusterWatches = 16
)

// admission records which limits apply to an API request, and whether the request occupies one of its tenant's
// slots for concurrent requests.
type admission struct {
	limiter    *limiter // nil before the request is admitted
	isTenant   bool
	tenant     intent.Path // see [access.Identity.Tenant]
	isInFlight bool
	endWatch   func() // nil unless the request is a watch

	untimed context.Context // the context without the deadline of [Request.runWithDeadline]
}

// admit applies the rate limit to the request. If a tenant sent the request, admit also waits up to
// QueueTimeout for the tenant to be below its limit of concurrent requests.
func (r *Request) admit() error {
	if r.Route.Public {
		return nil
	}
	r.tenant, r.isTenant = r.Caller.Tenant(r.State, r.routeRequirement())
	key := limiterKey{name: r.Caller.Name}
	if r.isTenant {
		key = limiterKey{isTenant: true, name: string(r.tenant)}
	}
	r.limiter = r.server.limiters.get(key)
	if r.server.Access != nil && r.server.RateLimit > 0 && !r.limiter.rate.AllowN(r.server.Now(), 1) {
		return tooManyRequests(1, "%s exceeded the limit of %d requests per second (--rate-limit); reduce the request rate",
			r.limiterName(), r.server.RateLimit)
	}
	if !r.isTenant {
		return nil
	}

	select {
	case r.limiter.inFlight <- struct{}{}:
		r.isInFlight = true
		r.State = r.server.Store.State() // the user may have lost a role while the request waited
		return nil
	case <-r.Context.Done():
		return r.Context.Err()
	case <-time.After(r.server.QueueTimeout):
		return tooManyRequests(5, "%s already has %d requests in progress on this node, and none finished within %s; send fewer concurrent requests",
			r.limiterName(), maxRequestsInFlight, r.server.QueueTimeout)
	}
}

// runWithDeadline calls a handler, and cancels it after TenantTimeout if a tenant sent the request.
// The deadline does not cover writing the response.
func (r *Request) runWithDeadline(handler Handler) (*Response, error) {
	r.untimed = r.Context
	if !r.isTenant {
		return handler(r)
	}

	ctx, cancel := context.WithTimeout(r.untimed, r.server.TenantTimeout)
	defer cancel()
	r.Context = ctx
	resp, err := handler(r)
	r.Context = r.untimed

	hasTimedOut := errors.Is(err, context.DeadlineExceeded) && ctx.Err() != nil
	if hasTimedOut && !r.hasWritten && !r.IsLongLived {
		detail := fmt.Sprintf("the request exceeded the time limit of %s for tenants", r.server.TenantTimeout)
		if r.Route.Method == http.MethodGet {
			return nil, problem.New(http.StatusServiceUnavailable, detail+": try again, or ask an admin to send it")
		}
		return nil, problem.New(http.StatusServiceUnavailable, detail+", and nothing was changed: "+
			"include fewer services in one request, with a separate apply set for each part of an apply, or ask an admin to send it")
	}
	return resp, err
}

// leave releases the limiter after the response has been written.
func (r *Request) leave() {
	if r.endWatch != nil {
		r.endWatch()
	}
	if r.limiter != nil {
		r.leaveFlight()
		r.server.limiters.release(r.limiter)
	}
}

func (r *Request) leaveFlight() {
	if r.isInFlight {
		r.isInFlight = false
		<-r.limiter.inFlight
	}
}

// AddWatcher registers the request as a watch, or rejects it if there are too many watches. A watch has no
// deadline, and does not count against the concurrency limit. It counts as a watch until its response has been
// written, even if the client has stopped reading.
func (r *Request) AddWatcher() error {
	all := &r.server.limiters
	all.mu.Lock()
	defer all.mu.Unlock()
	if limit, name := r.watchLimit(); r.isTenant && r.limiter.watchers >= limit {
		return tooManyRequests(5, "%s has reached %d open watches on this node, which is %s; close a watch, or use another node",
			r.limiterName(), r.limiter.watchers, name)
	}

	pool := watchPool{isTenant: r.isTenant, isInstaller: r.Route.ForInstallers}
	poolLimit := r.server.MaxWatchers
	if pool.isInstaller {
		poolLimit = r.server.MaxInstallers
	}
	if all.watchers[pool] >= poolLimit {
		return tooManyRequests(5, "this node has reached its limit of %d watches; use another node, or try again later", poolLimit)
	}

	count := func(n int) {
		r.limiter.watchers += n
		all.watchers[pool] += n
		r.server.metrics.watchers.Add(float64(n))
	}
	count(1)
	r.IsLongLived = true
	r.Context = r.untimed
	r.leaveFlight()
	r.endWatch = func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		count(-1)
	}
	return nil
}

// watchLimit returns the number of watches that the tenant may have, and a description of that limit for error
// messages.
func (r *Request) watchLimit() (limit int, name string) {
	if r.tenant.Kind() == intent.KindCluster {
		return clusterWatches, "the limit for a cluster"
	}
	if project := r.State.Project(r.tenant); project != nil {
		return cmp.Or(project.Quota.Watches, defaultWatches), "the limit in its quota.watches"
	}
	return defaultWatches, "its limit"
}

// limiterName returns the name that error messages use for whoever the request's limits apply to: a single
// user, a project or a cluster. All users without a role share one set of limits, and so do all users who can
// view all projects.
func (r *Request) limiterName() string {
	switch {
	case !r.isTenant:
		return r.Caller.Name
	case r.tenant == "":
		return "this user, together with all other users without a role,"
	case r.tenant == intent.ProjectPath(v1.AllProjects):
		return "this user, together with all other users who can view all projects,"
	case r.tenant.Kind() == intent.KindCluster:
		return "cluster " + r.tenant.ShortClusterName()
	}
	return "project " + r.tenant.Name()
}

func tooManyRequests(retryAfter int, format string, args ...any) error {
	p := problem.New(http.StatusTooManyRequests, fmt.Sprintf(format, args...))
	p.RetryAfter = retryAfter
	return p
}
