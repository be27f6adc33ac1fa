package server

import (
	"context"
	"time"

	"github.com/meshwright/meshwright/internal/backoff"
)

// refusalSchedule determines when a node that is cut off refuses connections.
type refusalSchedule struct {
	period   time.Duration // refusals begin at multiples of period, so that all cut-off nodes refuse together
	duration time.Duration // must exceed the 0.75 s that istiod may wait before it dials again
	linger   time.Duration // how long refusals continue after the last istiod, which may be trying another cut-off node
}

var defaultRefusals = refusalSchedule{period: 6 * time.Second, duration: 2 * time.Second, linger: 30 * time.Second}

// redirectIstiods makes the istiods of one listener move to another node while this node is cut off. It runs
// until ctx is done.
//
// Closing their connections is not enough: istiod dials the addresses of a name in order, and tries the second
// address only if the first refuses the TCP connection. The listener can't stay closed either, because agents
// share it, and may need this node's configuration. It therefore closes briefly, and only if istiods use it.
func (s *Server) redirectIstiods(ctx context.Context, l *limitListener) {
	schedule := s.config.refusals
	var lastIstiod time.Time
	for backoff.Sleep(ctx, time.Until(time.Now().Truncate(schedule.period).Add(schedule.period))) {
		reason := s.config.CutOff()
		if reason == nil {
			continue
		}
		istiods := l.istiodConns()
		if len(istiods) > 0 {
			lastIstiod = time.Now()
		}
		if time.Since(lastIstiod) > schedule.linger {
			continue
		}

		if s.logLimiter.Allow("cut off") {
			s.config.Logger.Warn("disconnecting istiods, so that they try another node", "reason", reason, "addr", l.Addr().String())
		}
		l.suspend()
		for _, conn := range istiods {
			conn.abort()
		}
		for backoff.Sleep(ctx, schedule.duration) {
			err := l.resume()
			if err == nil {
				break
			}
			s.config.Logger.Error("cannot listen for xDS again, retrying", "error", err)
		}
	}
}
