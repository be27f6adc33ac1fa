package cli

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
)

// newProgressBar returns a progress bar on stderr, or nil if stderr is not a terminal. A total of -1 means
// unknown.
func newProgressBar(stderr io.Writer, label string, total int64, unit progressbar.Option) (bar *progressbar.ProgressBar, finish func()) {
	if !IsTerminal(stderr) {
		return nil, func() {}
	}
	bar = progressbar.NewOptions64(total, progressbar.OptionSetWriter(stderr), progressbar.OptionSetDescription(label),
		unit, progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
	return bar, sync.OnceFunc(func() { _ = bar.Finish() }) // failing to draw the bar is not an error
}

// ReadWithProgress returns a reader that draws a progress bar on stderr, if that is a
// terminal. A size of -1 is unknown. finish removes the bar.
func ReadWithProgress(stderr io.Writer, r io.Reader, label string, size int64) (reader io.Reader, finish func()) {
	bar, finish := newProgressBar(stderr, label, size, progressbar.OptionShowBytes(true))
	if bar == nil {
		return r, finish
	}
	return io.TeeReader(r, bar), finish
}

// CountWithProgress is like [ReadWithProgress] for work that reports its steps to onProgress.
func CountWithProgress(stderr io.Writer, label string) (onProgress func(done, total int), finish func()) {
	bar, finish := newProgressBar(stderr, label, -1, progressbar.OptionShowCount())
	return func(done, total int) {
		if bar != nil {
			bar.ChangeMax(total)
			_ = bar.Set(done)
		}
	}, finish
}

// waitingInterval is the time before the line of [showWaiting] appears, and between its updates.
const waitingInterval = 2 * time.Second

// showWaiting shows on a terminal how long the command has been waiting for the hub. finish removes the line.
func showWaiting(terminal io.Writer) (finish func()) {
	start := time.Now()
	finished := make(chan struct{})
	var drawing sync.WaitGroup
	drawing.Go(func() {
		width := 0
		for {
			select {
			case <-time.After(waitingInterval):
				line := fmt.Sprintf("Waiting for the hub (%.0fs)", time.Since(start).Seconds())
				width = len(line)
				fmt.Fprint(terminal, "\r"+line)
			case <-finished:
				if width > 0 {
					fmt.Fprintf(terminal, "\r%*s\r", width, "")
				}
				return
			}
		}
	})
	return func() {
		close(finished)
		drawing.Wait()
	}
}
