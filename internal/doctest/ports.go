package doctest

import (
	"math/rand/v2"
	"net"
	"regexp"
	"strconv"
)

// portMap assigns free ports to the loopback ports that a page names, so that pages
// can run at the same time. A nil portMap changes nothing.
type portMap struct {
	free map[string]string // by the port that the page names
	last map[int]int       // the last port that was tried, by number of digits
}

func newPortMap() *portMap {
	return &portMap{free: map[string]string{}, last: map[int]int{4: 2000 + rand.IntN(7000), 5: 20000 + rand.IntN(10000)}}
}

// loopback matches an address on loopback with its port.
var loopback = regexp.MustCompile(`\b(127\.\d+\.\d+\.\d+|localhost):(\d{4,5})\b`)

// toReal replaces the page's ports with free ones. They have as many digits and are in
// the same order, so that tables keep their form.
func (m *portMap) toReal(text string) string {
	if m == nil {
		return text
	}
	return loopback.ReplaceAllStringFunc(text, func(address string) string {
		host, port, _ := net.SplitHostPort(address)
		for m.free[port] == "" {
			m.last[len(port)]++
			free := strconv.Itoa(m.last[len(port)])
			if l, err := net.Listen("tcp", "127.0.0.1:"+free); err == nil {
				l.Close()
				m.free[port] = free
			}
		}
		return host + ":" + m.free[port]
	})
}

// toPage puts the page's ports back.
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
