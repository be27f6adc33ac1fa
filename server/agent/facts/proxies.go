package facts

import (
	"maps"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/server/agent/istiod"
)

// proxyGrace is how long a proxy may be out of sync before it is reported as a problem. Proxies reconnect
// routinely, and need a moment to acknowledge an update.
const proxyGrace = 20 * time.Second

// proxyTracker tracks the proxies across successive observations of the istiods.
type proxyTracker struct {
	version   string                  // the version of istiod's configuration
	changedAt time.Time               // when that version was first observed
	startedAt time.Time               // the time of the first observation
	records   map[string]*proxyRecord // by the proxy's ID
}

type proxyRecord struct {
	syncedVersion string    // the last configuration with which the proxy was in sync
	graceEnd      time.Time // zero while the proxy is in sync
	checkedAt     time.Time
}

// problems returns the problems of the proxies in pods, at most one per proxy state.
func (t *proxyTracker) problems(pods []*pod, seen istiod.Observation, hasOldRoot func(*pod) bool, now time.Time) []intent.ProxyProblem {
	byState := map[intent.ProxyState]intent.ProxyProblem{}
	add := func(problem intent.ProxyProblem) {
		if first, ok := byState[problem.State]; !ok || problem.Pod < first.Pod {
			byState[problem.State] = problem
		}
	}
	for _, p := range pods {
		if problem := t.check(p, seen, now); problem.State != "" {
			add(problem)
		}
		if hasOldRoot(p) {
			add(intent.ProxyProblem{State: intent.ProxyOldRoot, Pod: p.name()})
		}
	}
	return distinct(slices.Collect(maps.Values(byState)))
}

// observe notes when istiod's configuration changes.
func (t *proxyTracker) observe(seen istiod.Observation, now time.Time) {
	if t.startedAt.IsZero() {
		t.startedAt = now
	}
	if seen.Err == nil && seen.Version != t.version {
		t.version = seen.Version
		t.changedAt = now
	}
}

// check updates the record of a proxy, and returns its problem if it has one.
func (t *proxyTracker) check(p *pod, seen istiod.Observation, now time.Time) (none intent.ProxyProblem) {
	record := t.records[p.id]
	if record == nil {
		record = &proxyRecord{}
		t.records[p.id] = record
	}
	record.checkedAt = now

	status, isConnected := seen.Proxies[p.id]
	// After a reboot, the API server shows a pod as ready until its kubelet reports again. Only istiod can confirm
	// that the pod is running.
	isBooting := seen.IsUnreachable && t.changedAt.IsZero() && now.Sub(t.startedAt) < startGrace
	switch {
	case isBooting && p.isReady:
		return intent.ProxyProblem{State: intent.ProxyPending}
	case seen.Err != nil: // the proxy may be connected to the istiod that did not answer
		if now.Before(record.graceEnd) {
			record.graceEnd = time.Time{}
		}
		return none
	case status.IsSynced:
		record.syncedVersion = t.version
		record.graceEnd = time.Time{}
		return none
	case record.graceEnd.IsZero():
		record.graceEnd = now.Add(proxyGrace)
	}

	switch {
	case now.Before(record.graceEnd):
		isCurrent := record.syncedVersion == t.version || p.proxyStartedAt.After(t.changedAt)
		if p.isReady && (!isCurrent || status.Rejection != "") {
			return intent.ProxyProblem{State: intent.ProxyPending}
		}
		return none
	case !isConnected:
		return intent.ProxyProblem{State: intent.ProxyAbsent, Pod: p.name()}
	case status.Rejection != "":
		return intent.ProxyProblem{State: intent.ProxyRejecting, Pod: p.name(), Message: status.Rejection}
	}
	return intent.ProxyProblem{State: intent.ProxyStale, Pod: p.name()}
}

// prune drops the records of proxies that were not checked at now.
func (t *proxyTracker) prune(now time.Time) {
	maps.DeleteFunc(t.records, func(_ string, r *proxyRecord) bool { return !r.checkedAt.Equal(now) })
}

// proxyReleases returns the Istio versions of the connected sidecars and gateways in pods.
func proxyReleases(pods []*pod, seen istiod.Observation) (releases []string) {
	for _, p := range pods {
		if release := seen.Proxies[p.id].Release; release != "" {
			releases = append(releases, release)
		}
	}
	return distinct(releases)
}
