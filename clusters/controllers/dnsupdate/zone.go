package dnsupdate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/backoff"
)

// A zone keeps the published names in one DNS zone up to date while this node is the store's leader. Its run
// method sends the updates, one message at a time.
type zone struct {
	settings ZoneSettings
	server   *nameServer
	log      *slog.Logger
	changed  chan struct{} // signaled when there is something to send

	serial    uint32    // the zone's serial number at the last comparison
	checkedAt time.Time // zero before the first comparison
	refused   int       // the number of consecutively refused names

	mu    sync.Mutex // guards the rest
	names map[string]*publishedName
	err   error // why the last attempt to reach the name server failed
}

const (
	maxNames   = 100  // per message
	maxRecords = 1000 // per message that contains several names
	maxRefused = 5    // consecutively refused names before the zone backs off

	messagesPerSecond = 10
	changeDelay       = 100 * time.Millisecond // time to batch changes before sending them
)

func newZone(settings ZoneSettings, owner string, c *Config, m *metrics) *zone {
	return &zone{
		settings: settings,
		server: &nameServer{
			zone: settings, mark: markOf(owner), isLeader: c.Store.IsLeader, metrics: m,
			limiter: rate.NewLimiter(messagesPerSecond, messagesPerSecond),
		},
		log:     c.Logger.With("zone", settings.Name, "server", settings.Server),
		changed: make(chan struct{}, 1),
		names:   map[string]*publishedName{},
	}
}

// markOf returns the text of the TXT record that marks the names of an owner.
func markOf(owner string) string { return "heritage=meshwright,meshwright/owner=" + owner }

// set sets the desired records for name. If records is empty, the name is withdrawn.
func (z *zone) set(name string, records []response.DNSRecord) {
	z.mu.Lock()
	defer z.mu.Unlock()
	known := z.names[name]
	switch {
	case known == nil && len(records) == 0:
		return // if the name is published, the next comparison will find it
	case known == nil:
		known = &publishedName{}
		z.names[name] = known
	case equalRecords(known.records, records):
		return
	}
	known.records = records
	known.setState(response.DNSPending, "")
	select {
	case z.changed <- struct{}{}:
	default:
	}
}

// run keeps the name server up to date until ctx is done.
func (z *zone) run(ctx context.Context) {
	retries := backoff.New(time.Second, time.Minute)
	for ctx.Err() == nil {
		err := z.synchronize(ctx)
		z.setError(ctx, err)

		pause := z.settings.CheckInterval
		changed := z.changed
		if err != nil {
			pause = retries.Next()
			changed = nil // new changes don't shorten the backoff
		} else {
			retries.Reset()
		}

		timer := time.NewTimer(pause)
		select {
		case <-ctx.Done():
		case <-timer.C:
		case <-changed:
			backoff.Sleep(ctx, changeDelay)
		}
		timer.Stop()
	}
}

// setError records why the zone can't be updated, and logs the error if it is new.
func (z *zone) setError(ctx context.Context, err error) {
	if ctx.Err() != nil || errors.Is(err, errNotLeader) {
		return
	}
	z.mu.Lock()
	last := z.err
	z.err = err
	z.mu.Unlock()
	switch {
	case err != nil && (last == nil || last.Error() != err.Error()):
		z.log.Warn("failed to update the DNS zone, will retry", "error", err.Error())
	case err == nil && last != nil:
		z.log.Info("the DNS zone is up to date again")
	}
}

// synchronize compares the zone with the name server if a comparison is due, and then sends the pending
// changes.
func (z *zone) synchronize(ctx context.Context) error {
	if time.Since(z.checkedAt) >= z.settings.CheckInterval {
		if err := z.compare(ctx); err != nil {
			return err
		}
	}
	for {
		changes := z.pendingChanges()
		if len(changes) == 0 {
			return nil
		}
		if err := z.send(ctx, changes); err != nil {
			return err
		}
	}
}

// compare reads the name server's records, and marks the names that differ as pending. It
// transfers the zone only if its serial number has changed.
func (z *zone) compare(ctx context.Context) error {
	started := time.Now()
	serial, err := z.server.serial(ctx)
	if err != nil {
		return err
	}
	if z.checkedAt.IsZero() || serial != z.serial {
		z.mu.Lock()
		names := map[string]bool{}
		for name := range z.names {
			names[name] = true
		}
		z.mu.Unlock()
		found, err := z.server.transfer(ctx, names)
		if err != nil {
			return err
		}
		z.adopt(found, names)
		z.serial = found.serial
	} else {
		z.retryRefused()
	}
	z.checkedAt = started
	return nil
}

// retryRefused marks refused names as pending: the name server's rules may have changed.
func (z *zone) retryRefused() {
	z.mu.Lock()
	defer z.mu.Unlock()
	for _, n := range z.names {
		if n.isRefused && n.state == response.DNSFailed {
			n.setState(response.DNSPending, n.message)
		}
	}
}

// adopt compares the records found on the name server with the desired records, and updates each name's state.
// compared contains the names whose records were read.
func (z *zone) adopt(found *content, compared map[string]bool) {
	z.mu.Lock()
	defer z.mu.Unlock()
	for name, mark := range found.marks {
		if z.names[name] == nil && mark == z.server.mark {
			// No intent requires the name anymore.
			z.names[name] = &publishedName{since: time.Now(), state: response.DNSPending, isOurs: true}
		}
	}
	for name, n := range z.names {
		mark := found.marks[name]
		n.isOurs = mark == z.server.mark
		if !compared[name] {
			continue
		}
		records := found.records[name]
		hasOtherOwner := !n.isOurs && (mark != "" || len(records) > 0)
		n.isTaken = hasOtherOwner || (isAlias(n.records) && found.others[name])
		switch {
		case len(n.records) == 0:
			if !n.isOurs {
				delete(z.names, name)
			}
		case n.isOurs && slices.Equal(records, sortedTexts(resourceRecords(name, z.settings.TTL, n.records))):
			n.setState(response.DNSPublished, "")
		case n.isTaken && !n.isOurs && mark != "":
			n.setState(response.DNSFailed, fmt.Sprintf("the name belongs to another store: the TXT record %s contains %q. If that store no longer exists, set owner in the DNS settings to that store's owner",
				markPrefix+name, mark))
		case n.isTaken:
			n.setState(response.DNSFailed, z.conflictMessage(name, n))
		default:
			n.setState(response.DNSPending, n.message)
		}
	}
}

// conflictMessage returns the message, including the fix, for a name that has records created by someone else.
func (z *zone) conflictMessage(name string, n *publishedName) string {
	if name == z.settings.Name && isAlias(n.records) {
		return "the zone apex can't be a CNAME for a host name: assign IP addresses to the gateways, or choose another host"
	}
	return fmt.Sprintf("the name has records that Meshwright did not create and will not modify: delete them, or transfer ownership by adding the record %s TXT %q",
		markPrefix+name, z.server.mark)
}

func countValues(records []response.DNSRecord) int {
	n := 0
	for _, r := range records {
		n += len(r.Values)
	}
	return n
}

// pendingChanges returns the changes for the next message. A name that the name server has previously refused
// is sent in a separate message, because one refused change makes the whole message fail.
func (z *zone) pendingChanges() []change {
	z.mu.Lock()
	defer z.mu.Unlock()
	var changes []change
	records := 0
	for name, n := range z.names {
		if n.state != response.DNSPending {
			continue
		}
		isAlone := n.isRefused || n.isTaken
		canShareMessage := !isAlone && records+countValues(n.records) <= maxRecords
		if len(changes) > 0 && !canShareMessage {
			continue
		}

		c := change{name: name, records: n.records, isOurs: n.isOurs || len(n.records) == 0}
		changes = append(changes, c)
		records += countValues(n.records)
		if isAlone || len(changes) == maxNames {
			break
		}
	}
	return changes
}

// send sends changes in one message. If the name server refuses the message, send bisects the changes to find
// the refused names.
func (z *zone) send(ctx context.Context, changes []change) error {
	err := z.server.update(ctx, changes)
	var refused *rejection
	switch {
	case err == nil:
		z.refused = 0
		z.finish(changes)
		return nil
	case !errors.As(err, &refused) || !refused.concernsNames():
		return err
	case len(changes) > 1:
		half := len(changes) / 2
		if err := z.send(ctx, changes[:half]); err != nil {
			return err
		}
		return z.send(ctx, changes[half:])
	}
	c := changes[0]
	if refused.isUnmetPrerequisite() {
		if len(c.records) == 0 { // the mark is gone, so the name is no longer ours
			z.finish(changes)
			return nil
		}
		c.isOurs = !c.isOurs // the cached mark may be out of date
		err = z.server.update(ctx, []change{c})
		if err == nil {
			z.finish([]change{c})
			return nil
		}
		if !errors.As(err, &refused) || !refused.concernsNames() {
			return err
		}
	}
	return z.refuse(c, refused)
}

// refuse marks a name as refused. It returns an error if the name server seems to
// refuse all names.
func (z *zone) refuse(c change, refused *rejection) error {
	z.mu.Lock()
	n := z.names[c.name]
	message := refused.message
	if refused.isUnmetPrerequisite() {
		message = z.conflictMessage(c.name, n)
	}
	if n.message != message {
		z.log.Warn("failed to update the DNS records for a name", "name", c.name, "reason", message)
	}
	n.isOurs = false
	n.isTaken = refused.isUnmetPrerequisite()
	n.isRefused = !refused.isUnmetPrerequisite()
	n.setState(response.DNSFailed, message)
	z.mu.Unlock()
	if refused.isUnmetPrerequisite() {
		return nil
	}
	z.refused++
	if z.refused < maxRefused {
		return nil
	}
	z.refused = 0
	return refused
}

// finish records that the name server has applied changes.
func (z *zone) finish(changes []change) {
	z.mu.Lock()
	defer z.mu.Unlock()
	for _, c := range changes {
		n := z.names[c.name]
		n.isOurs = len(c.records) > 0
		n.isTaken = false
		n.isRefused = false
		switch {
		case !equalRecords(c.records, n.records):
			// The desired records have changed in the meantime, so the name is still pending.
		case len(n.records) == 0:
			delete(z.names, c.name)
		default:
			n.setState(response.DNSPublished, "")
		}
	}
}

// status returns the state of a name.
func (z *zone) status(name string) (response.DNSName, bool) {
	z.mu.Lock()
	defer z.mu.Unlock()
	n := z.names[name]
	if n == nil {
		return response.DNSName{}, false
	}
	state, message := z.effectiveState(n)
	return response.DNSName{Name: name, Records: n.records, State: state, Message: message, Since: n.since}, true
}

// effectiveState returns a name's state and message. If the zone can't be updated, a pending name reports the
// zone's error. The caller must hold mu.
func (z *zone) effectiveState(n *publishedName) (response.DNSState, string) {
	refused := (*rejection)(nil)
	switch {
	case n.state != response.DNSPending || z.err == nil:
		return n.state, n.message
	case errors.As(z.err, &refused):
		return response.DNSFailed, z.err.Error()
	}
	return response.DNSPending, z.err.Error()
}

// counts returns the number of names in each state.
func (z *zone) counts() map[response.DNSState]int {
	z.mu.Lock()
	defer z.mu.Unlock()
	counts := map[response.DNSState]int{response.DNSPublished: 0, response.DNSPending: 0, response.DNSFailed: 0}
	for _, n := range z.names {
		state, _ := z.effectiveState(n)
		counts[state]++
	}
	return counts
}

// contains reports whether a name belongs to the zone.
func (z *zone) contains(name string) bool {
	return name == z.settings.Name || strings.HasSuffix(name, "."+z.settings.Name)
}

// publishedNames returns all names of the zone.
func (z *zone) publishedNames() []string {
	z.mu.Lock()
	defer z.mu.Unlock()
	return slices.Collect(maps.Keys(z.names))
}

// publishedName is a name that is published, or has to be withdrawn.
type publishedName struct {
	records []response.DNSRecord // the desired records; empty if the name must be withdrawn
	isOurs  bool                 // the name had our mark when last checked
	isTaken bool                 // the name had someone else's records when last checked
	// isRefused is true if the name server refused to change the name for a reason other than a conflict.
	isRefused bool
	state     response.DNSState
	message   string
	since     time.Time // when the name entered its current state
}

func (n *publishedName) setState(s response.DNSState, message string) {
	if n.state != s {
		n.since = time.Now()
	}
	n.state = s
	n.message = message
}
