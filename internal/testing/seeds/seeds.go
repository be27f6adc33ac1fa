// Package seeds provides the seeds of random tests that do not use rapid.
package seeds

import (
	"math/rand/v2"
	"os"
	"strconv"
)

// New returns n seeds. They are random, unless the variable RAPID_SEED is set, as in CI: then
// they begin with its value, so that one variable fixes the inputs of these tests and of rapid's.
func New(n int) []uint64 {
	first, err := strconv.ParseUint(os.Getenv("RAPID_SEED"), 10, 64)
	if err != nil || first == 0 {
		first = rand.Uint64()
	}
	seeds := make([]uint64, n)
	for i := range seeds {
		seeds[i] = first + uint64(i)
	}
	return seeds
}
