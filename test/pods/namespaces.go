package pods

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

// dirVariable is the environment variable that holds the run's directory. It is set only for the process inside
// the namespaces.
const dirVariable = "TEST_PODS_DIR"

const newNamespaces = syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC | syscall.CLONE_NEWCGROUP

// Main runs the tests in new namespaces, and returns the exit code.
func Main(m *testing.M) int {
	if dir := os.Getenv(dirVariable); dir != "" {
		if err := setUpRouter(dir); err != nil {
			fmt.Println("set up the router:", err)
			return 1
		}
		for _, name := range []string{"http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"} {
			os.Unsetenv(name) // An HTTP proxy would be unreachable.
		}
		return m.Run()
	}
	if err := errors.Join(checkPrerequisites()...); err != nil {
		fmt.Printf("This machine can't run pods:\n%v\n", err)
		return 1
	}
	if err := runInNamespaces(); err != nil {
		fmt.Println("the tests in the new namespaces:", err)
		return 1
	}
	return 0
}

// checkPrerequisites returns an error for each missing prerequisite.
func checkPrerequisites() (missing []error) {
	if os.Geteuid() != 0 {
		missing = append(missing, errors.New("a kubelet needs root"))
	}
	for _, group := range []struct{ programs, source string }{
		{"containerd ctr runc iptables ip ss mount nsenter openssl", "`make install-containerd`"},
		{"etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl helm coredns", "`make install-kubernetes`"},
	} {
		for program := range strings.FieldsSeq(group.programs) {
			if _, err := exec.LookPath(program); err != nil {
				missing = append(missing, fmt.Errorf("%s is not on the PATH: %s installs it", program, group.source))
			}
		}
	}
	if findNetworkPlugins() == "" {
		missing = append(missing, errors.New("the CNI plugins are missing: `make install-containerd` installs them"))
	}
	if _, err := os.Stat("/proc/sys/net/bridge/bridge-nf-call-iptables"); err != nil {
		missing = append(missing, errors.New("the kernel does not filter bridged packets: run `modprobe br_netfilter`"))
	}
	return missing
}

// findNetworkPlugins returns the directory of the CNI plugins, or "".
func findNetworkPlugins() string {
	for _, dir := range []string{"/usr/lib/cni", "/usr/libexec/cni", "/opt/cni/bin"} {
		if _, err := os.Stat(filepath.Join(dir, "bridge")); err == nil {
			return dir
		}
	}
	return ""
}

// runInNamespaces re-executes this program in new namespaces, and removes its files and cgroups afterward.
func runInNamespaces() (err error) {
	dir, err := os.MkdirTemp("", "pods-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	groups, err := createCgroups(filepath.Base(dir))
	defer func() { err = errors.Join(err, groups.remove()) }()
	if err != nil {
		return err
	}
	if err := groups.raiseWeight(); err != nil {
		return err
	}

	// A signal stops the tests, and then the deferred calls clean up.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cmd := exec.CommandContext(ctx, os.Args[0], os.Args[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), dirVariable+"="+dir), os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: newNamespaces,
		Pdeathsig:  syscall.SIGKILL,
	}
	proceed, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	runtime.LockOSThread() // Pdeathsig is sent when the thread ends.
	// The root of a cgroup namespace is the cgroup of the process that makes it.
	if err := groups.runInside(cmd.Start); err != nil {
		return fmt.Errorf("start a process in new namespaces, which takes CAP_SYS_ADMIN: %w", err)
	}
	return errors.Join(proceed.Close(), cmd.Wait())
}

// mountScript detaches new namespaces from the mounts of their parent, and gives them their own /proc and /sys.
const mountScript = `
mount --make-rprivate /
mount -n -t proc proc /proc
mount -n -t tmpfs tmpfs /run
umount --recursive --lazy /sys
mount -t sysfs -o ro sysfs /sys
` + cgroupScript

// setUpRouter prepares the new namespaces, in which this process must be PID 1.
func setUpRouter(dir string) error {
	if os.Getpid() != 1 {
		return fmt.Errorf("%s is set outside the new namespaces", dirVariable)
	}
	// The parent closes standard input when it has left the new cgroups.
	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		return err
	}
	cmd := exec.Command("bash", "-euc", routerScript)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
}
