package istiod

import (
	"context"
	"io"
	"time"

	"github.com/meshwright/meshwright/internal/backoff"
)

// pushInterval is the shortest time between two full pushes that the agent requests from an istiod.
const pushInterval = 20 * time.Second

// rejections tracks which of an istiod's proxies have rejected an update.
//
// istiod clears a rejection when the proxy accepts any later update of the same type. With delta xDS, that
// update need not contain the rejected resource. Only a full push shows whether the proxy still rejects it.
type rejections struct {
	byProxy   map[string]string
	total     float64 // istiod's counter
	hasUnseen bool    // the counter has changed while no rejection was visible
	pushedAt  time.Time
}

func (r *rejections) setTotal(total float64) {
	if total != r.total && total > 0 && len(r.byProxy) == 0 {
		r.hasUnseen = true
	}
	r.total = total
}

// restore adds the rejections that istiod has cleared back to statuses, and reports whether there were any.
func (r *rejections) restore(statuses map[string]ProxyStatus) (hasForgotten bool) {
	for id, rejection := range r.byProxy {
		if status, isConnected := statuses[id]; isConnected && status.Rejection == "" {
			statuses[id] = ProxyStatus{Rejection: rejection}
			hasForgotten = true
		}
	}
	return hasForgotten
}

// readProxies adds the istiod's proxies to all. It requests a full push if a rejection may be hidden.
func (i *istiod) readProxies(ctx context.Context, all map[string]ProxyStatus, settleTime time.Duration) (err error) {
	r := &i.rejections
	statuses := map[string]ProxyStatus{}
	if i.proxies, err = i.pages.readProxies(ctx, statuses); err != nil {
		return err
	}

	mayBeHidden := r.restore(statuses) || r.hasUnseen
	if mayBeHidden && time.Since(r.pushedAt) >= pushInterval {
		r.pushedAt = time.Now()
		if err := i.pages.read(ctx, "/debug/adsz?push=true", func(io.Reader) error { return nil }); err != nil {
			return err
		}
		r.hasUnseen = false
		backoff.Sleep(ctx, settleTime)
		clear(statuses)
		if i.proxies, err = i.pages.readProxies(ctx, statuses); err != nil {
			return err
		}
	}

	r.byProxy = map[string]string{}
	for id, status := range statuses {
		all[id] = status.merge(all[id])
		if status.Rejection != "" {
			r.byProxy[id] = status.Rejection
		}
	}
	return nil
}
