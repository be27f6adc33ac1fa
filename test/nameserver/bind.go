package nameserver

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// Zone is the zone that the name server serves.
const Zone = "example.com"

// Bind is a BIND name server with one empty zone. Updates and transfers require its TSIG key, and updates to
// denied.example.com are always refused.
type Bind struct {
	Addr    string // host:port, the same after a restart
	KeyFile string // as tsig-keygen writes it

	dir, program string
	*process.Process
}

const options = `
options {
	directory "%[1]s";
	listen-on port %[2]s { 127.0.0.1; };
	listen-on-v6 { none; };
	pid-file none;
	session-keyfile none;
	recursion no;
	dnssec-validation no;
	allow-transfer { none; };
};
controls { };
`

const zoneConfiguration = `
include "%s";
zone "example.com" {
	type primary;
	file "zone";
	update-policy { deny meshwright name denied.example.com ANY; grant meshwright zonesub A AAAA CNAME TXT; };
	allow-transfer { key meshwright; };
};
`

const emptyZone = `$TTL 60
@ IN SOA ns.example.com. admin.example.com. 1 3600 600 86400 60
@ IN NS ns.example.com.
ns IN A 127.0.0.1
`

// Start starts a name server. It is killed when the test ends.
func Start(t testing.TB) *Bind {
	t.Helper()
	install(t)
	keyFile := filepath.Join(t.TempDir(), "key")
	testfile.Write(t, keyFile, NewKey(t, "meshwright"))
	b := startWithZone(t, fmt.Sprintf(zoneConfiguration, keyFile))
	b.KeyFile = keyFile
	return b
}

// startWithZone starts a name server with the given zone configuration. The zone file must be named "zone".
func startWithZone(t testing.TB, zone string) *Bind {
	t.Helper()
	dir := t.TempDir()
	b := &Bind{Addr: process.FreeAddr(t), dir: dir, program: filepath.Join(dir, "named")}
	// Run a copy of named, because AppArmor's path-based profile prevents /usr/sbin/named from reading other
	// directories.
	program := testfile.Read(t, lookPath("named"))
	_, port, _ := net.SplitHostPort(b.Addr)
	for name, file := range map[string]struct {
		content string
		mode    os.FileMode
	}{
		"named":      {program, 0o755},
		"named.conf": {fmt.Sprintf(options, dir, port) + zone, 0o600},
		"zone":       {emptyZone, 0o600},
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(file.content), file.mode); err != nil {
			t.Fatal(err)
		}
	}
	b.Process = process.New(t)
	b.Launch(t)
	return b
}

// Launch starts or restarts the name server. The zone keeps its previous content.
func (b *Bind) Launch(t testing.TB) {
	t.Helper()
	b.Exec(t, exec.Command(b.program, "-g", "-n", "1", "-c", filepath.Join(b.dir, "named.conf")))
	wait.Until(t, "the name server to answer", func() error {
		if records := b.Lookup(t, Zone, "NS"); len(records) == 0 {
			return fmt.Errorf("it does not answer")
		}
		return nil
	})
}

// Lookup returns the sorted values of the records for name and recordType. It returns nil if the name server
// does not respond.
func (b *Bind) Lookup(t testing.TB, name, recordType string) []string {
	t.Helper()
	host, port, _ := net.SplitHostPort(b.Addr)
	out, _ := exec.CommandContext(t.Context(), lookPath("dig"), "+short", "+tcp", "+time=5", "+tries=1", "@"+host, "-p", port, name, recordType).Output()
	var records []string
	for line := range strings.Lines(string(out)) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, ";") {
			records = append(records, line)
		}
	}
	slices.Sort(records)
	return records
}

// Update changes the zone with nsupdate commands, as a third party would.
func (b *Bind) Update(t testing.TB, commands ...string) {
	t.Helper()
	host, port, _ := net.SplitHostPort(b.Addr)
	cmd := exec.CommandContext(t.Context(), lookPath("nsupdate"), "-v", "-k", b.KeyFile)
	cmd.Stdin = strings.NewReader(fmt.Sprintf("server %s %s\nzone %s\n%s\nsend\n", host, port, Zone, strings.Join(commands, "\n")))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("nsupdate: %v\n%s", err, out)
	}
}

// NewKey returns a new TSIG key.
func NewKey(t testing.TB, name string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), lookPath("tsig-keygen"), name).Output()
	if err != nil {
		t.Fatalf("tsig-keygen: %v", err)
	}
	return string(out)
}

// install installs BIND if it is missing and the process runs as root.
func install(t testing.TB) {
	t.Helper()
	isComplete := func() bool {
		return !slices.ContainsFunc([]string{"named", "tsig-keygen", "dig", "nsupdate"}, func(name string) bool { return lookPath(name) == "" })
	}
	if isComplete() {
		return
	}
	const packages = "apt-get install -y --no-install-recommends bind9 bind9-dnsutils"
	if os.Geteuid() == 0 {
		cmd := exec.Command("sh", "-c", "apt-get update -qq && DEBIAN_FRONTEND=noninteractive "+packages+" -o DPkg::Lock::Timeout=600")
		if out, _ := cmd.CombinedOutput(); !isComplete() {
			t.Logf("install BIND: %s", out)
		}
	}
	if !isComplete() {
		t.Fatalf("this test needs BIND: install it as root (%s)", packages)
	}
}

// lookPath finds a program in PATH or in /usr/sbin, which is usually only in root's PATH. It returns "" if the
// program is not found.
func lookPath(name string) string {
	for _, path := range []string{name, "/usr/sbin/" + name} {
		if found, err := exec.LookPath(path); err == nil {
			return found
		}
	}
	return ""
}
