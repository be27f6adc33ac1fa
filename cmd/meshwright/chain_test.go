package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// chainFiles describes a data center, many shops, and two projects whose groups, apps and services have the same names.
type chainFiles struct {
	shops     []int
	retired   int    // a shop, or 0
	extraRule string // for the retail project's first two services
	tillsOn   string // the tier that runs the tills
}

func (c chainFiles) String() string {
	var b strings.Builder
	add := func(kind, metadata, spec string, args ...any) {
		fmt.Fprintf(&b, "---\n{apiVersion: meshwright.io/v1, kind: "+kind+", metadata: {"+metadata+"}, spec: {"+spec+"}}\n", args...)
	}
	add("Cluster", "name: center, labels: {tier: dc}", "delivery: bundle, network: center, gateways: [{name: eastwestgateway, role: eastwest, addresses: [203.0.113.1]}]")
	for _, i := range c.shops {
		add("Cluster", "name: shop-%d, labels: {tier: shop}", "delivery: bundle, network: shop-%[1]d, trustDomain: shop-%[1]d.example, retired: %t", i, i == c.retired)
	}
	for _, project := range []string{"cafe", "retail"} {
		apps, placed := []string{"till: {labels: {app: till}}"}, map[string][]string{}
		for i := range map[string]int{"cafe": 1, "retail": 10}[project] {
			for _, place := range []string{"local", "central"} {
				app, rules := fmt.Sprint(place, "-", i), fmt.Sprint("GET /", i)
				if project == "retail" && i == 0 {
					rules += c.extraRule
				}
				apps, placed[place] = append(apps, fmt.Sprintf("%s: {labels: {app: %[1]s}}", app)), append(placed[place], app)
				add("Service", "name: %s, project: %s, group: prod", "port: 80, protocol: HTTP, targetPort: 80, clients: [{name: till, allow: [%s]}]", app, project, rules)
			}
		}
		add("Group", "name: prod, project: %s", "apps: {%s}, placements: [{apps: [till], selector: {tier: %s}}, {apps: [%s], selector: {tier: shop}}, {apps: [%s], selector: {tier: dc}}]",
			project, strings.Join(apps, ", "), c.tillsOn, strings.Join(placed["local"], ", "), strings.Join(placed["central"], ", "))
	}
	return b.String()
}

// TestChainOutput runs the everyday commands in a chain of 300 shops, 13 of which have not opened yet.
func TestChainOutput(t *testing.T) {
	n := mustStart(t)
	env, files := cli.Environment{"MESHWRIGHT_SERVER": "http://" + n.RESTAddr()}, chainFiles{tillsOn: "shop"}
	for i := range 300 {
		files.shops = append(files.shops, i+1)
	}
	const apply = "apply -f - --set chain --prune"
	created := meshwright(files.String(), env, strings.Fields(apply)...)
	if !strings.Contains(created.Stdout, "created   301 clusters (center, shop-1, shop-2 and 298 more)\n") || strings.Contains(created.Stdout, "created   cluster") {
		t.Errorf("the first apply must count the clusters:\n%+v", created)
	}
	c := newClient(t, n)
	reportBundle(t, c, "center", true)
	for i := range 287 {
		reportBundle(t, c, fmt.Sprint("shop-", i+1), true)
	}

	var transcript strings.Builder
	dir, varying := t.TempDir(), regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:]+Z|\(request id .*`)
	run := func(line string) result { return meshwright(files.String(), env, strings.Fields(line)...) }
	show := func(line string) string {
		got := run(line)
		output := got.Stdout + got.Stderr
		fmt.Fprintf(&transcript, "$ meshwright %s\n%s(exit code %d)\n\n", strings.Replace(line, dir+string(filepath.Separator), "", 1), varying.ReplaceAllString(output, "..."), got.Code)
		return output
	}
	showScreens := func(title string, lines ...string) {
		fmt.Fprintf(&transcript, "# %s\n\n", title)
		for _, line := range lines {
			documents, rest, _ := strings.Cut(show(line), "\ncalls\n") // a plan's documents are shortened separately
			if count := max(strings.Count(documents, "\n"), strings.Count(rest, "\n")); count > cli.ScreenLines {
				t.Errorf("%s: `meshwright %s` prints %d lines, which is more than one screen", title, line, count)
			}
		}
	}
	checkJSON := func(lines ...string) {
		for _, line := range lines {
			var value any
			if err := json.Unmarshal([]byte(run(line+" -o json").Stdout), &value); err != nil {
				t.Fatalf("%s: %v", line, err)
			}
			if phrases := misplacedPhrases("", value); len(phrases) > 0 {
				t.Errorf("`meshwright %s -o json` has phrases in place of names: %q", line, phrases)
			}
		}
	}

	const service = "service retail/prod/central-0"
	showScreens("Status", "status", "status "+service, "status project retail", "get services --project cafe", "get groups",
		"wait "+service+" --timeout 10ms", "wait "+service+" --skip-offline", "why --callers cafe/prod/central-0")
	show("describe service cafe/prod/local-0")
	checkJSON("status", "status "+service, "status set chain", "why --callers cafe/prod/central-0")

	files.shops = append(files.shops, 301)
	checkJSON(apply + " --dry-run")
	if wide := run(apply + " --dry-run -o wide").Stdout; strings.Count(wide, "/prod/till on shop-301 can now call ") != 22 || !strings.Contains(wide, "- shop-301.example/ns/cafe/sa/till\n") {
		t.Errorf("the wide plan lacks calls or patches:\n%.3000s", wide)
	}
	showScreens("Open a shop", apply+" --dry-run", apply)
	if wide := run(apply + " -o wide"); strings.Count(wide.Stdout, "unchanged ") != 326 || strings.Count(wide.Stderr, "/till") != 11 {
		t.Errorf("the wide result must list all objects, and all subjects of a warning:\n%+v", wide)
	}

	showScreens("Close a shop", "delete cluster shop-7 --dry-run")
	files.shops = slices.DeleteFunc(files.shops, func(i int) bool { return i == 7 })
	showScreens("Close a shop without confirmation", apply+" --dry-run", apply)
	showScreens("Close a shop with confirmation", apply+" --confirm=cluster/shop-7")
	files.retired = 8
	showScreens("Retire a shop", apply+" --dry-run", apply)

	files.extraRule = ", POST /orders"
	showScreens("Change a rule", apply+" --dry-run", apply)

	files.tillsOn = "shpo"
	showScreens("Mistype a placement, and lose calls", apply+" --dry-run")
	files.tillsOn, files.extraRule = "shop", ", POST /orders, POST /refunds"

	inWaves := apply + " --rollout " + testfile.Write(t, filepath.Join(dir, "waves.yaml"), "waves: [{percent: 50}]\nsoak: 1h\nabsentAfter: 1h")
	checkJSON(inWaves + " --dry-run")
	showScreens("Change a rule in waves", inWaves+" --dry-run", inWaves)
	rollout := strings.Fields(run("rollout list").Stdout)[7] // after the headings
	showScreens("Follow the rollout", "rollout pause "+rollout, "status service retail/prod/local-0", "rollout status "+rollout)
	checkJSON("rollout list", "rollout status "+rollout)
	golden.Check(t, "testdata/chain.txt", transcript.String())
}

// misplacedPhrases returns the keys and strings in a JSON value that contain a space, except in fields that are meant
// for people.
func misplacedPhrases(field string, value any) (phrases []string) {
	if slices.Contains([]string{"message", "description", "text", "fix", "caller", "fields", "now", "before", "warnings", "notes", "documents"}, field) {
		return nil
	}
	switch v := value.(type) {
	case string:
		if strings.Contains(v, " ") {
			return []string{field + ": " + v}
		}
	case []any:
		for _, item := range v {
			phrases = append(phrases, misplacedPhrases(field, item)...)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			phrases = slices.Concat(phrases, misplacedPhrases(field, key), misplacedPhrases(key, v[key]))
		}
	}
	return phrases
}
