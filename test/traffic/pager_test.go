package traffic

import (
	"fmt"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestPager breaks a data center that two shops call, and reads the alerts of a real Prometheus.
func TestPager(t *testing.T) {
	t.Parallel()
	m := mesh.NewWithFacts(t)
	dc := m.AddCluster(t, mesh.ClusterConfig{Name: "dc", ReportsFailedCalls: true})
	dc.Gateway(t, "ingress")
	pods := map[string]*mesh.Pod{}
	for app, protocol := range map[string]string{"site": "http", "db": "tcp", "stock": "http"} {
		dc.Service(t, app, servicePort(protocol, 80, 7000))
		pods[app] = dc.Pod(t, mesh.PodConfig{App: app, Ports: []int{7000}})
	}
	var tills []*mesh.Pod
	for _, name := range []string{"shop-1", "shop-2"} {
		tills = append(tills, m.AddCluster(t, mesh.ClusterConfig{Name: name, ReportsFailedCalls: true}).Pod(t, mesh.PodConfig{App: "till"}))
	}
	const port = "port: 80, targetPort: 7000, "
	m.Apply(t, groupDoc("", "site dc", "db dc", "stock dc", "till shop-1 shop-2")+
		serviceDoc("site", "site", port+"protocol: HTTP, expose: {hosts: [site.example]}")+
		serviceDoc("db", "db", port+"protocol: TCP")+clientDoc("db", "till")+
		serviceDoc("stock", "stock", port+"protocol: HTTP")+clientDoc("stock", "till"))
	m.AddName(t, "site.example", dc.IngressIP)

	call := func(from *mesh.Pod, url string) {
		from.Expect(t, http.StatusOK, "GET", mesh.Expand(t, url))
		keepCalling(t, from, "GET", url)
	}
	call(dc.Pod(t, mesh.PodConfig{App: "browser", NoSidecar: true}), "http://site.example")
	for _, till := range tills {
		call(till, "http://db.${NS}.mesh.internal")
		call(till, "http://stock.${NS}.mesh.internal")
	}
	expectAlerts := startPager(t, m)
	outage := func(service string) string {
		return "map[alertname:MeshwrightServiceOutage job:meshwright project:${NS} service:${NS}/prod/" + service + " severity:critical]"
	}

	pods["site"].Run(t, "iptables -I INPUT "+notListening)
	pods["db"].Run(t, "iptables -I INPUT "+notListening)
	expectAlerts("map[alertname:MeshwrightClusterDegraded cluster:dc job:meshwright project:${NS} severity:warning]", outage("db"), outage("site"))
	wait.ForText(t, detectionLimit, mesh.Expand(t, `"cluster":"dc","project":"${NS}","service":"${NS}/prod/db","check":"FailedCalls"`), m.Hub.Logs)

	dc.Disconnect(t)
	dc.CutLink(t)
	for _, till := range tills { // a sidecar reports no call that the app has given up
		patient := till.Client()
		patient.Timeout = time.Minute
		url := mesh.Expand(t, "http://stock.${NS}.mesh.internal")
		go func() {
			for tick := time.Tick(5 * time.Second); t.Context().Err() == nil; <-tick {
				go mesh.Call(patient, "GET", url)
			}
		}()
	}
	expectAlerts(outage("db"), outage("stock"))
	if status := m.Hub.Run(t, "", "status"); !regexp.MustCompile(`/prod/stock +Outage +\S+ +2 of 2 +- +meshwright doctor shop-1\n`).MatchString(status) {
		t.Errorf("the status is:\n%s", status)
	}
}

// startPager starts Prometheus with the hub's rules, in which seconds replace the minutes of the group meshwright-health. The
// returned function waits until exactly the given alerts of that group fire.
func startPager(t *testing.T, m *mesh.Mesh) (expect func(labels ...string)) {
	dir, addr := t.TempDir(), process.FreeAddr(t)
	group := regexp.MustCompile(`(?m)^  - name: meshwright-health\n(    .*\n)+`).FindString(testfile.Read(t, repository.Path(t, "deploy/monitoring/rules.yaml")))
	group = strings.ReplaceAll(group, ":30s]", ":500ms]")
	testfile.Write(t, dir+"/rules.yaml", "groups:\n"+regexp.MustCompile(`(\d)m\b`).ReplaceAllString(group, "${1}s"))
	faster := strings.NewReplacer("15s", "2s", "127.0.0.1:9018", strings.TrimPrefix(m.Hub.URL(), "http://"))
	config := testfile.Write(t, dir+"/prometheus.yaml", faster.Replace(testfile.Read(t, repository.Path(t, "deploy/monitoring/prometheus.yaml"))))
	process.Start(t, exec.Command("prometheus", "--config.file="+config, "--storage.tsdb.path="+dir+"/data", "--web.listen-address="+addr))

	return func(want ...string) {
		t.Helper()
		start := time.Now()
		wait.Every(t, time.Second, detectionLimit, "the alerts", func() error {
			var answer struct {
				Data struct {
					Alerts []struct{ Labels map[string]string }
				}
			}
			if err := process.GetJSON("http://"+addr+"/api/v1/alerts", &answer); err != nil {
				return err
			}
			var got []string
			for _, alert := range answer.Data.Alerts {
				got = append(got, fmt.Sprint(alert.Labels))
			}
			if slices.Sort(got); fmt.Sprint(got) != mesh.Expand(t, fmt.Sprint(want)) {
				return fmt.Errorf("they are %q, and the status is:\n%s", got, m.Hub.Run(t, "", "status"))
			}
			return nil
		})
		t.Logf("the alerts fired after %s", time.Since(start).Round(time.Second))
	}
}
