package traffic

import (
	"strconv"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// sentDatagrams returns the number of UDP datagrams that a pod has sent. An idle pod sends only DNS queries.
func sentDatagrams(t *testing.T, p *mesh.Pod) int {
	t.Helper()
	n, err := strconv.Atoi(strings.TrimSpace(p.Run(t, `awk '/^Udp: [0-9]/ {print $5}' /proc/net/snmp`)))
	if err != nil {
		t.Fatal(err)
	}
	return n
}
