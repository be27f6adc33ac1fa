//go:build manual

package console

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestScreenshots takes a picture of each page at three widths, in both modes, and puts them
// into $TEST_SCREENSHOTS.
func TestScreenshots(t *testing.T) {
	dir := os.Getenv("TEST_SCREENSHOTS")
	if dir == "" {
		t.Fatal("TEST_SCREENSHOTS must name a folder: run make screenshots")
	}
	const edges = 240
	node := startExample(t)
	registerFleet(t, node, edges)
	var disconnect []func()
	for i := range edges {
		disconnect = append(disconnect, connectCluster(t, node.XDSAddr(1), fmt.Sprintf("shop-%04d.edge.example", i+1)))
	}
	wait.Until(t, "all edges to be connected", func() error {
		var status struct{ Clusters struct{ Connected int } }
		if node.Get(t, "/v2/status", &status); status.Clusters.Connected < edges {
			return fmt.Errorf("%d are", status.Clusters.Connected)
		}
		return nil
	})
	for i := 5; i < edges; i += 29 {
		disconnect[i]()
	}
	node.Put(t, catalog, fmt.Sprintf(`{metadata: {name: catalog}, spec: {app: catalog, appLabel: app=catalog, serviceName: catalog, port: %d, protocol: HTTP}}`, reservedPort))
	rollout := node.StartRollout(t, http.MethodPut, path.Join(catalog, "../../istio-resources/logs"), `{metadata: {name: logs}, spec: {clusters: {selector: {matchLabels: {tier: shop}}},
  resource: {apiVersion: telemetry.istio.io/v1, kind: Telemetry, metadata: {name: logs}, spec: {accessLogging: [{providers: [{name: envoy}]}]}}}}`,
		`{"description":"Access logs in all shops","waves":[{"clusters":["edge/shop-0001","edge/shop-0002"]},{"clusters":["edge/shop-0003","edge/shop-0004","edge/shop-0005","edge/shop-0006","edge/shop-0007"]},{"percent":9}]}`)
	b := browser(t)
	for _, shot := range []struct{ name, path, text string }{
		{"fleet", "/ui/", "1 rejects configuration"},
		{"edge", "/ui/clusters/shop-2", "Istiod rejects"},
		{"services", "/ui/services", "1 service"},
		{"service", "/ui/service?path=" + catalog, "Recent changes"},
		{"rollout", "/ui/rollouts/" + path.Base(rollout), "4 in sync"},
		{"activity", "/ui/activity", "Leader"},
	} {
		for _, width := range []int64{1400, 820, 390} {
			for _, colors := range []string{"light", "dark"} {
				p := newPage(t, b, width, 860)
				p.setColors(colors)
				p.open(node.URL() + shot.path)
				p.see(shot.text)
				p.save(filepath.Join(dir, fmt.Sprintf("%s-%d-%s.webp", shot.name, width, colors)))
				p.close()
			}
		}
	}
}

// save writes a picture of the window.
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
