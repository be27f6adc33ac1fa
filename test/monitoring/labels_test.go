package monitoring

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// ruleTests is the part of a promtool test file that TestRulesWithNodeLabels keeps.
type ruleTests struct {
	RuleFiles          []string `json:"rule_files"`
	EvaluationInterval string   `json:"evaluation_interval"`
	Tests              []struct {
		Name           string            `json:"name"`
		Interval       string            `json:"interval"`
		ExternalLabels map[string]string `json:"external_labels"`
		Series         []struct {
			Series string `json:"series"`
			Values string `json:"values"`
		} `json:"input_series"`
		Queries []struct {
			Expr    string   `json:"expr"`
			Time    string   `json:"eval_time"`
			Samples []sample `json:"exp_samples"`
		} `json:"promql_expr_test"`
	} `json:"tests"`
}

type sample struct {
	Labels string  `json:"labels"`
	Value  float64 `json:"value"`
}

// TestRulesWithNodeLabels repeats the tests of the alert rules with an external label, and with a label that differs for each node.
// No other alert may fire. One may fire for each node, or start over after an election, so the test doesn't count them.
func TestRulesWithNodeLabels(t *testing.T) {
	var file ruleTests
	source := testfile.Read(t, "../../deploy/monitoring/rules_test.yaml")
	source = regexp.MustCompile(`values: (0x\d+) }`).ReplaceAllString(source, "values: '$1' }") // these are no hexadecimal numbers
	if err := yaml.Unmarshal([]byte(source), &file); err != nil {
		t.Fatal(err)
	}
	rules, err := filepath.Abs("../../deploy/monitoring/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	file.RuleFiles = []string{rules}

	instance, alertName := regexp.MustCompile(`instance="([^"]*)"`), regexp.MustCompile(`alertname="(\w+)"`)
	for i := range file.Tests {
		test := &file.Tests[i]
		test.ExternalLabels = map[string]string{"cluster": "eu-hub"}
		for j := range test.Series {
			test.Series[j].Series = instance.ReplaceAllString(test.Series[j].Series, `$0, rack="$1"`)
		}
		for j := range test.Queries {
			q := &test.Queries[j]
			var expected []string
			for _, s := range q.Samples {
				expected = append(expected, alertName.FindStringSubmatch(s.Labels)[1])
			}
			q.Expr = fmt.Sprintf(`(%s) unless on (alertname) last_over_time(ALERTS{alertname=~%q}[1d])`, q.Expr, strings.Join(expected, "|"))
			q.Samples = nil
		}
	}

	text, err := yaml.Marshal(file)
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("promtool", "test", "rules", testfile.Write(t, t.TempDir()+"/test.yaml", string(text))).CombinedOutput(); err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}
