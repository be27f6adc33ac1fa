//go:build !linux

package process

import (
	"os"
	"syscall"
)

func attributes() *syscall.SysProcAttr { return nil }

func signal(p *os.Process, s syscall.Signal) error { return p.Signal(s) }
