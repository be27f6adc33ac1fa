package process

import (
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// FreeAddr returns a loopback address whose port is free for both TCP and UDP. The port is below the ephemeral
// range, so an outgoing connection cannot take it while a server restarts. No other FreeAddr call, in any
// process, returns the same address until the test ends.
func FreeAddr(t testing.TB) string {
	t.Helper()
	const first, count = 10_100, 20_000 // Browsers refuse some ports up to 10080.
	for range 1000 {
		port := first + rand.IntN(count)
		// The caller may not bind the port right away, so reserve it by holding a UDP socket on port+count.
		reservation, err := net.ListenPacket("udp", fmt.Sprintf("127.0.0.1:%d", port+count))
		if err != nil {
			continue
		}
		if addr := fmt.Sprintf("127.0.0.1:%d", port); isFree(addr) {
			t.Cleanup(func() { reservation.Close() })
			return addr
		}
		reservation.Close()
	}
	t.Fatal("no port is free")
	return ""
}

func isFree(addr string) bool {
	tcp, err := net.Listen("tcp", addr)
	if err != nil {
		return false
	}
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", addr)
	if err == nil {
		udp.Close()
	}
	return err == nil
}
