package monitoring

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestRouting asks Alertmanager's own tool where the documented routing sends alerts. TestPager runs that routing with real outages.
func TestRouting(t *testing.T) {
	const page = "docs/tasks/monitoring.md"
	blocks := doctest.Blocks(t, page)
	config := regexp.MustCompile("(?s)route:\n[^`]*").FindString(testfile.Read(t, "../../"+page))
	file := testfile.Write(t, t.TempDir()+"/alertmanager.yaml", config)
	shell := doctest.NewSession(t, doctest.Config{})
	shell.Exec(t, "cp "+file+" .")
	shell.Run(t, blocks[0].Commands...)

	receiverOf := func(labels string) string {
		t.Helper()
		args := append([]string{"config", "routes", "test", "--config.file=" + file}, strings.Split(strings.Trim(labels, "{}"), ", ")...)
		out, err := exec.Command("amtool", args...).Output()
		if err != nil {
			t.Fatalf("amtool %q: %v\n%s", args, err, out)
		}
		return strings.TrimSpace(string(out))
	}

	for labels, want := range map[string]string{
		`alertname="MeshwrightNoLeader", severity="critical"`:                                              "platform-pager",
		`alertname="MeshwrightMemberMissing", severity="warning"`:                                          "platform-chat",
		`alertname="MeshwrightGatewayUnreachable", severity="critical", cluster="dc-1"`:                    "platform-pager",
		`alertname="MeshwrightClusterDegraded", severity="warning", cluster="dc-1"`:                        "platform-chat",
		`alertname="MeshwrightServiceOutage", severity="critical", project="shop", service="shop/prod/db"`: "shop-pager",
		`alertname="MeshwrightServiceOutage", severity="critical", project="lab", service="lab/prod/db"`:   "platform-chat",
		`alertname="MeshwrightRolloutPaused", severity="critical", project="shop"`:                         "shop-pager",
		`alertname="MeshwrightRolloutPaused", severity="critical", project="shop", group="prod"`:           "shop-pager",
		`alertname="MeshwrightRolloutPaused", severity="critical", project="shop", group="staging"`:        "shop-chat",
		`alertname="MeshwrightClusterOutage", severity="critical", cluster="dc-1"`:                         "platform-pager",
		`alertname="MeshwrightClusterOutage", severity="critical", cluster="shop-1"`:                       "platform-chat",
		`alertname="MeshwrightRolloutPaused", severity="critical", project="lab"`:                          "platform-pager",
		`alertname="MeshwrightGatewayDown", severity="critical", cluster="acme/dc-1"`:                      "platform-pager",
		`alertname="MeshwrightGatewayDown", severity="critical", cluster="acme/shop-1"`:                    "platform-chat",
		`alertname="MeshwrightDiskFull", severity="critical"`:                                              "platform-pager",
		`severity="critical", cluster="dc-1"`:                                                              "platform-pager",
		`alertname="MeshwrightRolloutPaused", severity="critical"`:                                         "platform-pager",
	} {
		if got := receiverOf(labels); got != want {
			t.Errorf("%s goes to %s, want %s", labels, got, want)
		}
		if labels += `, cluster="eu-hub"`; strings.Count(labels, "cluster=") == 1 && receiverOf(labels) != want { // an external label
			t.Errorf("%s goes to %s, want %s", labels, receiverOf(labels), want)
		}
	}

	// `make test-alerts` proves that these tests list all alerts that fire.
	var rules struct {
		Tests []struct {
			Name    string
			Queries []struct {
				Samples []struct{ Labels string } `json:"exp_samples"`
			} `json:"promql_expr_test"`
		}
	}
	if err := yaml.Unmarshal([]byte(testfile.Read(t, "../../deploy/monitoring/rules_test.yaml")), &rules); err != nil {
		t.Fatal(err)
	}
	routed := 0
	for _, test := range rules.Tests {
		if !strings.HasPrefix(test.Name, "nobody is paged:") {
			continue
		}
		for _, alert := range test.Queries[0].Samples {
			routed++
			if got := receiverOf(alert.Labels); !strings.HasSuffix(got, "-chat") {
				t.Errorf("%s, but %s goes to %s", test.Name, alert.Labels, got)
			}
		}
	}
	if routed == 0 {
		t.Error("rules_test.yaml has no alert that should page nobody")
	}
}
