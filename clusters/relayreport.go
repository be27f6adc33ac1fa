package clusters

import (
	"reflect"
	"slices"
	"time"

	"github.com/meshwright/meshwright/intent"
)

// Proxies come and go all the time, so their numbers alone are stored only once in
// proxyInterval. A report without any news is stored after repeatInterval, to show that the
// relay is alive.
const (
	proxyInterval  = time.Minute
	repeatInterval = time.Hour
)

// isReportDue reports whether it is time to store the report of a relay.
func isReportDue(set *intent.Set, next intent.Acknowledgment, now time.Time) bool {
	if set.Format() < intent.RelayFormat {
		return false // some members run an older release
	}
	last := set.RelayReport(next.Cluster)
	age := now.Sub(last.At)
	switch {
	case last.Relay == nil || next.Revision != last.Revision || !reflect.DeepEqual(withoutProxies(next.Relay), withoutProxies(last.Relay)):
		return true
	case next.Relay.HasProxiesInSync() && !last.Relay.HasProxiesInSync() && len(set.ActiveRollouts()) > 0:
		return true // a rollout may wait for it
	case !slices.Equal(next.Relay.Istiods, last.Relay.Istiods):
		return age >= proxyInterval
	}
	return age >= repeatInterval
}

// withoutProxies returns the report without the numbers of proxies.
func withoutProxies(r *intent.RelayReport) intent.RelayReport {
	out := *r
	out.Istiods, out.Unused = nil, append([]intent.UnusedObject{}, r.Unused...) // not nil, even if the store has no list
	for _, i := range r.Istiods {
		out.Istiods = append(out.Istiods, intent.Istiod{Name: i.Name, Version: i.Version})
	}
	return out
}
