package mesh

import (
	"bytes"
	"os/exec"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// values returns the output of `meshwright cluster values` for the cluster.
func (c *Cluster) values(t testing.TB, flags ...string) string {
	t.Helper()
	return c.mesh.Hub.Run(t, "", append([]string{"cluster", "values", "edge/" + c.Name}, flags...)...)
}

// renderChart renders the given templates of an Istio chart, and returns the documents keyed by kind. settings
// use Helm's --set syntax and override values.
func renderChart(t testing.TB, chart, values string, settings []string, templates ...string) map[string]string {
	t.Helper()
	cmd := exec.Command("helm", "template", "istio", IstioFile(t, "manifests/charts/"+chart), "--namespace", "istio-system", "--values", "-")
	for _, setting := range settings {
		cmd.Args = append(cmd.Args, "--set", setting)
	}
	for _, template := range templates {
		cmd.Args = append(cmd.Args, "--show-only", "templates/"+template)
	}
	var stderr bytes.Buffer
	cmd.Stdin, cmd.Stderr = strings.NewReader(values), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	documents := map[string]string{}
	for document := range strings.SplitSeq(string(out), "\n---\n") {
		documents[fromYAML[struct{ Kind string }](t, document).Kind] = document
	}
	return documents
}

// podTemplate returns the template of a Deployment's pods.
func podTemplate(t testing.TB, deployment string) corev1.PodTemplateSpec {
	t.Helper()
	type spec struct{ Template corev1.PodTemplateSpec }
	return fromYAML[struct{ Spec spec }](t, deployment).Spec.Template
}

// literalEnv returns the container's environment variables that have literal values, which need no kubelet to
// resolve.
func literalEnv(container corev1.Container) (env []string) {
	for _, variable := range container.Env {
		if variable.ValueFrom == nil {
			env = append(env, variable.Name+"="+variable.Value)
		}
	}
	return env
}

func fromYAML[T any](t testing.TB, document string) (value T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(document), &value); err != nil {
		t.Fatalf("%v in\n%s", err, document)
	}
	return value
}
