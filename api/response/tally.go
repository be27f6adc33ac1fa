package response

import (
	"fmt"
	"slices"
)

// A Tally counts the clusters in each sync state, or in each health state.
type Tally map[State]int

// talliedStates lists all sync and health states, worst first.
var talliedStates = slices.Concat(SyncStates, HealthStates)

// Counts returns an item such as "3 Offline" for each state that occurs and is not omitted, worst first.
func (t Tally) Counts(omitted ...State) (items []string) {
	for _, state := range talliedStates {
		if t[state] > 0 && !slices.Contains(omitted, state) {
			items = append(items, fmt.Sprintf("%d %s", t[state], state))
		}
	}
	return items
}

// Summary returns the share of the clusters that are in the state good, followed by the counts of the other states:
// "288 of 301 in sync", "10 Pending", "3 Offline". words follows the share.
func (t Tally) Summary(good State, words string) []string {
	total := 0
	for _, n := range t {
		total += n
	}
	return append([]string{fmt.Sprintf("%d of %d %s", t[good], total, words)}, t.Counts(good)...)
}
