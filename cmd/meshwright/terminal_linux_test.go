package main

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// runInTerminal runs a command line in a pseudoterminal, into which the user types keys. The result's Stdout is the
// whole screen, without the keys.
func runInTerminal(t *testing.T, keys string, env cli.Environment, line string) result {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	user, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	check(err)
	defer user.Close()
	check(unix.IoctlSetPointerInt(int(user.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetUint32(int(user.Fd()), unix.TIOCGPTN)
	check(err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	check(err)

	mode, err := unix.IoctlGetTermios(int(terminal.Fd()), unix.TCGETS)
	check(err)
	mode.Lflag &^= unix.ECHO
	mode.Oflag &^= unix.ONLCR
	check(unix.IoctlSetTermios(int(terminal.Fd()), unix.TCSETS, mode))
	_, err = user.WriteString(keys)
	check(err)

	code := make(chan int, 1)
	go func() {
		defer terminal.Close()
		code <- run(strings.Fields(line), terminal, terminal, terminal, env)
	}()
	screen, _ := io.ReadAll(user) // Linux reports a closed terminal as an error
	return result{Code: <-code, Stdout: erasedLine.ReplaceAllString(string(screen), "")}
}

// erasedLine matches the line that a command shows while it waits for a slow hub, and then erases.
var erasedLine = regexp.MustCompile(`(\rWaiting for the hub \(\d+s\))+\r +\r`)

func TestDeleteAsksInTerminal(t *testing.T) {
	env := cli.Environment{"MESHWRIGHT_SERVER": "http://" + mustStart(t).RESTAddr()}
	fleet := repository.Path(t, "deploy/example/fleet.yaml")
	const (
		question = "Delete anyway? [y/N] "
		openPods = "warning: on shop-1: anyone could call the pods with app=catalog in shop"
	)
	type outcome struct {
		Code               int
		IsAsked, IsDeleted bool
	}
	declined := outcome{Code: cli.ExitRefused, IsAsked: true}
	for _, c := range []struct {
		line, keys string
		want       outcome
	}{
		{"delete service catalog", "n\n", declined},
		{"delete service catalog", "\n", declined},
		{"delete service catalog", "\x04", declined}, // Ctrl-D
		{"delete --cascade group prod", "n\n", declined},
		{"delete -f -", "names: [service/shop/prod/catalog]\n\x04n\n", declined},
		{"delete service catalog", "y\n", outcome{IsAsked: true, IsDeleted: true}},
		{"delete service catalog --confirm", "n\n", outcome{IsDeleted: true}},
		{"delete service catalog --dry-run", "n\n", outcome{}},
		{"delete service absent --ignore-absent", "n\n", outcome{}},
		{"delete client catalog/frontend", "n\n", outcome{IsDeleted: true}},
	} {
		mustRun(t, "", env, "apply", "-f", fleet)
		got := runInTerminal(t, c.keys, env, c.line)
		before, after, isAsked := strings.Cut(got.Stdout, question)
		isDeleted := meshwright("", env, "diff", "-f", fleet).Code != cli.ExitOK
		if d := cmp.Diff(c.want, outcome{got.Code, isAsked, isDeleted}); d != "" {
			t.Errorf("%s, answered with %q (-want +got):\n%s\n%s", c.line, c.keys, d, got.Stdout)
		}
		if isAsked && (!strings.Contains(before, openPods) || strings.Contains(after, openPods)) {
			t.Errorf("%s must warn only before the question:\n%s", c.line, got.Stdout)
		}
	}

	got := meshwright("n\n", env, "delete", "service", "catalog")
	if got.Stdout != "deleted   service shop/prod/catalog\n" || !strings.Contains(got.Stderr, openPods) {
		t.Errorf("without a terminal, the command must delete and warn: %+v", got)
	}
}

func TestGraphInTerminal(t *testing.T) {
	env := cli.Environment{"MESHWRIGHT_SERVER": "http://" + mustStart(t).RESTAddr()}
	mustRun(t, "", env, "apply", "-f", repository.Path(t, "deploy/example/fleet.yaml"))
	const refusal = "meshwright: the graph is an SVG image: save it, as in `meshwright graph > calls.svg`, or print it as text with -o mermaid\n"
	for line, want := range map[string]result{
		"graph":            {Code: cli.ExitUsage, Stdout: refusal},
		"graph -o svg":     {Stdout: mustRun(t, "", env, "graph")},
		"graph -o mermaid": {Stdout: mustRun(t, "", env, "graph", "-o", "mermaid")},
	} {
		if d := cmp.Diff(want, runInTerminal(t, "", env, line)); d != "" {
			t.Errorf("%s (-want +got):\n%s", line, d)
		}
	}
}
