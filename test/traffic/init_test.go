package traffic

import (
	"cmp"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestInitBookinfo adopts Istio's sample application, from its manifests to enforced clients.
func TestInitBookinfo(t *testing.T) {
	t.Parallel()
	m := mesh.NewWithFacts(t)
	a := m.Cluster(t, "a")
	manifests := mesh.IstioFile(t, "samples/bookinfo/platform/kube/bookinfo.yaml")
	pods := deployManifests(t, a, manifests, 9080)
	checkDoctor := func() {
		awaitRarely(t, "doctor to find no error", func() error {
			if out, err := m.Hub.TryRun(t, "", "doctor", "a"); err != nil {
				return fmt.Errorf("%w\n%s", err, out)
			}
			return nil
		})
	}
	m.Apply(t, runInit(t, manifests))
	checkDoctor()

	const domain = ".${NS}.svc.cluster.local:9080"
	calls := []callCase{
		{pods["productpage-v1-0"], "GET http://details" + domain, 200},
		{pods["productpage-v1-0"], "GET http://reviews" + domain, 200},
		{pods["reviews-v2-0"], "GET http://ratings" + domain, 200},
	}
	documents := awaitClients(t, manifests, pods, len(calls), func() { expectCases(t, calls) })
	m.Apply(t, endAudit(documents))
	expectCases(t, append(calls,
		callCase{pods["reviews-v3-0"], "GET http://ratings" + domain, 200},
		callCase{pods["productpage-v1-0"], "GET http://ratings" + domain, 403},
		callCase{pods["details-v1-0"], "GET http://reviews" + domain, 403}))
	checkDoctor()
}

// TestPatchedChart follows the task page for an app that needs init's patch, up to enforced clients.
func TestPatchedChart(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, shell := m.Cluster(t, "a"), doctest.NewSession(t, doctest.Config{})
	shell.Save(t, "manifests.yaml", testfile.Read(t, "testdata/ring.yaml"))
	documents := runInit(t, "testdata/ring.yaml", "--patch", filepath.Join(shell.Dir, "mesh"))
	for _, block := range doctest.Blocks(t, "docs/tasks/patch-chart.md") {
		shell.Run(t, block.Commands...)
	}
	manifests := filepath.Join(shell.Dir, "patched.yaml")
	pods := deployManifests(t, a, manifests, 3100, 9095)
	m.Apply(t, documents)

	byAddress := "GET h2c://" + pods["ring-1"].IP + ":9095"
	calls := []callCase{
		{pods["router-0"], byAddress, 200},
		{pods["router-0"], "GET http://ring.${NS}.svc.cluster.local:3100", 200},
		{pods["router-0"], "GET h2c://ring.${NS}.svc.cluster.local:9095", 200},
		{pods["ring-0"], byAddress, 200},
	}
	documents = endAudit(awaitClients(t, manifests, pods, 1, func() { expectCases(t, calls) }))
	m.Apply(t, documents)
	stranger := a.Pod(t, mesh.PodConfig{App: "stranger", ServiceAccount: "default"})
	expectCases(t, append(calls,
		callCase{pods["web-0"], byAddress, anyRejection},
		callCase{pods["web-0"], "GET http://ring.${NS}.svc.cluster.local:3100", 403},
		callCase{stranger, byAddress, anyRejection}))
	if again := runInit(t, manifests, "-f", testfile.Temp(t, documents)); again != "" {
		t.Errorf("a second run prints:\n%s", again)
	}
}

// runInit runs `meshwright init` on a manifest file, for the test's namespace on cluster a, and returns the
// generated documents.
func runInit(t *testing.T, manifests string, flags ...string) string {
	t.Helper()
	args := []string{"init", "-f", manifests, "-n", mesh.Namespace(t), "-p", mesh.Namespace(t), "--cluster", "a"}
	var stderr strings.Builder // warnings are not part of the documents
	cmd := exec.CommandContext(t.Context(), meshwright.Binary(t), append(args, flags...)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("meshwright init: %v\n%s", err, &stderr)
	}
	return string(out)
}

// awaitClients repeats makeCalls until `meshwright init` finds clients for the given number of services in the
// pods' logs. It returns the generated documents.
func awaitClients(t *testing.T, manifests string, pods map[string]*mesh.Pod, services int, makeCalls func()) (documents string) {
	t.Helper()
	awaitRarely(t, "the audit log to show the clients", func() error {
		makeCalls()
		var log strings.Builder
		for _, pod := range pods {
			fmt.Fprintln(&log, pod.Logs())
		}
		documents = runInit(t, manifests, "--audit-log", testfile.Temp(t, log.String()))
		if got := strings.Count(documents, "\n  clients:"); got != services {
			return fmt.Errorf("%d services have clients, want %d:\n%s", got, services, documents)
		}
		return nil
	})
	return documents
}

func endAudit(documents string) string {
	return strings.ReplaceAll(documents, "authorization: audit", "authorization: clients")
}

// deployManifests creates the Services in file, and starts the pods of the file's Deployments and StatefulSets.
// It returns the pods keyed by WORKLOAD-INDEX.
func deployManifests(t *testing.T, c *mesh.Cluster, file string, echoPorts ...int) map[string]*mesh.Pod {
	t.Helper()
	c.Apply(t, `{apiVersion: v1, kind: Namespace, metadata: {name: "${NS}", labels: {istio-injection: enabled}}}`)
	pods := map[string]*mesh.Pod{}
	for manifest := range strings.SplitSeq(testfile.Read(t, file), "\n---\n") {
		var w appsv1.StatefulSet // A StatefulSet has all the Deployment fields that matter here.
		if err := yaml.Unmarshal([]byte(manifest), &w); err != nil {
			t.Fatal(err)
		}
		switch w.Kind {
		case "Service":
			c.Kubectl(t, "create --validate=false -n ${NS} -f "+testfile.Temp(t, manifest))
		case "Deployment", "StatefulSet":
			template := w.Spec.Template
			for i := range *cmp.Or(w.Spec.Replicas, new(int32(1))) {
				name := fmt.Sprintf("%s-%d", w.Name, i)
				pods[name] = c.Pod(t, mesh.PodConfig{
					App: cmp.Or(template.Labels["app"], name), Labels: template.Labels, ServiceAccount: cmp.Or(template.Spec.ServiceAccountName, "default"),
					Hostname: name, Subdomain: w.Spec.ServiceName, Ports: append([]int{}, echoPorts...), ContainerPorts: template.Spec.Containers[0].Ports,
				})
			}
		}
	}
	return pods
}
