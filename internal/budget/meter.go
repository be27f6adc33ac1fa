// Package budget counts work, and interrupts it at a limit or when its request is canceled.
//
// The unit of work is the step: about 5 ns of CPU, or a byte of memory that stays in use. Code charges
// its steps before it takes them. A clock would give each node another verdict, and would notice
// memory only after it is spent.
//
// A meter interrupts the work with a panic, as the parsers of the standard library do, because the
// work is spread over hundreds of pure functions that can't fail otherwise. So metered code must
// release its locks with defer, and must stay on one goroutine.
package budget

import (
	"context"
	"errors"
	"math"
)

// ErrExhausted says that some work was interrupted at its limit.
var ErrExhausted = errors.New("the work exceeds its budget")

// Unlimited is the limit of a meter that only notices the cancellation of its request.
const Unlimited = math.MaxInt64

// stepsPerCheck is the work between two looks at the context.
const stepsPerCheck = 1 << 16

// A Meter counts the steps of one goroutine. A nil Meter counts nothing.
type Meter struct {
	ctx       context.Context
	parent    *Meter // it is charged, too
	limit     int64
	spent     int64
	unchecked int
	isExact   bool // it ignores reads
}

// An interruption is the value of a panic that ends some work.
type interruption struct {
	meter *Meter // that is exhausted; nil if the request was canceled
	err   error
}

// IsInterruption reports whether a meter has raised a panic. Code that recovers from others must pass it on.
func IsInterruption(recovered any) bool {
	_, ok := recovered.(interruption)
	return ok
}

// New returns a meter for the work of a request.
func New(ctx context.Context, limit int64) *Meter { return &Meter{ctx: ctx, limit: limit} }

// Part returns a meter for a part of the work of m, which has a limit of its own.
func (m *Meter) Part(limit int64) *Meter {
	part := m.Separate(limit)
	part.parent = m
	return part
}

// ExactPart is like [Meter.Part], but the reads of the part count only for m. It is
// therefore exhausted by the same input on each node.
func (m *Meter) ExactPart(limit int64) *Meter {
	part := m.Part(limit)
	part.isExact = true
	return part
}

// Separate returns a meter for other work of the same request, for which m is not charged.
func (m *Meter) Separate(limit int64) *Meter {
	if m == nil {
		return New(context.Background(), limit)
	}
	return New(m.ctx, limit)
}

// Spent returns the steps that m has let pass, or its limit if it is exhausted.
func (m *Meter) Spent() int64 {
	if m == nil {
		return 0
	}
	return min(m.spent, m.limit)
}

// Charge counts steps that follow from the input alone.
func (m *Meter) Charge(steps int) { m.charge(steps, false) }

// ChargeRead counts steps whose number may depend on the content of a cache.
func (m *Meter) ChargeRead(steps int) { m.charge(steps, true) }

func (m *Meter) charge(steps int, isRead bool) {
	for ; m != nil; m = m.parent {
		if isRead && m.isExact {
			continue
		}
		if m.spent += int64(steps); m.spent > m.limit {
			panic(interruption{m, ErrExhausted})
		}
		if m.unchecked += steps; m.unchecked >= stepsPerCheck {
			m.unchecked = 0
			if err := m.ctx.Err(); err != nil {
				panic(interruption{nil, err})
			}
		}
	}
}

// Try does some work, and reports whether it has ended before m was exhausted. The cancellation of
// the request and the limits of other meters interrupt the caller, too.
func (m *Meter) Try(work func()) (isDone bool) {
	defer func() {
		if p := recover(); p != nil {
			if i, ok := p.(interruption); !ok || i.meter == nil || i.meter != m {
				panic(p)
			}
		}
	}()
	work()
	return true
}

// Run returns the error of some work. If any meter interrupts the work, that is [ErrExhausted]
// or the error of the request's context.
func Run(work func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			i, ok := p.(interruption)
			if !ok {
				panic(p)
			}
			err = i.err
		}
	}()
	return work()
}
