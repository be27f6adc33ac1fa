package process

import (
	"os"
	"syscall"
)

// attributes returns attributes that kill the process when the test binary exits. They also put it in its own
// process group, so that signals reach a program that runs under a wrapper such as strace.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}

func signal(p *os.Process, s syscall.Signal) error { return syscall.Kill(-p.Pid, s) }
