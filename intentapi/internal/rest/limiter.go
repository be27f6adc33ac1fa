package rest

import (
	"maps"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

const (
	// maxRequestsInFlight limits the concurrent requests of one tenant on one node, not counting watches.
	maxRequestsInFlight = 16
	// idleLimiterTime is the time after which an unused limiter is discarded.
	idleLimiterTime = time.Minute
)

// A limiter enforces the request limits of one tenant or other caller on this node.
type limiter struct {
	rate     *rate.Limiter
	inFlight chan struct{} // a semaphore

	// The remaining fields are guarded by limiters.mu.
	users, watchers int
	lastUsed        time.Time
}

// limiterKey identifies a tenant, or a caller who may edit all projects. The number of keys is therefore
// controlled by admins, regardless of how many user names a tenant has.
type limiterKey struct {
	isTenant bool
	name     string
}

// limiters holds the limiters that are in use or were used recently.
type limiters struct {
	rateLimit int

	mu       sync.Mutex // guards the rest
	byKey    map[limiterKey]*limiter
	sweptAt  time.Time
	watchers map[watchPool]int
}

// watchPool identifies the watches that share a limit. Tenants can't use up the watches of admins, nor projects those of installers.
type watchPool struct{ isTenant, isInstaller bool }

// get returns a limiter, which the caller must release.
func (all *limiters) get(key limiterKey) *limiter {
	all.mu.Lock()
	defer all.mu.Unlock()
	if now := time.Now(); now.Sub(all.sweptAt) > idleLimiterTime {
		all.sweptAt = now
		maps.DeleteFunc(all.byKey, func(_ limiterKey, l *limiter) bool { return l.users == 0 && now.Sub(l.lastUsed) > idleLimiterTime })
	}
	l := all.byKey[key]
	if l == nil {
		l = &limiter{
			rate:     rate.NewLimiter(rate.Limit(all.rateLimit), all.rateLimit),
			inFlight: make(chan struct{}, maxRequestsInFlight),
		}
		all.byKey[key] = l
	}
	l.users++
	return l
}

func (all *limiters) release(l *limiter) {
	all.mu.Lock()
	defer all.mu.Unlock()
	l.users--
	l.lastUsed = time.Now()
}
