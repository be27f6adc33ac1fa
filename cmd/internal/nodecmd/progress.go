package nodecmd

import (
	"io"
	"os"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// withProgress returns a reader that draws a progress bar on stderr, if that is a
// terminal. A size of -1 is unknown. finish removes the bar.
func withProgress(stderr io.Writer, r io.Reader, label string, size int64) (reader io.Reader, finish func()) {
	terminal, ok := stderr.(*os.File)
	if !ok || !term.IsTerminal(int(terminal.Fd())) {
		return r, func() {}
	}
	bar := progressbar.NewOptions64(size, progressbar.OptionSetWriter(stderr), progressbar.OptionSetDescription(label),
		progressbar.OptionShowBytes(true), progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
	return io.TeeReader(r, bar), sync.OnceFunc(func() { _ = bar.Finish() }) // a bar that can't be drawn is no failure
}
