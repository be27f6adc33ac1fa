package doctest

import (
	"math/rand/v2"
	"net"
	"regexp"
	"strconv"
	"sync"
)

// portMap maps the loopback ports used in a page to free ports, so that pages can run in parallel. A nil
// portMap leaves ports unchanged.
type portMap struct {
	free map[string]string // keyed by the port in the page
	last map[int]int       // the last port tried, keyed by number of digits
}

func newPortMap() *portMap {
	return &portMap{free: map[string]string{}, last: map[int]int{4: 2000 + rand.IntN(7000), 5: 20000 + rand.IntN(10000)}}
}

// assignedPorts contains the ports that any portMap has considered. A port that another page is about to listen on
// still looks free.
var assignedPorts sync.Map

// loopback matches a loopback address with a port.
var loopback = regexp.MustCompile(`\b(127\.\d+\.\d+\.\d+|localhost):(\d{4,5})\b`)

// toReal replaces the page's ports with free ports. The replacements have the same number of digits and the
// same order, so that tables keep their layout.
func (m *portMap) toReal(text string) string {
	if m == nil {
		return text
	}
	return loopback.ReplaceAllStringFunc(text, func(address string) string {
		host, port, _ := net.SplitHostPort(address)
		for m.free[port] == "" {
			m.last[len(port)]++
			free := strconv.Itoa(m.last[len(port)])
			if _, isAssigned := assignedPorts.LoadOrStore(free, true); isAssigned {
				continue
			}
			if l, err := net.Listen("tcp", "127.0.0.1:"+free); err == nil {
				l.Close()
				m.free[port] = free
			}
		}
		return host + ":" + m.free[port]
	})
}

// toPage reverses toReal: it replaces the real ports with the page's ports.
func (m *portMap) toPage(text string) string {
	if m == nil {
		return text
	}
	return loopback.ReplaceAllStringFunc(text, func(address string) string {
		host, port, _ := net.SplitHostPort(address)
		for shown, free := range m.free {
			if free == port {
				return host + ":" + shown
			}
		}
		return address
	})
}
