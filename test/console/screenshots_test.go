//go:build manual

package console

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

// TestScreenshots takes a screenshot of each page at three widths, in light and dark mode, and
// saves them in $TEST_SCREENSHOTS.
func TestScreenshots(t *testing.T) {
	dir := os.Getenv("TEST_SCREENSHOTS")
	if dir == "" {
		t.Fatal("TEST_SCREENSHOTS must name a folder: run make screenshots")
	}
	node, views := startRetail(t)
	b := browser(t)
	for _, shot := range views {
		for _, width := range []int64{1360, 820, 390} {
			for _, colors := range []string{"light", "dark"} {
				p := newPage(t, b, width, 860)
				p.setColors(colors)
				p.openView(node, shot)
				p.save(filepath.Join(dir, fmt.Sprintf("%s-%d-%s.webp", shot.name, width, colors)))
				p.close()
			}
		}
	}
}

// save writes a screenshot of the window.
func (p *page) save(file string) {
	p.t.Helper()
	if _, err := eval[float64](p, "new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))"); err != nil {
		p.t.Fatal(err)
	}
	quality := int64(80)
	p.run(chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		picture, err := cdp.Call(ctx, tab, cdppage.CaptureScreenshot, cdppage.CaptureScreenshotParams{Format: "webp", Quality: &quality})
		if err != nil {
			return err
		}
		return os.WriteFile(file, picture.Data, 0o644)
	}))
}
