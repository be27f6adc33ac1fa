// Package seeds provides the seeds of random tests that do not use rapid.
package seeds

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

// New returns n seeds. They are random, unless the variable RAPID_SEED is set, as in `make test`: then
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

// Rand returns a generator with the first seed of [New], and logs how to repeat the test.
func Rand(t testing.TB) *rand.Rand {
	t.Helper()
	seed := New(1)[0]
	t.Logf("RAPID_SEED=%d repeats the input of this test", seed)
	return rand.New(rand.NewPCG(seed, 0))
}
