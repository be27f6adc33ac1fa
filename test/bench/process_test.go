//go:build manual

package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// cpu returns the CPU time that a process has used, in ms. It uses the clock that clock_getcpuclockid(3) would
// return.
func (r row) cpu(pid int) float64 {
	var used unix.Timespec
	r.check(unix.ClockGettime(int32(^pid<<3|2), &used))
	return float64(used.Nano()) / 1e6
}

// memory returns a process's anonymous resident memory, in MB.
func (r row) memory(pid int) float64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	r.check(err)
	return r.numberAfter("RssAnon:", string(status)) * 1024 / 1e6
}

// peakResident returns the most resident memory that a process has had, including mapped files, in MB.
func (r row) peakResident(pid int) float64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	r.check(err)
	return r.numberAfter("VmHWM:", string(status)) * 1024 / 1e6
}

// written returns the amount of data that a process has written to disk, in MB.
func (r row) written(pid int) float64 {
	counters, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	r.check(err)
	return r.numberAfter("\nwrite_bytes:", string(counters)) / 1e6
}

func (r row) numberAfter(label, text string) (number float64) {
	_, rest, _ := strings.Cut(text, label)
	_, err := fmt.Sscan(rest, &number)
	r.check(err)
	return number
}

// settle waits until the processes are idle at the same time.
func (r row) settle(pids ...int) {
	before := -100.0
	for deadline := time.Now().Add(3 * time.Minute); time.Now().Before(deadline); time.Sleep(300 * time.Millisecond) {
		used := 0.0
		for _, pid := range pids {
			used += r.cpu(pid)
		}
		if used-before <= 30 && !slices.ContainsFunc(pids, r.isRunnable) {
			return
		}
		before = used
	}
}

// isRunnable reports whether any thread of a process is running or waiting for a core. On a busy machine, a
// process that uses little CPU may still have work to do.
func (r row) isRunnable(pid int) bool {
	files, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
	r.check(err)
	return slices.ContainsFunc(files, func(file string) bool {
		stat, err := os.ReadFile(file) // the thread may have ended
		return err == nil && strings.Contains(string(stat), ") R ")
	})
}

// pin pins the server to one half of the cores and the clients to the other half, until the test ends.
func (r row) pin(pid int) {
	var all unix.CPUSet
	var halves [2]unix.CPUSet
	if r.check(unix.SchedGetaffinity(0, &all)); all.Count() < 2 {
		return
	}
	for core, n := 0, 0; n < all.Count(); core++ {
		if all.IsSet(core) {
			halves[2*n/all.Count()].Set(core)
			n++
		}
	}
	set := func(pid int, cores *unix.CPUSet) {
		threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
		r.check(err)
		for _, thread := range threads {
			id, _ := strconv.Atoi(thread.Name())
			_ = unix.SchedSetaffinity(id, cores) // the thread may have ended
		}
	}
	set(pid, &halves[0])
	set(os.Getpid(), &halves[1])
	r.Cleanup(func() { set(os.Getpid(), &all) })
	r.part.Settings["all"] = fmt.Sprintf("the server is pinned to %d of the cores, and the edges to the rest", halves[0].Count())
	time.Sleep(2 * time.Second) // Go adjusts GOMAXPROCS once a second
}
