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

// dirVariable names the node's directory. Only the process inside the namespaces has it.
const dirVariable = "TEST_NODE_DIR"

// Main runs the tests in namespaces of their own, and returns the exit code.
func Main(m *testing.M) int {
	if dir := os.Getenv(dirVariable); dir != "" {
		if err := setUpMachine(dir); err != nil {
			fmt.Println("set up the node's machine:", err)
			return 1
		}
		return m.Run()
	}
	if err := errors.Join(checkPrerequisites()...); err != nil {
		fmt.Printf("This machine can't run pods:\n%v\n", err)
		return 1
	}
	if err := runInNamespaces(); err != nil {
		fmt.Println("the tests in the node's namespaces:", err)
		return 1
	}
	return 0
}

// checkPrerequisites returns an error for each thing that the machine lacks.
func checkPrerequisites() (missing []error) {
	if os.Geteuid() != 0 {
		missing = append(missing, errors.New("a kubelet needs root"))
	}
	for _, group := range []struct{ programs, source string }{
		{"containerd ctr runc iptables ip ss mount openssl", "`make install-containerd`"},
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

// runInNamespaces runs this program again in new namespaces, and removes its files and cgroups.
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

	// A signal ends the node, and then the deferred calls clean up.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cmd := exec.CommandContext(ctx, os.Args[0], os.Args[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), dirVariable+"="+dir), os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC | syscall.CLONE_NEWCGROUP,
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

// machineScript gives the namespaces a file system and a network. Its working directory is
// the node's.
const machineScript = `
mount --make-rprivate /
mount -n -t proc proc /proc
hostname node

# Kubernetes and containerd write to fixed paths.
mount -n -t tmpfs tmpfs /run
mkdir -p lib log etc/upper etc/work sysctl
mount --bind lib /var/lib
mount --bind log /var/log
mount -t overlay overlay -o lowerdir=/etc,upperdir=etc/upper,workdir=etc/work /etc
rm -f /etc/resolv.conf
echo "nameserver $NODE_IP" >/etc/resolv.conf
printf '127.0.0.1 localhost\n%s node\n' $NODE_IP >/etc/hosts

umount --recursive --lazy /sys
mount -t sysfs -o ro sysfs /sys
` + cgroupScript + `
# Only the network's sysctls belong to the namespaces. The kubelet insists on values for six
# others, and reads these from plain files.
mount --bind /proc/sys /proc/sys
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,ro /proc/sys
mount --bind -o ro /proc/sys/net/netfilter /proc/sys/net/netfilter
for setting in vm.overcommit_memory=1 vm.panic_on_oom=0 kernel.panic=10 kernel.panic_on_oops=1 \
    kernel.keys.root_maxkeys=1000000 kernel.keys.root_maxbytes=25000000; do
  name=${setting%=*}
  echo ${setting#*=} >sysctl/$name
  mount --bind sysctl/$name /proc/sys/${name//.//}
done
mount --make-rshared /

# A bridge takes the lowest address of its ports unless it has one, and pods would lose it.
ip link set lo up
ip link add cni0 address 02:00:00:00:00:01 up type bridge
ip address add $NODE_IP/24 dev cni0
ip route add $SERVICE_RANGE dev cni0
echo 1 >/proc/sys/net/ipv4/ip_forward
echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables
`

// setUpMachine prepares the namespaces, of which this process is the first.
func setUpMachine(dir string) error {
	if os.Getpid() != 1 {
		return fmt.Errorf("%s is set outside the node's namespaces", dirVariable)
	}
	// The parent closes standard input when it has left the node's cgroups.
	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		return err
	}
	cmd := exec.Command("bash", "-euc", machineScript)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "NODE_IP="+nodeIP, "SERVICE_RANGE="+serviceRange)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
}
