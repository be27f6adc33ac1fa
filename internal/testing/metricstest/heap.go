package metricstest

import "runtime"

// HeapSize runs the garbage collector and returns the number of heap bytes still in use.
func HeapSize() int64 {
	runtime.GC()
	runtime.GC() // The second cycle frees pools and objects with finalizers.
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}
