//go:build manual

package ambient

import (
	"fmt"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestPlainExternalService declares one port on several external hosts, and calls all of their ports from
// another namespace.
func TestPlainExternalService(t *testing.T) {
	t.Parallel()
	m, a := sharedCluster(t)
	outside := m.Outside(t, "", 80, 81)
	pay, old := ambientPod(t, a, "pay"), a.Pod(t, mesh.PodConfig{App: "old"})
	foreign := a.Pod(t, mesh.PodConfig{App: "foreign", Namespace: mesh.Namespace(t) + "-foreign", IsAmbient: true})
	external := func(name, fields string) string {
		m.AddName(t, mesh.Expand(t, name+".${NS}.example"), outside.IP)
		return document("ExternalService", name, `host: "`+name+`.${NS}.example", port: 80, `+fields)
	}
	m.Apply(t, document("Group", "prod", appsField("pay", "old")+
		", placements: [{apps: [pay], dataPlane: ambient, clusters: [a]}, {apps: [old], dataPlane: sidecar, clusters: [a]}]")+
		external("http", "app: pay, protocol: HTTP")+external("tcp", "app: pay, protocol: TCP")+external("old-http", "app: old, protocol: HTTP"))
	waitForSync(t, m)

	// This external service cannot be confined to the group's namespace. When it takes effect, ztunnel has also
	// received the earlier write.
	expectWarning(t, m.Apply(t, external("old-tcp", "app: old, protocol: TCP")), "can't reach the other ports")
	mesh.Await(t, "a virtual address", func() error {
		addresses, err := foreign.Lookup(t.Context(), mesh.Expand(t, "old-tcp.${NS}.example"))
		if slices.Contains(addresses, outside.IP) {
			return fmt.Errorf("got %s", addresses)
		}
		return err
	})
	old.Expect(t, 200, "GET", mesh.Expand(t, "http://old-tcp.${NS}.example"))
	foreign.Expect(t, mesh.NoAnswer, "GET", mesh.Expand(t, "http://old-tcp.${NS}.example:81"))

	for name, caller := range map[string]*mesh.Pod{"http": pay, "tcp": pay, "old-http": old} {
		url := mesh.Expand(t, "http://"+name+".${NS}.example")
		caller.Expect(t, 200, "GET", url)
		foreign.Expect(t, 200, "GET", url)
		foreign.Expect(t, 200, "GET", url+":81")
	}
}
