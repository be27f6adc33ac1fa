package metricstest

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// CheckFiles checks that the alert and dashboard files matching pattern use only metrics that exist, and that
// each alert links to a section of the runbook page.
func CheckFiles(t *testing.T, registry *prometheus.Registry, pattern, page string) {
	t.Helper()
	files := testfile.Glob(t, pattern)
	metrics := describedMetrics(registry)
	used := regexp.MustCompile(`\bmeshwright_[a-z_]+`)
	suffix := regexp.MustCompile(`_(bucket|count|sum)$`)
	uses := 0
	for _, file := range files {
		text := testfile.Read(t, file)
		for _, name := range used.FindAllString(text, -1) {
			uses++
			if !slices.Contains(metrics, name) && !slices.Contains(metrics, suffix.ReplaceAllString(name, "")) {
				t.Errorf("%s uses %s, which does not exist", file, name)
			}
		}
		if filepath.Base(file) == "rules.yaml" {
			checkRunbooks(t, file, text, page)
		}
	}
	if uses == 0 {
		t.Errorf("the files %s use no metrics", pattern)
	}
}

// checkRunbooks checks that each alert's runbook_url points to a section of page.
func checkRunbooks(t *testing.T, file, rules, page string) {
	t.Helper()
	text := testfile.Read(t, page)
	var sections []string
	for _, heading := range regexp.MustCompile(`(?m)^## (.*)$`).FindAllStringSubmatch(text, -1) {
		anchor := regexp.MustCompile(`[^a-z0-9 -]`).ReplaceAllString(strings.ToLower(heading[1]), "")
		sections = append(sections, strings.ReplaceAll(anchor, " ", "-"))
	}
	alerts := testfile.FindAll(t, `(?m)^ +- alert: `, rules)
	links := regexp.MustCompile(`runbook_url: https://github\.com/meshwright/meshwright/blob/main/docs/tasks/`+
		regexp.QuoteMeta(filepath.Base(page))+`#(\S+)`).FindAllStringSubmatch(rules, -1)
	if len(links) != len(alerts) {
		t.Errorf("%s: %d of %d alerts have a runbook_url to %s", file, len(links), len(alerts), page)
	}
	for _, link := range links {
		if !slices.Contains(sections, link[1]) {
			t.Errorf("%s: %s has no section #%s", file, page, link[1])
		}
	}
}
