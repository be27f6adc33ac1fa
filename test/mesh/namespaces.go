package mesh

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
)

// insideVariable is set only for the process inside the namespaces.
const insideVariable = "TEST_MESH_INSIDE"

// runDir is the in-memory file system that holds all mesh files.
const runDir = "/run/mesh"

// Main runs the tests of a [testing.M] in new network, mount and PID namespaces, and returns the exit code.
// The process in the namespaces receives the inherited files as the descriptors from 3 on.
func Main(m interface{ Run() int }, inherited ...*os.File) int {
	if os.Getenv(insideVariable) != "" {
		if err := setUpMachine(); err != nil {
			fmt.Println("set up the namespaces:", err)
			return 1
		}
		return m.Run()
	}
	if err := errors.Join(checkPrerequisites()...); err != nil {
		fmt.Printf("This machine can't run a mesh:\n%v\n", err)
		return 1
	}
	cmd := exec.Command(os.Args[0], os.Args[1:]...)
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = append(os.Environ(), insideVariable+"=1"), os.Stdin, os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID, Pdeathsig: syscall.SIGKILL}
	cmd.ExtraFiles = inherited
	runtime.LockOSThread() // Pdeathsig is sent when the thread ends.
	if err := cmd.Run(); err != nil {
		fmt.Println("the tests in their namespaces:", err)
		return 1
	}
	return 0
}

// checkPrerequisites returns an error for each missing prerequisite.
func checkPrerequisites() (missing []error) {
	if os.Geteuid() != 0 {
		missing = append(missing, errors.New("network namespaces need root"))
	}
	for program := range strings.FieldsSeq("ip iptables nsenter setpriv openssl etcd kube-apiserver kube-controller-manager kube-proxy kubectl helm coredns pilot-agent envoy") {
		if _, err := exec.LookPath(program); err != nil {
			missing = append(missing, fmt.Errorf("%s is not on the PATH: `make install-mesh` installs it", program))
		}
	}
	if _, err := os.Stat("/proc/sys/net/bridge/bridge-nf-call-iptables"); err != nil {
		missing = append(missing, errors.New("the kernel does not filter bridged packets: run `modprobe br_netfilter`"))
	}
	return missing
}

// machineScript sets up the file system and network in the new namespaces. All clusters have the same node
// address, so they can share one resolv.conf.
const machineScript = `
mount --make-rprivate /
mount -n -t proc proc /proc
mount -n -t tmpfs -o mode=755 tmpfs /run
mkdir -p ` + runDir + `/{bin,etc/upper,etc/work}
cd ` + runDir + `
mount -n -t overlay overlay -o lowerdir=/etc,upperdir=etc/upper,workdir=etc/work /etc
rm -f /etc/resolv.conf /etc/hosts
printf 'nameserver ` + nodeIP + `\nsearch svc.cluster.local cluster.local\noptions ndots:5\n' >/etc/resolv.conf
printf '127.0.0.1 localhost\n' >/etc/hosts

# The proxies' user may be unable to read the folders of these programs.
for program in pilot-agent envoy; do
  source=$(command -v $program)
  touch bin/$program
  mount -n --bind "$source" bin/$program
done

ip link set lo up
echo 1 >/proc/sys/net/ipv4/ip_forward
echo 0 | tee /proc/sys/net/ipv4/conf/{all,default}/{send_redirects,rp_filter}
`

// setUpMachine prepares the new namespaces, in which this process must be PID 1.
func setUpMachine() error {
	if os.Getpid() != 1 {
		return fmt.Errorf("%s is set outside the namespaces", insideVariable)
	}
	syscall.Umask(0o022)
	for _, name := range []string{"http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"} {
		if err := os.Unsetenv(name); err != nil { // An HTTP proxy would be unreachable.
			return err
		}
	}
	if out, err := exec.Command("bash", "-euc", machineScript).CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
}
