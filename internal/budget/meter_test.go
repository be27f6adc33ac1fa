package budget_test

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/budget"
)

func TestMeter(t *testing.T) {
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	type outcome struct {
		Rounds       int
		HasGoneOn    bool // after the inner work
		Interruption string
	}
	const round = 1 << 16
	exhausted := budget.ErrExhausted.Error()
	for name, test := range map[string]struct {
		inner  *budget.Meter
		charge func(*budget.Meter, int)
		want   outcome
	}{
		"a part ends at its own limit":        {budget.New(t.Context(), 5*round).Part(3 * round), (*budget.Meter).ChargeRead, outcome{3, true, ""}},
		"a part ends at that of the whole":    {budget.New(t.Context(), 2*round).Part(3 * round), (*budget.Meter).Charge, outcome{2, false, exhausted}},
		"separate work has only its own":      {budget.New(t.Context(), 2*round).Separate(3 * round), (*budget.Meter).Charge, outcome{3, true, ""}},
		"an exact part passes reads on":       {budget.New(t.Context(), 5*round).ExactPart(3 * round), (*budget.Meter).ChargeRead, outcome{5, false, exhausted}},
		"a part of no meter has its limit":    {(*budget.Meter)(nil).ExactPart(3 * round), (*budget.Meter).Charge, outcome{3, true, ""}},
		"no meter counts nothing":             {nil, (*budget.Meter).Charge, outcome{10, true, ""}},
		"all work of a canceled request ends": {budget.New(canceled, budget.Unlimited).Separate(budget.Unlimited), (*budget.Meter).Charge, outcome{0, false, context.Canceled.Error()}},
	} {
		var got outcome
		err := budget.Run(func() error {
			test.inner.Try(func() {
				for ; got.Rounds < 10; got.Rounds++ {
					test.charge(test.inner, round)
				}
			})
			got.HasGoneOn = true
			return nil
		})
		if err != nil {
			got.Interruption = err.Error()
		}
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestSpent(t *testing.T) {
	whole := budget.New(t.Context(), 100)
	part := whole.Part(10)
	part.Try(func() {
		part.Charge(7)
		part.Charge(50)
	})
	if d := cmp.Diff([]int64{7, 10, 0}, []int64{whole.Spent(), part.Spent(), (*budget.Meter)(nil).Spent()}); d != "" {
		t.Errorf("the steps of the whole, of its part and of no meter (-want +got):\n%s", d)
	}
}

func TestOtherPanicsPass(t *testing.T) {
	defect := errors.New("a defect")
	defer func() {
		if got, _ := recover().(error); !errors.Is(got, defect) {
			t.Errorf("recovered %v, want %v", got, defect)
		}
	}()
	_ = budget.Run(func() error {
		budget.New(t.Context(), 1).Try(func() { panic(defect) })
		return nil
	})
}
