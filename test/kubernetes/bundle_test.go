package kubernetes

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestKubectl applies the bundle of each golden case in turn with kubectl. Each bundle adds, changes and
// deletes objects relative to the previous bundle. An istiod that reads from the API server must then have the
// same configuration as an istiod that receives it over xDS.
func TestKubectl(t *testing.T) {
	t.Parallel()
	node, c := meshwright.Start(t), Start(t)
	c.Kubectl(t, "", "create", "namespace", "istio-system")
	runDocumented(t, node, c)
	fromCluster := istiod.Start(t, istiod.Config{Kubeconfig: c.Kubeconfig, Env: []string{"PILOT_ENABLE_GATEWAY_API=false"}})
	node.Put(t, intent.Path(istiodCluster).URL(), "{metadata: {name: a}, spec: {configSourceHosts: [127.0.0.2]}}")
	overXDS := istiod.Start(t, istiod.Config{ConfigSource: node.XDSAddr(2)})
	installed := &checker{cluster: c, selector: "applyset.kubernetes.io/part-of"}
	for _, golden := range goldenCases(t) {
		golden.store(t, node)
		cluster := golden.clusters[0]
		var record struct{ Spec struct{ Delivery string } }
		node.Get(t, cluster, &record)
		applied, objects := "", readBundle(t, node, cluster)
		isEmpty := func() bool { return strings.HasPrefix(applied, "#") } // kubectl rejects an empty bundle
		// If a case removes routes, its bundle changes again after istiod has acknowledged the removal.
		wait.Every(t, 100*time.Millisecond, 2*time.Minute, "both istiods to have the same configuration: "+golden.name, func() error {
			if text := readYAML(t, node, intent.Path(cluster).URL()+"/bundle?kinds=-Namespace"); text != applied {
				applied, objects = text, readBundle(t, node, cluster)
				if c.createNamespaces(t, objects) {
					c.Kubectl(t, readYAML(t, node, intent.Path(cluster).URL()+"/bundle?kinds=Namespace"), "apply", "--server-side", "-f", "-")
				}
				if c.deleteServices(t, objects); !isEmpty() {
					c.Kubectl(t, text, "apply", "--server-side", "--prune", "--applyset=bundles.meshwright.io/mesh", "-f", "-")
				}
				return errors.New("the bundle is new")
			}
			if isEmpty() || cluster != istiodCluster || record.Spec.Delivery == "xds" { // with xds, the bundle has no Istio objects
				return nil
			}
			if diff := cmp.Diff(configurationOf(t, overXDS), configurationOf(t, fromCluster)); diff != "" {
				return fmt.Errorf("their objects differ (-xDS +API server):\n%s", diff)
			}
			return nil
		})
		if !isEmpty() {
			installed.check(t, golden.name, objects)
		}
		golden.remove(t, node)
	}
}

// TestHelm installs the bundle of each golden case in turn with Helm. Every second chart comes from the OCI
// registry.
func TestHelm(t *testing.T) {
	t.Parallel()
	node, c := meshwright.Start(t), Start(t)
	c.Kubectl(t, "", "create", "namespace", "istio-system")
	runDocumented(t, node, c)
	installed := &checker{cluster: c, selector: "app.kubernetes.io/managed-by=Helm"}
	for i, golden := range goldenCases(t) {
		golden.store(t, node)
		cluster := golden.clusters[len(golden.clusters)-1]
		objects := readBundle(t, node, cluster)
		c.createNamespaces(t, objects)
		c.deleteServices(t, objects)
		chart := []string{node.URL() + intent.Path(cluster).URL() + "/bundle"}
		if i%2 == 1 {
			chart = []string{"oci://" + strings.TrimPrefix(node.URL(), "http://") + "/bundles/edge/" + path.Base(cluster), "--plain-http"}
		}
		c.Helm(t, append([]string{"upgrade", "--install", "--take-ownership", "mesh"}, chart...)...)
		installed.check(t, golden.name, objects)
		golden.remove(t, node)
	}
	c.Helm(t, "uninstall", "mesh")
	installed.check(t, "after helm uninstall", nil)
}

// runDocumented runs the test's commands in docs/tasks/bundles.md with the example fleet. The objects
// that they install stay in the cluster, and the fleet is deleted.
func runDocumented(t *testing.T, node *meshwright.Node, c *Cluster) {
	t.Helper()
	node.Run(t, "", "apply", "-f", deployFile(t, "example/fleet.yaml"))
	s := doctest.NewSession(t, doctest.Config{Env: append(c.environment(),
		"MESHWRIGHT_SERVER="+node.URL(), "PATH="+filepath.Dir(meshwright.Binary(t))+":"+os.Getenv("PATH"))})
	s.Exec(t, "set -o pipefail")
	s.Replace("127.0.0.1:9018", strings.TrimPrefix(node.URL(), "http://"))
	for _, block := range doctest.Blocks(t, "docs/tasks/bundles.md") {
		s.Run(t, block.Commands...)
	}
	node.Run(t, "", "delete", "--cascade", "group", "shop/prod")
	for _, cluster := range []string{"shop-1", "shop-2"} {
		node.Delete(t, "/v2/clusters/"+cluster)
	}
}

// configurationOf returns an istiod's objects, normalized for comparison. It removes resource versions and
// kubectl's additions. It also omits the TrafficExtension that istiod derives from each WasmPlugin in the API
// server. Over xDS istiod derives none, and the hub warns about that.
func configurationOf(t *testing.T, i *istiod.Istiod) map[string]istiod.Object {
	t.Helper()
	objects := map[string]istiod.Object{}
	for _, o := range i.Configz(t) {
		if strings.HasSuffix(o.Name, "~istio-translated-wasmplugin") {
			continue
		}
		o.ResourceVersion = "" // the API server assigns its own versions
		delete(o.Labels, "applyset.kubernetes.io/part-of")
		objects[o.ID()] = o
	}
	return objects
}

// deployFile returns the path of a file in the folder deploy.
func deployFile(t testing.TB, name string) string {
	t.Helper()
	return repository.Path(t, "deploy/"+name)
}
