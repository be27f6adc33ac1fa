package plan

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestApportion checks how weights are divided into whole numbers.
func TestApportion(t *testing.T) {
	for _, test := range []struct {
		total  int
		shares []int
		want   []int
	}{
		{100, []int{90, 10}, []int{90, 10}},
		{100, []int{1, 1, 1}, []int{34, 33, 33}},
		{100, []int{50, 30}, []int{63, 37}}, // 62.5 and 37.5: on a tie, the first share is rounded up
		{90, []int{67, 33}, []int{60, 30}},
		{10, []int{67, 33}, []int{7, 3}},
		{1, []int{1, 2}, []int{0, 1}},
		{0, []int{3, 2}, []int{0, 0}},
		{100, []int{7}, []int{100}},
		{100, nil, nil},
	} {
		if diff := cmp.Diff(test.want, apportion(test.total, test.shares)); diff != "" {
			t.Errorf("apportion(%d, %v) (-want +got):\n%s", test.total, test.shares, diff)
		}
	}
}
