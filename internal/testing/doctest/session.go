package doctest

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

const defaultTimeout = 2 * time.Minute

// Config describes the shell of a session.
type Config struct {
	// Dir is the working directory. The default is an empty directory with a link to
	// the repository's deploy folder.
	Dir string
	// Env holds NAME=VALUE pairs that are added to the test's environment.
	Env []string
	// Prefix is a command that starts bash, such as nsenter with its arguments.
	Prefix []string
	// Timeout limits each command, and the total time of Retry's attempts. The default is two minutes.
	Timeout time.Duration
}

// Session is a bash process that runs commands sequentially. The shell and its background jobs are stopped when
// the test ends.
type Session struct {
	// Dir is the shell's initial working directory.
	Dir string

	timeout      time.Duration
	shell        *exec.Cmd
	stdin        io.WriteCloser
	output       *os.File // stdout and stderr of the shell and its commands
	ports        *portMap
	replacements []replacement
	ids          map[string]string // maps the page's identifiers to the real identifiers
	servers      []*server
}

// replacement pairs an example value in a page with the real value that a test uses.
type replacement struct{ shown, real string }

// NewSession starts a shell.
func NewSession(t *testing.T, cfg Config) *Session {
	t.Helper()
	s := &Session{Dir: cfg.Dir, timeout: cmp.Or(cfg.Timeout, defaultTimeout), ids: map[string]string{}}
	if s.Dir == "" {
		s.Dir = t.TempDir()
		if err := os.Symlink(repository.Path(t, "deploy"), filepath.Join(s.Dir, "deploy")); err != nil {
			t.Fatal(err)
		}
	}
	output, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	s.output = output
	args := slices.Concat(cfg.Prefix, []string{"bash", "--noprofile", "--norc"})
	s.shell = exec.Command(args[0], args[1:]...)
	s.shell.Dir = s.Dir
	s.shell.Stdout = w
	s.shell.Stderr = w
	// Give the session its own contexts file, so that it does not use the developer's contexts.
	contexts := []string{"MESHWRIGHT_CONTEXT=", "MESHWRIGHT_CONTEXTS_FILE=" + filepath.Join(t.TempDir(), "contexts.yaml")}
	s.shell.Env = slices.Concat(os.Environ(), contexts, cfg.Env)
	if s.stdin, err = s.shell.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := s.shell.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.close(t) })
	// Kill the background jobs when the shell exits. The shell exits when this process does.
	s.Exec(t, `trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT`)
	return s
}

// close stops the shell and its jobs. It is idempotent.
func (s *Session) close(t *testing.T) {
	t.Helper()
	if s.shell.ProcessState != nil {
		return
	}
	s.stdin.Close()
	timer := time.AfterFunc(s.timeout, func() { _ = s.shell.Process.Kill() })
	defer timer.Stop()
	// The shell exits with the code of its last command, which is an echo.
	if err := s.shell.Wait(); err != nil {
		t.Errorf("the shell: %v", err)
	}
	s.output.Close()
}

// Replace makes the session substitute real for shown, an example value in the page such as a host name. The
// substitution is reversed in command output before the output is compared.
func (s *Session) Replace(shown, real string) {
	s.replacements = append(s.replacements, replacement{shown, real})
}

func (s *Session) toReal(text string) string {
	text = s.ports.toReal(text)
	for _, r := range s.replacements {
		text = strings.ReplaceAll(text, r.shown, r.real)
	}
	for shown, real := range s.ids {
		text = strings.ReplaceAll(text, shown, real)
	}
	return text
}

func (s *Session) toPage(text string) string {
	for _, r := range slices.Backward(s.replacements) {
		text = strings.ReplaceAll(text, r.real, r.shown)
	}
	return s.ports.toPage(text)
}

// Run runs commands of a page. If their block shows any output, each command must print
// the output that is shown. Otherwise each command must succeed.
func (s *Session) Run(t *testing.T, commands ...*Command) {
	t.Helper()
	for _, c := range commands {
		output, code := s.runCommand(t, c, converges.MatchString(c.Text))
		s.check(t, c, output, code)
	}
}

// Retry is like Run, but repeats each command until it succeeds with the right output.
func (s *Session) Retry(t *testing.T, commands ...*Command) {
	t.Helper()
	for _, c := range commands {
		output, code := s.runCommand(t, c, true)
		s.check(t, c, output, code)
	}
}

// Start runs a command of a page as a background job, as a reader does in another
// terminal. The test must check its effect. The output is logged if the test fails.
func (s *Session) Start(t *testing.T, c *Command) {
	t.Helper()
	c.hasRun = true
	log := s.startJob(t, s.toReal(c.Text))
	t.Cleanup(func() {
		if text, _ := os.ReadFile(log); t.Failed() {
			t.Logf("%s printed:\n%s", c, text)
		}
	})
}

// Exec runs a command that the page does not show, and returns its output. The command
// must succeed.
func (s *Session) Exec(t *testing.T, command string) string {
	t.Helper()
	output, code := s.Try(t, command)
	if code != 0 {
		t.Fatalf("%s\nexit code %d:\n%s", command, code, output)
	}
	return output
}

// Try is like Exec, but returns the exit code instead of failing the test. If command starts a Meshwright
// server, Try leaves the server running.
func (s *Session) Try(t *testing.T, command string) (output string, code int) {
	t.Helper()
	skipWithoutPrograms(t, command)
	command = s.toReal(command)
	if isServer(command) {
		return s.startServer(t, command)
	}
	for _, server := range s.servers {
		server.waitUntilReady(t)
	}
	return s.execute(t, "{ "+command+"\n} </dev/null")
}

// optionalPrograms are the programs that pages use, but that `make test` must not require.
var optionalPrograms = []struct {
	usedBy  *regexp.Regexp
	version []string // the command that prints the version
	name    string   // expected prefix of the version output
}{
	{regexp.MustCompile(`\bcurl\b`), []string{"curl", "--version"}, "curl"},
	{regexp.MustCompile(`\b(openssl|ca\.sh)\b`), []string{"openssl", "version"}, "OpenSSL 3"},
}

// skipWithoutPrograms skips the rest of a short test if a command needs a program that is not installed.
func skipWithoutPrograms(t *testing.T, command string) {
	t.Helper()
	for _, p := range optionalPrograms {
		if !testing.Short() || !p.usedBy.MatchString(command) {
			continue
		}
		version, err := exec.Command(p.version[0], p.version[1:]...).Output()
		if err != nil || !strings.HasPrefix(string(version), p.name) {
			t.Skipf("the remaining commands need %s", p.name)
		}
	}
}

// Save writes a file into the session's directory, replacing the page's example values with the real values.
func (s *Session) Save(t *testing.T, name, content string) {
	t.Helper()
	path := filepath.Join(s.Dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, path, s.toReal(content))
}

// converges matches the commands whose output may take a while to match the
// page.
var converges = regexp.MustCompile(`^meshwright (status|admin members)( +-| +[^ r]| *$| +#)|^grep .*\.log( +#|$)`)

// runCommand runs a page's command. If canRetry is true, it retries until the result matches the page or the
// timeout expires.
func (s *Session) runCommand(t *testing.T, c *Command, canRetry bool) (output string, code int) {
	t.Helper()
	c.hasRun = true
	for deadline := time.Now().Add(s.timeout); ; time.Sleep(100 * time.Millisecond) {
		output, code = s.Try(t, c.Text)
		if !canRetry || time.Now().After(deadline) {
			return output, code
		}
		if code == 0 && (len(c.Output) == 0 || s.matches(c, output)) {
			return output, code
		}
	}
}

// check fails the test unless the command's result matches the page.
func (s *Session) check(t *testing.T, c *Command, output string, code int) {
	t.Helper()
	switch showsOutput := c.block.showsOutput(); {
	case !showsOutput && code != 0:
		t.Fatalf("%s\nexit code %d:\n%s", c, code, output)
	case showsOutput && !s.matches(c, output):
		t.Fatalf("%s\nprints:\n%s\nand the page says:\n%s\n", c, output, strings.Join(c.Output, "\n"))
	}
}

// startJob starts a background job and returns the path of its log file.
func (s *Session) startJob(t *testing.T, command string) (log string) {
	t.Helper()
	command, _, _ = strings.Cut(command, " #")
	log = filepath.Join(t.TempDir(), "log")
	s.execute(t, strings.TrimRight(command, "& ")+" >"+log+" 2>&1 </dev/null &")
	return log
}

// endOfOutput matches the marker that is printed after each command's output. It captures the exit code.
var endOfOutput = regexp.MustCompile(`<end of output, exit code (\d+)>\n`)

// execute sends text to the shell and returns the output and the exit code.
func (s *Session) execute(t *testing.T, text string) (output string, code int) {
	t.Helper()
	if _, err := fmt.Fprintf(s.stdin, "%s\necho \"<end of output, exit code $?>\"\n", text); err != nil {
		t.Fatal(err)
	}
	if err := s.output.SetReadDeadline(time.Now().Add(s.timeout)); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for buffer := make([]byte, 4096); ; {
		n, err := s.output.Read(buffer)
		out.Write(buffer[:n])
		if end := endOfOutput.FindStringSubmatch(out.String()); end != nil {
			code, _ := strconv.Atoi(end[1])
			return s.toPage(strings.Replace(out.String(), end[0], "", 1)), code
		}
		if err != nil {
			_ = s.shell.Process.Signal(syscall.SIGTERM) // A busy shell does not notice that stdin is closed.
			t.Fatalf("%s\ndid not end: %v; it printed:\n%s", text, err, out.String())
		}
	}
}
