package doctest

import (
	"bufio"
	"crypto/tls"
	"encoding/json"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

// server is a node that a page has started.
type server struct {
	log     string // file
	isReady bool
}

// startsServer matches a command that runs until it is stopped.
var startsServer = regexp.MustCompile(`^([A-Z_0-9]+=\S* +)*meshwright server\b`)

// makeRun is the command that starts the example. A session runs the recipe of this target directly, because the
// session's directory has no Makefile, and the program is already built.
const makeRun = "make run"

func isServer(command string) bool {
	return command == makeRun || (startsServer.MatchString(command) && !strings.Contains(command, "--help"))
}

// startServer runs a command in the background, and waits until the node or the example has started, or the command
// has exited. It returns the output so far.
func (s *Session) startServer(t *testing.T, command string) (output string, code int) {
	t.Helper()
	isExample := command == makeRun
	if isExample {
		command = "deploy/example/run.sh"
	}
	log := s.startJob(t, command)
	for {
		text, err := os.ReadFile(log)
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		if isExample && strings.HasSuffix(string(text), "Press Ctrl-C to stop the example.\n") {
			return s.toPage(string(text)), 0
		}
		if strings.Contains(string(text), `"node started"`) {
			isOutOfReach := s.shell.Args[0] != "bash" // the shell has a network of its own
			s.servers = append(s.servers, &server{log: log, isReady: isOutOfReach})
			return s.toPage(string(text)), 0
		}
		if _, ended := s.execute(t, "kill -0 $! 2>/dev/null"); ended != 0 {
			_, code := s.execute(t, "wait $!")
			text, _ := os.ReadFile(log)
			return s.toPage(string(text)), code
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// waitUntilReady waits for a server that was started a moment ago.
func (s *server) waitUntilReady(t *testing.T) {
	t.Helper()
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}}
	address := s.restAddress(t)
	for deadline := time.Now().Add(defaultTimeout); !s.isReady && time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		for _, scheme := range []string{"http", "https"} {
			resp, err := client.Get(scheme + "://" + address + "/readyz")
			if err == nil {
				resp.Body.Close()
				s.isReady = s.isReady || resp.StatusCode == http.StatusOK
			}
		}
	}
}

// restAddress is the address that a server's log names.
func (s *server) restAddress(t *testing.T) string {
	t.Helper()
	f, err := os.Open(s.log)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		var event struct{ Message, REST string }
		if err := json.Unmarshal(lines.Bytes(), &event); err == nil && event.Message == "node started" {
			return event.REST
		}
	}
	t.Fatalf("%s names no address", s.log)
	return ""
}
