package mesh

import (
	"context"
	"fmt"
	"testing"
)

// Outside is a machine on the wide-area network that belongs to no cluster. It resolves the names published by
// [Mesh.AddName].
type Outside struct {
	*Host
	*EchoServer
}

// Outside starts a machine with an echo server on ports. The machine's address is ip, which no other test may
// use, or a free address if ip is "".
func (m *Mesh) Outside(t testing.TB, ip string, ports ...int) *Outside {
	t.Helper()
	if ip == "" {
		m.mu.Lock()
		m.outsides++
		ip = fmt.Sprintf("198.19.%d.%d", m.number, m.outsides)
		m.mu.Unlock()
	}
	o := &Outside{newHost(t, ip), &EchoServer{name: ip}}
	o.lookup = func(_ context.Context, name string) ([]string, error) {
		m.mu.Lock()
		defer m.mu.Unlock()
		if m.names[name] == nil {
			return nil, fmt.Errorf("no such host: %s", name)
		}
		return m.names[name], nil
	}
	runInRoot(t, fmt.Sprintf("ip link add %s master %s up type veth peer eth0 netns %[1]s; ip route replace %[3]s dev %[2]s", o.netns, m.bridge(), ip))
	o.Run(t, fmt.Sprintf("ip address add %s/32 dev eth0; ip link set eth0 up; ip route add default via %s dev eth0 onlink", ip, m.HubIP))
	for _, port := range ports {
		o.Serve(t, o.Listen(t, port))
	}
	return o
}
