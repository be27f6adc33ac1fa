package rest

import (
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/time/rate"
)

// maxCallers bounds the callers whose rates are remembered: the latest ones.
const maxCallers = 10_000

// rateLimiter bounds how many requests each caller sends.
type rateLimiter struct {
	rate    rate.Limit // 0: no limit
	now     func() time.Time
	callers *lru.Cache[string, *rate.Limiter]
}

func newRateLimiter(perSecond int, now func() time.Time) *rateLimiter {
	callers, err := lru.New[string, *rate.Limiter](maxCallers)
	if err != nil {
		panic(err) // the size is positive
	}
	return &rateLimiter{rate: rate.Limit(perSecond), now: now, callers: callers}
}

// reserve counts a request. It returns 0 if the caller may send it, else how long the
// caller has to wait. The requests of one second may come all at once.
func (l *rateLimiter) reserve(caller string) time.Duration {
	if l.rate == 0 {
		return 0
	}
	limiter, known := l.callers.Get(caller)
	if !known {
		limiter = rate.NewLimiter(l.rate, max(1, int(l.rate)))
		if first, found, _ := l.callers.PeekOrAdd(caller, limiter); found { // another request was first
			limiter = first
		}
	}
	now := l.now()
	r := limiter.ReserveN(now, 1)
	wait := r.DelayFrom(now)
	if wait > 0 {
		r.CancelAt(now) // a refused request does not count
	}
	return wait
}
