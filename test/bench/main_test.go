//go:build manual

package bench

import (
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/test/bench/peers"
	"github.com/meshwright/meshwright/test/bench/report"
	"github.com/meshwright/meshwright/test/bench/stores"
)

var (
	outDir       = flag.String("out", "", "the directory for tables, JSON, plots and profiles")
	outName      = flag.String("name", "peers", "the name of the table and the JSON file")
	profiles     = flag.Bool("profile", false, "take a CPU profile of Meshwright after some measurements")
	shopsFlag    = flag.Int("shops", 10_000, "the number of shops in TestCapacityAgents, TestCapacityInstallers and TestCapacityOutage")
	servicesFlag = flag.Int("services", 0, "the number of services in TestCompany, a multiple of 20 from 60 (default: 500 and 2,000)")
	baseline     = flag.String("baseline", "", "the absolute path of another meshwright binary, which TestCompany, TestCarrier and TestManufacturer measure too")
	rounds       = flag.Int("rounds", 3, "how often the tests of example fleets, and TestB5Rules, repeat their measurements")
	soakTime     = flag.Duration("soak", 30*time.Minute, "how long TestSoak runs")
)

var results = report.Report{Date: time.Now().Format(time.DateOnly), Machine: fmt.Sprintf("%d cores, %s, %s", runtime.NumCPU(), runtime.GOARCH, runtime.Version())}

// TestMain runs the tests or, in a child process, one of the servers or stores.
func TestMain(m *testing.M) {
	flag.Parse()
	var err error
	switch flag.Arg(0) {
	case "peer":
		err = peers.Serve(flag.Arg(1), flag.Arg(2), flag.Arg(3))
	case "file":
		err = serveFile(flag.Arg(1), flag.Arg(2), flag.Arg(3), flag.Arg(4))
	case "store":
		nodes, _ := strconv.Atoi(flag.Arg(2)) // TestB5 passes a valid number
		err = stores.Measure(flag.Arg(1), nodes, os.Stdout)
	default:
		debug.SetGCPercent(400) // leave as much CPU as possible to the server
		debug.SetMemoryLimit(8 << 30)
		if commit, err := exec.Command("git", "describe", "--always", "--dirty").Output(); err == nil {
			results.Commit = strings.TrimSpace(string(commit))
		}
		if m.Run(); *outDir != "" {
			err = results.Write(*outDir, *outName)
		}
	}
	if err != nil {
		log.Fatal(err)
	}
}

// child returns a command that re-executes the test binary, so that TestMain runs a server or a store.
func child(t *testing.T, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Stderr, cmd.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

// newPart adds a report part for the test. The part's table is printed when the test ends.
func newPart(t *testing.T, title string, plotted ...string) *report.Part {
	p := &report.Part{Name: strings.TrimPrefix(t.Name(), "Test"), Title: title, Settings: map[string]string{}, Plotted: plotted}
	results.Parts = append(results.Parts, p)
	slices.SortFunc(results.Parts, func(a, b *report.Part) int { return strings.Compare(sortName(a), sortName(b)) })
	t.Cleanup(func() {
		p.Figures = slices.DeleteFunc(p.Figures, func(f *report.Figure) bool { return len(f.Samples) == 0 })
		fmt.Println(p.Table())
	})
	return p
}

// sortName puts B10 and B11 after B9.
func sortName(p *report.Part) string {
	return strings.NewReplacer("B10", "BX", "B11", "BY").Replace(p.Name)
}

// row collects the figures of one server.
type row struct {
	*testing.T
	part *report.Part
	name string
}

// run measures one server in a subtest. The server stops when the subtest ends.
func run(t *testing.T, p *report.Part, name string, measure func(r row)) {
	t.Run(name, func(t *testing.T) { measure(row{t, p, name}) })
	debug.FreeOSMemory()
}

func (r row) add(metric string, value float64) { r.part.Add(r.name, metric, value) }

func (r row) check(err error) {
	if r.Helper(); err != nil {
		r.Fatal(err)
	}
}

func ms(d time.Duration) float64 { return d.Seconds() * 1000 }
