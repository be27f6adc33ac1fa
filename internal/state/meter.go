package state

import "github.com/meshwright/meshwright/internal/budget"

// The steps of reads. They include some of the work that the reader then does with the result.
const (
	getSteps   = 80
	yieldSteps = 16
	keySteps   = 1500 // of the index, which is also written when the store applies the command, and for a rollout
)

// WithMeter returns the same Set for one goroutine, whose reads charge a meter. So do those of the
// Sets that [Set.Apply] makes of it. Nearly all work of a request reads a Set, which therefore also
// carries the meter to the code that charges more. The Sets of the store and of caches have none.
func (s *Set) WithMeter(m *budget.Meter) *Set {
	if s.meter == m {
		return s
	}
	metered := *s
	metered.meter = m
	return &metered
}

// Meter returns the meter of [Set.WithMeter], or nil.
func (s *Set) Meter() *budget.Meter { return s.meter }
