package metricstest

import "runtime"

// HeapSize collects the garbage, and returns the bytes that are still in use.
func HeapSize() int64 {
	runtime.GC()
	runtime.GC() // The second one frees pools, and objects with a finalizer.
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}
