// Package seeds provides the seeds of random tests that do not use rapid.
package seeds

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

// New returns n consecutive seeds. The first seed is random unless RAPID_SEED is set, as it is in `make test`.
// That one variable therefore fixes the inputs of both these tests and rapid tests.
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

// Rand returns a generator seeded by [New], and logs how to reproduce the test.
func Rand(t testing.TB) *rand.Rand {
	t.Helper()
	seed := New(1)[0]
	t.Logf("RAPID_SEED=%d repeats the input of this test", seed)
	return rand.New(rand.NewPCG(seed, 0))
}
