package state

import (
	"slices"
	"time"
)

// A Reservation asks the Writers of all nodes to delay the writes that would invalidate a queued write again.
//
// It is only advice: no outcome is rejected because of a reservation, so reservations are not part of snapshots.
type Reservation struct {
	ID       string   `json:"id"`
	Priority Priority `json:"priority,omitempty"`
	Reads    Keys     `json:"reads,omitempty"`

	// Duration is how long the reservation lasts if its node fails to end it. 0 ends the reservation.
	Duration time.Duration `json:"duration,omitempty"`
}

// reservations holds the reservations that have not ended. It is an immutable value.
type reservations struct {
	active []activeReservation
	count  uint64 // of all reservations so far
}

type activeReservation struct {
	Reservation
	number    uint64    // 1 for the first reservation
	expiresAt time.Time // by the leader's clock
}

// after returns the reservations after a log entry. change may be nil. A renewed reservation keeps its number.
func (r reservations) after(change *Reservation, appendedAt time.Time) reservations {
	next := reservations{count: r.count}
	number := r.count + 1
	for _, a := range r.active {
		if change != nil && a.ID == change.ID {
			number = a.number
		} else if a.expiresAt.After(appendedAt) {
			next.active = append(next.active, a)
		}
	}
	if change != nil && change.Duration > 0 {
		next.active = append(next.active, activeReservation{*change, number, appendedAt.Add(change.Duration)})
		next.count = max(next.count, number)
	}
	return next
}

func (r reservations) contains(id string) bool {
	return slices.ContainsFunc(r.active, func(a activeReservation) bool { return a.ID == id })
}

// findBlocker returns an earlier reservation of another write that has at least the priority of write and reads one of
// keys, or nil.
func (r reservations) findBlocker(write *queuedWrite, keys Keys, now time.Time) *activeReservation {
	i := slices.IndexFunc(r.active, func(a activeReservation) bool {
		isAhead := a.number <= write.lastReservation && a.ID != write.reservationID
		takesPrecedence := isAhead && a.Priority >= write.priority
		return takesPrecedence && now.Before(a.expiresAt) && a.Reads.intersects(keys)
	})
	if i < 0 {
		return nil
	}
	return &r.active[i]
}

// withReservation returns the State after an outcome that only makes or ends a reservation.
func (s *State) withReservation(r *Reservation, appendedAt time.Time) *State {
	if r == nil {
		return s
	}
	next := *s
	next.reservations = s.reservations.after(r, appendedAt)
	return &next
}
