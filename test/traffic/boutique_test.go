package traffic

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestBoutique runs a complete shop application on three clusters, and calls every service from every pod. The
// expected results are derived from the long form of the intents, not from the plan.
func TestBoutique(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	var placements []intent.Placement
	services := map[string]v1.ServiceSpec{} // by app
	declared := map[[2]string][]string{}    // the allowed paths, by service and client
	for document := range strings.SplitSeq(testfile.Read(t, "testdata/boutique-long.yaml"), "\n---\n") {
		var d struct {
			Anchor string
			Spec   struct {
				v1.ServiceSpec
				Placements []intent.Placement
				URL        []string
			}
		}
		if err := yaml.Unmarshal([]byte(document), &d); err != nil {
			t.Fatal(err)
		}
		placements = append(placements, d.Spec.Placements...)
		if _, below, ok := strings.Cut(d.Anchor, "/inbound-intents/"); ok {
			if names := strings.Split(below, "/"); len(names) == 1 {
				services[d.Spec.App] = d.Spec.ServiceSpec
			} else {
				declared[[2]string{names[0], names[2]}] = d.Spec.URL // An access point's document comes after its client's document.
			}
		}
	}

	var pods []*mesh.Pod
	for _, placement := range placements {
		for _, ref := range placement.Clusters {
			c, s := m.Cluster(t, ref.Cluster), services[placement.App]
			port, config := cmp.Or(s.TargetPort, s.Port), mesh.PodConfig{App: placement.App, Ports: []int{}}
			if s.Port != 0 {
				c.Service(t, s.ServiceName, servicePort(strings.ToLower(string(s.Protocol)), s.Port, port))
			}
			pod := c.Pod(t, config)
			if s.Protocol == "GRPC" {
				pod.ServeGRPC(t, port)
			} else if s.Port != 0 {
				pod.Serve(t, pod.Listen(t, port))
			}
			pods = append(pods, pod)
		}
	}
	m.Apply(t, strings.ReplaceAll(testfile.Read(t, "testdata/boutique.yaml"), "project: boutique", "project: ${NS}"))

	var cases []callCase
	for _, s := range services {
		scheme, paths := "http", []string{"/"}
		if s.Protocol == "GRPC" {
			scheme, paths = "grpc", []string{"/shop." + s.ServiceName + "/Undeclared"}
		}
		for pair, allowed := range declared {
			if pair[0] == s.ServiceName {
				paths = append(paths, allowed...)
			}
		}
		slices.Sort(paths)
		paths = slices.Compact(paths)
		for _, from := range pods {
			allowed, isClient := declared[[2]string{s.ServiceName, from.App}]
			for _, path := range paths {
				c := callCase{from, fmt.Sprintf("POST %s://%s${DOMAIN}:%d%s", scheme, s.ServiceName, s.Port, path), anyRejection}
				if from.App == s.App {
					// The pods of an app may call each other. The global name exists only where there are clients.
					c.call, c.want = strings.Replace(c.call, "${DOMAIN}", ".${NS}.svc.cluster.local", 1), 200
				} else if isClient {
					if c.want = 403; allowed == nil || slices.Contains(allowed, path) {
						c.want = 200
					}
				} else if strings.HasSuffix(path, "/Undeclared") {
					continue
				}
				cases = append(cases, c)
			}
		}
	}
	cases = byBothNames(cases)
	expectCases(t, cases)
	t.Logf("%d pods made %d calls to %d services, for %d declared pairs", len(pods), len(cases), len(services), len(declared))
}
