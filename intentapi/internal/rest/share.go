package rest

import (
	"context"
	"maps"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// The limits of one tenant on one node.
const (
	maxRequestsInFlight = 16 // bounds the memory for bodies and responses

	// tenantsPerNode is the number of flooding tenants that it takes to keep all processors busy.
	tenantsPerNode = 8
	// creditTime is the time for which a tenant can save up its share, to spend it at once.
	creditTime = 4 * time.Second
	// maxPause bounds the pause after one turn, which may have been slow through no fault of the tenant.
	maxPause = 5 * time.Second
	// idleShareTime is the time after which an unused share is like a new one.
	idleShareTime = time.Minute
)

// A share is the part of a node that one tenant may use. The tenant's requests take turns to
// work, and pause between the turns so that they work only for a fraction of the time.
type share struct {
	limiter  *rate.Limiter
	inFlight chan struct{} // has an element for each request that was admitted, and is no watch
	turn     chan struct{} // has an element during a turn
	paidAt   time.Time     // when the turns so far are paid for; turn guards it

	// The mutex of shares guards the rest.
	users, watchers int
	lastUsed        time.Time
}

// takeTurn waits for the earlier turns and the pause after them. It returns false if ctx ends first.
func (s *share) takeTurn(ctx context.Context) bool {
	if !acquire(ctx, s.turn) {
		return false
	}
	if pause := time.Until(s.paidAt) - creditTime; pause > 0 {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			<-s.turn
			return false
		}
	}
	return true
}

// endTurn ends a turn that has worked for some time. The tenant may work for a fraction of the time.
func (s *share) endTurn(work time.Duration, fraction float64) {
	now := time.Now()
	debt := max(s.paidAt.Sub(now), -work) + time.Duration(float64(work)/fraction)
	s.paidAt = now.Add(min(debt, creditTime+maxPause))
	<-s.turn
}

// acquire adds an element to a semaphore. It returns false if ctx ends first.
func acquire(ctx context.Context, semaphore chan<- struct{}) bool {
	select {
	case semaphore <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// shareKey names a tenant, or else a caller who may edit all projects. Only admins decide how many
// there are, whatever the number of user names in a tenant.
type shareKey struct {
	isTenant bool
	name     string
}

// shares has the shares that are in use, or were so lately.
type shares struct {
	rateLimit int

	mu       sync.Mutex // guards the rest
	byKey    map[shareKey]*share
	sweptAt  time.Time
	watchers map[bool]int // by isTenant
}

// get returns a share, which the caller must release.
func (all *shares) get(key shareKey) *share {
	all.mu.Lock()
	defer all.mu.Unlock()
	if now := time.Now(); now.Sub(all.sweptAt) > idleShareTime {
		all.sweptAt = now
		maps.DeleteFunc(all.byKey, func(_ shareKey, s *share) bool { return s.users == 0 && now.Sub(s.lastUsed) > idleShareTime })
	}
	s := all.byKey[key]
	if s == nil {
		s = &share{
			limiter:  rate.NewLimiter(rate.Limit(all.rateLimit), all.rateLimit),
			inFlight: make(chan struct{}, maxRequestsInFlight), turn: make(chan struct{}, 1), paidAt: time.Now(),
		}
		all.byKey[key] = s
	}
	s.users++
	return s
}

func (all *shares) release(s *share) {
	all.mu.Lock()
	defer all.mu.Unlock()
	s.users, s.lastUsed = s.users-1, time.Now()
}
