package kubernetes

import (
	"os/exec"
	"path"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestAmbientBundles validates the ambient-mode golden cases against an API server, and checks that the apps'
// own Services survive them.
func TestAmbientBundles(t *testing.T) {
	t.Parallel()
	node, s := meshwright.Start(t), &podlessCluster{Cluster: Start(t)}
	own := []string{"local", "remote", "spread", "public", "plain", "headless", "cart", "api", "canary", "open"}
	for _, name := range []string{"istio-system", "edge", "shop"} {
		s.Kubectl(t, "", "create", "namespace", name)
	}
	for _, name := range own {
		s.addService(t, "shop", name, map[string]string{"app": name}, "{port: 80}")
	}
	for _, golden := range allGoldenCases(t) {
		if !golden.isAmbient() {
			continue
		}
		golden.store(t, node)
		for _, cluster := range golden.clusters {
			args := []string{"bundle", "install", "edge/" + path.Base(cluster), "--once", "--accept-new-source", "--kubeconfig", s.Kubeconfig, "--namespace=default"}
			install := func() ([]byte, error) {
				return exec.CommandContext(t.Context(), meshwright.Binary(t), append(args, "--server", node.URL())...).CombinedOutput()
			}
			out, err := install()
			for _, reason := range []string{"which is not ready", "before ingress gateways call it"} {
				if strings.Contains(string(out), reason) {
					s.setWaypointsReady(t, true)
					out, err = install()
				}
			}
			if err != nil {
				t.Fatalf("%s: %v\n%s", golden.name, err, out)
			}
		}
		if services := readYAML(t, node, intent.Path(istiodCluster).URL()+"/bundle?kinds=Service"); strings.Contains(services, "istio.io/use-waypoint") { // the bundle labels an app's Service
			prune := s.Command(t, "kubectl", "apply", "--server-side", "--prune", "--applyset=mesh", "-n", "shop", "-f", "-")
			prune.Stdin = strings.NewReader(services)
			if out, err := prune.CombinedOutput(); err == nil || !strings.Contains(string(out), "part-of") {
				t.Errorf("kubectl takes over Services that it would prune: %s", out)
			}
		}
		golden.remove(t, node)
	}
	s.Kubectl(t, "", append([]string{"get", "services", "-n", "shop"}, own...)...)
}
