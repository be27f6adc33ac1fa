package facts

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// serveLists starts an API server whose collections, which are given by path, never change. It forbids all other
// collections.
func serveLists(t *testing.T, lists map[string][]string) *view {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch items, ok := lists[r.URL.Path]; {
		case !ok:
			w.WriteHeader(http.StatusForbidden)
		case r.URL.Query().Has("watch"):
			w.(http.Flusher).Flush()
			<-r.Context().Done()
		default:
			text, err := yaml.YAMLToJSON([]byte("items: [" + strings.Join(items, ", ") + "]"))
			if err != nil {
				t.Error(err)
			}
			w.Write(text)
		}
	}))
	t.Cleanup(server.Close)
	api, err := newAPIServer(&rest.Config{Host: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	return &view{apiServer: api, deadline: time.Now().Add(wait.Limit), used: map[*watch]bool{}}
}

func TestStalledControllers(t *testing.T) {
	controller := func(app string, replicas int, status string) string {
		return fmt.Sprintf("{metadata: {name: %s-%d}, spec: {replicas: %[2]d, template: {metadata: {labels: {app: %[1]s, tier: any}}}}, status: {%[3]s}}", app, replicas, status)
	}
	const shop = "/apis/apps/v1/namespaces/shop/"
	v := serveLists(t, map[string][]string{
		shop + "replicasets":  {controller("refused", 0, ""), controller("refused", 1, ""), controller("zero", 0, ""), controller("updating", 1, "")},
		shop + "statefulsets": {controller("db", 3, ""), controller("terminating", 1, "replicas: 1")},
		shop + "daemonsets":   {controller("logs", 0, "desiredNumberScheduled: 2"), controller("gpu", 0, "")},
	})
	service := func(namespace, app string, pods ...intent.PodFacts) intent.WorkloadFacts {
		return intent.WorkloadFacts{Workload: intent.Workload{Namespace: namespace, Selector: "app=" + app, Service: app}, Pods: pods}
	}
	var tracker stallTracker
	for _, age := range []time.Duration{0, createGrace - time.Second, createGrace} {
		workloads := []intent.WorkloadFacts{
			service("shop", "refused"), service("shop", "db"), service("shop", "logs"),
			service("shop", "zero"), service("shop", "terminating"), service("shop", "gpu"), service("shop", "undeployed"), service("shop", "updating", intent.PodFacts{}),
			// These workloads need no watch, which would fail in their namespace.
			service("forbidden", "running", intent.PodFacts{}),
			{Workload: intent.Workload{Namespace: "forbidden", Selector: "app=cron"}},
		}
		want := append([]intent.WorkloadFacts{}, workloads...)
		for i, name := range []string{"replicaset/refused-1", "statefulset/db-3", "daemonset/logs-0"} {
			want[i].StalledController, want[i].IsStarting = name, age < createGrace
		}
		if err := tracker.addStalledControllers(t.Context(), v, workloads, epoch.Add(age)); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, workloads); diff != "" {
			t.Errorf("after %s (-want +got):\n%s", age, diff)
		}
	}

	err := tracker.addStalledControllers(t.Context(), v, []intent.WorkloadFacts{service("forbidden", "web")}, epoch)
	if want := "/apis/apps/v1/namespaces/forbidden/daemonsets: access is forbidden: grant the agent the ClusterRole from its chart"; fmt.Sprint(err) != want {
		t.Errorf("without permissions, the error is %v, want %s", err, want)
	}
}
