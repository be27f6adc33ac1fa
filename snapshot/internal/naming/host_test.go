package naming

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent/field"
)

func TestInstanceHost(t *testing.T) {
	if got, want := InstanceHost("edge/shop-1", "printer.example"), "shop-1.edge.printer.example"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	long, clusters := strings.Repeat("X", 62), map[string]string{}
	for _, cluster := range []string{"edge/shop-1", "edge/Shop-1", "edge/shop_1", "edge/shop.1", "1.edge/shop", "Edge/shop-1", "edge/" + long + "a", "edge/" + long + "b"} {
		host := InstanceHost(cluster, "printer.example")
		if msg := field.CheckHost(host); msg != "" || strings.Count(host, ".") != 3 || clusters[host] != "" {
			t.Errorf("%s has the name %s, which is illegal (%s) or that of %q", cluster, host, msg, clusters[host])
		}
		clusters[host] = cluster
	}
}
