package state

type cacheKey[K comparable] struct {
	key       K
	isTracked bool // a result from [State.Untracked] would hide its reads
}

// Cached returns the result of compute, which must depend only on key and on the intents in s. If compute reports that the result is
// costly, s keeps it under key, and callers must not modify it. Like a context key, key should have its own type.
func Cached[K comparable, V any](s *State, key K, compute func() (result V, isCostly bool)) V {
	full := cacheKey[K]{key, s.reads != nil}
	if known, ok := s.derived.Load(full); ok {
		return known.(V)
	}
	result, isCostly := compute()
	if isCostly {
		s.derived.Store(full, result)
	}
	return result
}
