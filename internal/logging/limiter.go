package logging

import (
	"sync"
	"time"
)

// Limiter rate-limits log messages that may repeat. It allows each distinct key once per period, and at most
// maxKeys keys per period, so that an attacker can't flood the log by varying the key. It is safe for
// concurrent use.
type Limiter struct {
	period  time.Duration
	maxKeys int

	mu   sync.Mutex // guards last
	last map[string]time.Time
}

// NewLimiter returns a Limiter for at most maxKeys log lines per period.
func NewLimiter(period time.Duration, maxKeys int) *Limiter {
	return &Limiter{period: period, maxKeys: maxKeys, last: map[string]time.Time{}}
}

// Allow reports whether the message identified by key should be logged. If so, it records the message as
// logged.
func (l *Limiter) Allow(key string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if at, ok := l.last[key]; ok && now.Sub(at) < l.period {
		return false
	}
	if len(l.last) >= l.maxKeys {
		l.deleteExpired(now)
	}
	if len(l.last) >= l.maxKeys {
		return false
	}
	l.last[key] = now
	return true
}

func (l *Limiter) deleteExpired(now time.Time) {
	for key, at := range l.last {
		if now.Sub(at) >= l.period {
			delete(l.last, key)
		}
	}
}
