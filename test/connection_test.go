package test

import (
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/doctest"
	"github.com/meshwright/meshwright/test/istiod"
)

var sources = flag.String("sources", "", "configuration sources (host:port, separated by commas) of a running node: "+
	"TestConnectIstiods runs an istiod for each until it is interrupted")

// TestConnectIstiods connects one istiod for each shop of the example, and the fleet's
// status shows both as connected. `make run-istiods` does the same with the node of
// `make run`, for readers of docs/quickstart.md.
func TestConnectIstiods(t *testing.T) {
	if *sources != "" {
		runIstiods(t, strings.Split(*sources, ","))
		return
	}
	t.Parallel()
	h := startExample(t)
	for shop := range 2 {
		istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2 + shop)})
	}
	h.NewSession(t, doctest.Config{}).Retry(t, doctest.Blocks(t, "docs/quickstart.md")[0].Commands...)
}

func runIstiods(t *testing.T, sources []string) {
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt)
	for _, source := range sources {
		i := istiod.Start(t, istiod.Config{ConfigSource: source})
		fmt.Printf("An istiod pulls its configuration from %s.\n  What it has: %s/debug/configz\n", source, i.MonitoringURL())
	}
	fmt.Println("Ctrl-C stops them.")
	<-interrupted
}
