package process

import (
	"os"
	"syscall"
)

// attributes make the process die with the test binary, and give it a group of its own, so that
// a signal also reaches a program that runs under a wrapper such as strace.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}

func signal(p *os.Process, s syscall.Signal) error { return syscall.Kill(-p.Pid, s) }
