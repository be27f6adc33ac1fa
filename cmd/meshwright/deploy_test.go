package main

import (
	"errors"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// deployFile reads a file in the deploy directory.
func deployFile(t *testing.T, name string) string {
	t.Helper()
	return testfile.Read(t, filepath.Join("../../deploy", name))
}

// TestSystemdUnits checks that the node and the agent accept the command lines in the systemd units.
func TestSystemdUnits(t *testing.T) {
	args, directory := readUnit(t, "meshwright", "server")
	server, err := configure(args, nil)
	if err = errors.Join(err, server.Validate()); err != nil {
		t.Errorf("the server refuses the settings: %v", err)
	}
	if server.Insecure != "" {
		t.Errorf("the server accepts the risks %s", server.Insecure)
	}
	if server.EncryptionKeyFile == "" || server.XDSAdvertiseAddr == "" {
		t.Error("the server needs encryption-key-file to issue mesh CAs, and xds-advertise-addr to print join scripts")
	}
	if server.DataDir != directory {
		t.Errorf("the server's data-dir is %s, and systemd makes %s", server.DataDir, directory)
	}
	if server.BackupDir == "" || !strings.Contains(deployFile(t, "systemd/meshwright.service"), "\nReadWritePaths="+server.BackupDir+"\n") {
		t.Errorf("the server's backup-dir is %q, want a directory that the unit requires and can write to", server.BackupDir)
	}
	args, directory = readUnit(t, "meshwright-agent", "agent")
	agent, err := configureAgent(args, nil)
	if err = errors.Join(err, agent.Validate()); err != nil {
		t.Errorf("the agent refuses the settings: %v", err)
	}
	if agent.DataDir != directory {
		t.Errorf("the agent's data-dir is %s, and systemd makes %s", agent.DataDir, directory)
	}
}

// readUnit returns the flags that the unit passes to command, and the directory that systemd creates for the
// unit. It also verifies the unit with systemd-analyze.
func readUnit(t *testing.T, name, command string) (args []string, directory string) {
	t.Helper()
	unit := deployFile(t, "systemd/"+name+".service")
	start := regexp.MustCompile(`(?m)^ExecStart=(\S+) ` + command + ` (.*)$`).FindStringSubmatch(unit)
	if start == nil {
		t.Fatalf("the unit %s does not start `meshwright %s`", name, command)
	}
	args = strings.Fields(strings.ReplaceAll(start[2], "/etc/meshwright/", "../../deploy/systemd/"))
	directory = "/var/lib/" + regexp.MustCompile(`(?m)^StateDirectory=(.*)$`).FindStringSubmatch(unit)[1]

	analyze, err := exec.LookPath("systemd-analyze")
	if err != nil {
		t.Log("systemd-analyze is not on PATH: it has not checked the unit")
		return args, directory
	}
	program, err := exec.LookPath("meshwright")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), name+".service")
	testfile.Write(t, path, strings.Replace(unit, start[1], program, 1))
	// Ignore the exit code, because systemd-analyze also fails on problems in this machine's other units.
	out, _ := exec.CommandContext(t.Context(), analyze, "verify", "--man=no", path).CombinedOutput()
	for line := range strings.Lines(string(out)) {
		if strings.Contains(line, "meshwright") {
			t.Errorf("systemd-analyze verify: %s", line)
		}
	}
	return args, directory
}
