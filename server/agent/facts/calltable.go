package facts

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// A workload that has maxDetailedCalls entries receives further entries only without a method, a path and an address, so
// that a scanner can't displace the calls that really fail.
const (
	maxDetailedCalls    = 20
	maxCallsPerWorkload = 30

	callRetention = 24 * time.Hour
	staleCallAge  = time.Hour // after this time, a new entry may replace the entry
	// Each new summary is a write to the hub's store.
	minSummaryInterval = time.Minute
)

// A callTable counts failed calls in bounded memory. The zero value is ready to use. It is safe for concurrent
// use.
type callTable struct {
	mu        sync.Mutex // guards the rest
	workloads map[intent.Pods]callEntries
	size      int
	startedAt time.Time // when the table was first used

	connectFailedAt time.Time // when a proxy last failed to connect to a service
	summary         []intent.FailedCallFacts
	summarizedAt    time.Time
}

type callEntries map[intent.FailedCallKey]*callEntry

type callEntry struct {
	trustDomain                   string
	hasOtherDomains, isPersistent bool
	count                         int
	firstSeen, lastSeen           time.Time
	minutes                       uint8 // bit n is set if there was a record n minutes before the minute of lastSeen

	history *callHistory // shared by the entries of one [intent.FailedCallKey.Call]
}

// recentMinutes returns the bits of the last five minutes. Minutes start at the first record, so a failure that
// lasts for less than two minutes is never persistent.
func (e *callEntry) recentMinutes(now time.Time) uint8 {
	elapsed := now.Sub(e.firstSeen)/time.Minute - e.lastSeen.Sub(e.firstSeen)/time.Minute
	return e.minutes << max(elapsed, 0) & 0b11111
}

// updatePersistence sets isPersistent after three of five minutes with records, and clears it only after three
// minutes without any. Otherwise a call that fails every other minute would change the summary every minute.
func (e *callEntry) updatePersistence(now time.Time) {
	recent := e.recentMinutes(now)
	e.isPersistent = bits.OnesCount8(recent) >= 3 || (e.isPersistent && recent&0b111 != 0)
}

func (t *callTable) add(k intent.FailedCallKey, trustDomain string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.startedAt = cmp.Or(t.startedAt, now)
	if k.Host != "" && isConnectFailure(k.Reason) {
		t.connectFailedAt = now
	}
	if e := t.entryFor(k, now); e != nil {
		e.minutes = e.recentMinutes(now) | 1
		e.hasOtherDomains = e.hasOtherDomains || (e.count > 0 && e.trustDomain != trustDomain)
		e.trustDomain = trustDomain
		e.count++
		e.lastSeen = now
		e.history.add(now)
	}
}

func isConnectFailure(r intent.FailureReason) bool {
	return r == intent.FailureNoConnection || r == intent.FailureNoEndpoint
}

// entryFor returns the entry in which to count a call, or nil if there is no room.
func (t *callTable) entryFor(k intent.FailedCallKey, now time.Time) *callEntry {
	if e := t.workloads[k.Reporter][k]; e != nil {
		return e
	}
	if len(t.workloads[k.Reporter]) >= maxDetailedCalls || t.size >= intent.MaxFailedCalls/2 {
		t.expire(k.Reporter, now.Add(-staleCallAge))
	}
	if len(t.workloads[k.Reporter]) >= maxDetailedCalls || t.size >= intent.MaxFailedCalls/2 {
		k.Method = ""
		k.Path = ""
		k.Address = ""
	}

	own := t.workloads[k.Reporter]
	if own[k] != nil {
		return own[k]
	}
	if len(own) >= maxCallsPerWorkload && !t.evict(k, k.Reporter) {
		return nil
	}
	if t.size >= intent.MaxFailedCalls && !t.evict(k, t.largestWorkload()) {
		return nil
	}

	if t.workloads == nil {
		t.workloads = map[intent.Pods]callEntries{}
	}
	if own == nil {
		own = callEntries{}
		t.workloads[k.Reporter] = own
	}
	own[k] = &callEntry{firstSeen: now, lastSeen: now, history: t.historyFor(k, now)}
	t.size++
	return own[k]
}

// historyFor returns the history for a new entry.
func (t *callTable) historyFor(k intent.FailedCallKey, now time.Time) *callHistory {
	for other, e := range t.workloads[k.Reporter] {
		if other.Call() == k.Call() {
			return e.history
		}
	}
	return newCallHistory(t.startedAt, now)
}

// isUnsolicited reports whether a stranger can cause calls of this kind.
func isUnsolicited(k intent.FailedCallKey) bool {
	if k.Reason == intent.FailureNoRoute { // anyone can ask a gateway for any host
		return true
	}
	return k.IsIncoming && k.Peer == intent.Pods{} && k.Reason != intent.FailureNoConnection
}

// evict makes room for k by deleting an entry of a workload, and reports whether it did. It deletes only an entry
// that is less important than k or that belongs to a much larger workload, so a flood can't keep changing the table.
func (t *callTable) evict(k intent.FailedCallKey, from intent.Pods) bool {
	entries := t.workloads[from]
	isUnfair := len(entries) > len(t.workloads[k.Reporter])+1
	var victim intent.FailedCallKey
	for other, e := range entries {
		isCandidate := isUnfair || (isUnsolicited(other) && !isUnsolicited(k))
		if isCandidate && (entries[victim] == nil || e.lastSeen.Before(entries[victim].lastSeen)) {
			victim = other
		}
	}
	if entries[victim] == nil {
		return false
	}
	delete(entries, victim)
	t.size--
	return true
}

func (t *callTable) largestWorkload() (largest intent.Pods) {
	for pods, entries := range t.workloads {
		if len(entries) > len(t.workloads[largest]) {
			largest = pods
		}
	}
	return largest
}

// expire deletes the entries of a workload that were last seen before cutoff.
func (t *callTable) expire(pods intent.Pods, cutoff time.Time) {
	entries := t.workloads[pods]
	t.size -= len(entries)
	maps.DeleteFunc(entries, func(_ intent.FailedCallKey, e *callEntry) bool { return e.lastSeen.Before(cutoff) })
	t.size += len(entries)
	if len(entries) == 0 {
		delete(t.workloads, pods)
	}
}

// restartDenials makes the denials in some namespaces start over toward being persistent. A call that was denied before the
// policies changed says nothing about the new policies.
func (t *callTable) restartDenials(isChanged func(namespace string) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, entries := range t.workloads {
		for k, e := range entries {
			if k.Reason == intent.FailureDenied && isChanged(k.Reporter.Namespace) {
				e.minutes = 0
				e.isPersistent = false
				e.history.restart()
			}
		}
	}
	t.summarizedAt = t.summarizedAt.Add(-minSummaryInterval)
}

// isFailingToConnect reports whether a proxy has recently failed to connect to a service.
func (t *callTable) isFailingToConnect(now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return now.Sub(t.connectFailedAt) < hurriedInterval
}

// summarize returns the entries in a fixed order. It returns the previous summary unless an entry has been
// added or removed, or one of its flags has changed, or the counts are due to be refreshed.
func (t *callTable) summarize(now time.Time) []intent.FailedCallFacts {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.startedAt = cmp.Or(t.startedAt, now)
	age := now.Sub(t.summarizedAt)
	if age < minSummaryInterval {
		return t.summary
	}

	var next []intent.FailedCallFacts
	for pods, entries := range t.workloads {
		t.expire(pods, now.Add(-callRetention))
		for k, e := range entries {
			e.updatePersistence(now)
			rate := e.history.rate(now)
			rate.IsFrequent = e.history.isFrequent && isConnectFailure(k.Reason) // any other change of it isn't worth a write
			next = append(next, intent.FailedCallFacts{
				FailedCallKey:        k,
				TrustDomain:          e.trustDomain,
				HasOtherTrustDomains: e.hasOtherDomains,
				Count:                e.count,
				IsPersistent:         e.isPersistent,
				FirstSeen:            e.firstSeen.UTC().Truncate(time.Second),
				LastSeen:             e.lastSeen.UTC().Truncate(time.Second),
				Rate:                 rate,
			})
		}
	}
	slices.SortFunc(next, func(a, b intent.FailedCallFacts) int {
		if order := a.FirstSeen.Compare(b.FirstSeen); order != 0 {
			return order
		}
		return cmp.Compare(fmt.Sprint(a.FailedCallKey), fmt.Sprint(b.FailedCallKey))
	})

	hasSameCount := func(a, b intent.FailedCallFacts) bool { return a.Count == b.Count }
	isRefreshDue := age >= intent.FailedCallRefresh && !slices.EqualFunc(next, t.summary, hasSameCount)
	if isRefreshDue || !slices.EqualFunc(next, t.summary, hasSameFlags) {
		t.summary = next
		t.summarizedAt = now
	}
	return t.summary
}

// hasSameFlags reports whether two entries differ only in what can wait for the next refresh.
func hasSameFlags(a, b intent.FailedCallFacts) bool {
	isSameCall := a.FailedCallKey == b.FailedCallKey && a.HasOtherTrustDomains == b.HasOtherTrustDomains
	isSameOutage := a.Rate.IsOutage == b.Rate.IsOutage && a.Rate.IsSevereOutage() == b.Rate.IsSevereOutage()
	isSameRate := a.Rate.IsRaised == b.Rate.IsRaised && a.Rate.IsFrequent == b.Rate.IsFrequent
	return isSameCall && isSameOutage && isSameRate && a.IsPersistent == b.IsPersistent
}
