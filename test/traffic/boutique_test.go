package traffic

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestBoutique runs a complete shop application on three clusters, and calls every service from every pod. The
// expected results are derived from the documents, not from the plan.
func TestBoutique(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	documents := testfile.Read(t, "testdata/boutique.yaml")
	placements, services, declared := readBoutique(t, documents)

	var pods []*mesh.Pod
	for _, app := range slices.Sorted(maps.Keys(placements)) {
		for _, cluster := range placements[app] {
			c, s := m.Cluster(t, cluster), services[app]
			port, config := cmp.Or(s.TargetPort, s.Port), mesh.PodConfig{App: app, Ports: []int{}}
			if s.Port != 0 {
				c.Service(t, s.ServiceName, servicePort(strings.ToLower(s.Protocol), s.Port, port))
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
	m.Apply(t, strings.ReplaceAll(documents, "project: boutique", "project: ${NS}"))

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

// A boutiqueService has the fields of a Service with one port.
type boutiqueService struct {
	App, ServiceName, Protocol string
	Port, TargetPort           int
}

// readBoutique returns the clusters of each app, the services by app, and the allowed paths by service and client. It
// does not use package document, so that a mistake in that package can't change the expected results.
func readBoutique(t *testing.T, documents string) (placements map[string][]string, services map[string]boutiqueService, declared map[[2]string][]string) {
	t.Helper()
	placements, services, declared = map[string][]string{}, map[string]boutiqueService{}, map[[2]string][]string{}
	for document := range strings.SplitSeq(documents, "\n---\n") {
		var d struct {
			Kind     string
			Metadata struct{ Name string }
			Spec     struct {
				boutiqueService
				Placements []struct{ Apps, Clusters []string }
				Clients    []any
			}
		}
		if err := yaml.Unmarshal([]byte(document), &d); err != nil {
			t.Fatal(err)
		}
		for _, placement := range d.Spec.Placements {
			for _, app := range placement.Apps {
				placements[app] = placement.Clusters
			}
		}
		if d.Kind != "Service" {
			continue
		}

		name := d.Metadata.Name
		d.Spec.App, d.Spec.ServiceName = name, name
		services[name] = d.Spec.boutiqueService
		for _, client := range d.Spec.Clients {
			switch client := client.(type) {
			case string:
				declared[[2]string{name, client}] = nil
			case map[string]any:
				pair := [2]string{name, client["name"].(string)}
				for _, call := range client["allow"].([]any) {
					declared[pair] = append(declared[pair], strings.TrimPrefix(call.(string), "POST "))
				}
			}
		}
	}
	return placements, services, declared
}
