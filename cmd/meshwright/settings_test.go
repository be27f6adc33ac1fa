package main

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/server/agent"
)

// configure returns the configuration that `meshwright server` would run with.
func configure(args []string, env cli.Environment) (node.Config, error) {
	config := node.DefaultConfig()
	err := setFlags(serverFlags(&config), args, env)
	return config, err
}

// configureAgent returns the configuration that `meshwright agent` would run with.
func configureAgent(args []string, env cli.Environment) (agent.Config, error) {
	o := agentOptions{config: agent.DefaultConfig()}
	err := setFlags(o.flags(), args, env)
	return o.config, err
}

// setFlags sets flags from the arguments of a command, its settings file and the environment.
func setFlags(flags *pflag.FlagSet, args []string, env cli.Environment) error {
	var file string
	fileFlag := pflag.NewFlagSet("file", pflag.ContinueOnError)
	fileFlag.StringVar(&file, "config", "", "")
	all := pflag.NewFlagSet("all", pflag.ContinueOnError)
	all.AddFlagSet(flags)
	all.AddFlagSet(fileFlag)
	if err := all.Parse(args); err != nil {
		return err
	}
	return cli.ReadSettings(flags, fileFlag, env, &file)
}

// TestPrecedence specifies settings in several ways. In order of precedence, these are flags, environment
// variables, the settings file and the defaults.
func TestPrecedence(t *testing.T) {
	file := testfile.Temp(t, "data-dir: from-file\nrest-addr: 127.0.0.1:1\nxds-addr: [127.0.0.1:5, '[::1]:5']\nread-replica: true\nlog-level: warn\n")
	got, err := configure(
		[]string{"--data-dir", "from-flag"},
		cli.Environment{"MESHWRIGHT_CONFIG": file, "MESHWRIGHT_DATA_DIR": "from-env", "MESHWRIGHT_REST_ADDR": "127.0.0.1:2", "MESHWRIGHT_LOG_LEVEL": ""},
	)
	if err != nil {
		t.Fatal(err)
	}
	want := node.DefaultConfig()
	want.DataDir = "from-flag"
	want.RESTAddr = "127.0.0.1:2"
	want.XDSAddr = "127.0.0.1:5,[::1]:5"
	want.ReadReplica = true
	want.LogLevel = "" // set to the empty value
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// TestEverySetting specifies each server and agent setting as a flag, as an environment variable and in the
// settings file, with and without surrounding white space. The result must always be the same.
func TestEverySetting(t *testing.T) {
	server := node.DefaultConfig()
	testEverySetting(t, serverFlags(&server), configure)
	testEverySetting(t, new(agentOptions).flags(), func(args []string, env cli.Environment) (string, error) {
		o := agentOptions{}
		err := setFlags(o.flags(), args, env)
		return fmt.Sprintf("%#v", o), err
	})
}

func testEverySetting[Config comparable](t *testing.T, flags *pflag.FlagSet, configure func([]string, cli.Environment) (Config, error)) {
	valuesByType := map[string][]string{
		"bool": {"true"}, "int": {"7", "1000000"}, "duration": {"7m"}, "stringSlice": {"x", "x, y"},
		"string": {"x", "no", "010", "1.10", "1e3", "2026-01-02"}, // YAML would normally parse most of these as other types
	}
	unset, err := configure(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if !flags.HasFlags() {
		t.Fatal("found no flags")
	}
	flags.VisitAll(func(f *pflag.Flag) {
		for _, value := range valuesByType[f.Value.Type()] {
			want, err := configure([]string{"--" + f.Name + "=" + strings.ReplaceAll(value, " ", "")}, nil)
			if err != nil || want == unset {
				t.Fatalf("--%s=%s has no effect: %v", f.Name, value, err)
			}
			check := func(source string, args []string, env cli.Environment) {
				if got, err := configure(args, env); err != nil || got != want {
					t.Errorf("%s: %q as %s has another result than the flag: %v", f.Name, value, source, err)
				}
			}
			check("a flag with white space", []string{"--" + f.Name + "= " + value + "\n"}, nil)
			check("a variable", nil, cli.Environment{cli.VariableName(f.Name): value})
			check("a variable with white space", nil, cli.Environment{cli.VariableName(f.Name): " " + value + "\r\n"})
			check("a key", []string{"--config", testfile.Temp(t, f.Name+": "+value+"\n")}, nil)
			check("a key with a newline", []string{"--config", testfile.Temp(t, f.Name+": |\n  "+value+"\n")}, nil)
		}
		if valuesByType[f.Value.Type()] == nil || !strings.Contains(f.Usage, cli.VariableName(f.Name)) {
			t.Errorf("%s: the test has no value of its type, or help does not name the environment variable", f.Name)
		}
	})
}

func TestInvalidSettings(t *testing.T) {
	for name, c := range map[string]struct {
		file string
		env  cli.Environment
		want string
	}{
		"unknown key":  {"data-dri: x\n", nil, "unknown setting data-dri; valid settings are admin, advertise-addr, backup-dir,"},
		"the file":     {"config: x\n", nil, "unknown setting config"},
		"no YAML":      {"a: [\n", nil, "file.yaml: "},
		"twice":        {"data-dir: a\ndata-dir: b\n", nil, "file.yaml: "},
		"object":       {"data-dir: {a: b}\n", nil, "file.yaml: data-dir: must be a string, a number, a boolean, or a list of these"},
		"bad boolean":  {"replace: maybe\n", nil, "file.yaml: replace: "},
		"bad variable": {"", cli.Environment{"MESHWRIGHT_REPLACE": "maybe"}, "environment variable MESHWRIGHT_REPLACE: "},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := configure([]string{"--config", testfile.Temp(t, c.file)}, c.env)
			if err == nil || !strings.Contains(err.Error(), c.want) || cli.ExitCode(err) != cli.ExitUsage {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
	if _, err := configure([]string{"--config", "/nonexistent/x"}, nil); cli.ExitCode(err) != cli.ExitUsage {
		t.Errorf("absent file: %v", err)
	}
}

// TestUnknownVariables checks that commands that read settings reject an unknown environment variable and
// suggest the intended one. Variables that Kubernetes sets for a Service are ignored.
func TestUnknownVariables(t *testing.T) {
	ofKubernetes := cli.Environment{
		"MESHWRIGHT_DATA_DIR":          t.TempDir(),
		"MESHWRIGHT_SERVICE_HOST":      "10.0.0.1",
		"MESHWRIGHT_SERVICE_PORT_REST": "9018",
		"MESHWRIGHT_PORT":              "tcp://10.0.0.1:9018",
		"MESHWRIGHT_PORT_9018_TCP":     "tcp://10.0.0.1:9018",
		"MESHWRIGHT_XDS_SERVICE_HOST":  "10.0.0.2",
		"MESHWRIGHT_XDS_PORT":          "tcp://10.0.0.2:15012",
		"OTHER":                        "x",
	}
	for _, c := range []struct {
		name, command, want string
	}{
		{"MESHWRIGHT_REST_ADR", "server", "did you mean MESHWRIGHT_REST_ADDR?"},
		{"MESHWRIGHT_REST_ADDRESS", "admin recover", "did you mean MESHWRIGHT_REST_ADDR?"},
		{"MESHWRIGHT_SERVR", "status", "did you mean MESHWRIGHT_SERVER?"},
		{"MESHWRIGHT_REST_PORT", "server", "did you mean MESHWRIGHT_REST_CERT?"},
		{"MESHWRIGHT_NO_SUCH_SETTING", "status", "the help of each command and `meshwright help connection` list the variables"},
	} {
		env := maps.Clone(ofKubernetes)
		env[c.name] = "x"
		got := meshwright("", env, strings.Fields(c.command)...)
		want := "meshwright: unknown environment variable " + c.name + ": " + c.want + "\n"
		if diff := cmp.Diff(want, got.Stderr); diff != "" || got.Code != cli.ExitUsage {
			t.Errorf("%s with %s: code %d (-want +got):\n%s", c.command, c.name, got.Code, diff)
		}
		if got := meshwright("", env, "version"); got.Code != cli.ExitOK || got.Stderr != "" {
			t.Errorf("version with %s: code %d, %s", c.name, got.Code, got.Stderr)
		}
	}
	if got := meshwright("", ofKubernetes, "admin", "recover"); got.Code != cli.ExitRefused || !strings.Contains(got.Stderr, "no such file") {
		t.Errorf("recover with Kubernetes' variables: code %d, %s", got.Code, got.Stderr)
	}
}
