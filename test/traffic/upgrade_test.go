//go:build manual

package traffic

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestUpgrade replaces three nodes of an earlier commit one by one, during writes, calls and a rollout. Cluster a has an old
// agent that is offline meanwhile, and cluster b's istiod connects directly.
func TestUpgrade(t *testing.T) {
	old, next := meshwright.Binary(t), repository.Binary(t, "meshwright", "TEST_NEXT_MESHWRIGHT", "build")
	m := mesh.NewReplicated(t)
	const reports = `reportFailedCalls: true, failedCallsAddress: "127.0.0.1:15019"` // the filter is in every listener, although nobody receives
	a := m.AddCluster(t, mesh.ClusterConfig{Name: "a", HasAgent: true, Fields: reports})
	b := m.AddCluster(t, mesh.ClusterConfig{Name: "b", Region: "north", Zone: "north-2", Fields: reports})
	a.Service(t, "catalog")
	server, intern := a.Pod(t, mesh.PodConfig{App: "catalog"}), a.Pod(t, mesh.PodConfig{App: "intern"})
	catalog := func(fields string) string {
		return `{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: catalog, project: "${NS}", group: prod}, spec: {port: 8080, targetPort: 8080, protocol: HTTP, ` + fields + `}}`
	}
	m.Apply(t, `{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: prod, project: "${NS}"}, spec: {
  apps: {catalog: {labels: {app: catalog}}}, placements: [{apps: [catalog, intern], clusters: [a]}, {apps: [till], clusters: [a, b]}]}}
---
`+catalog("clients: [till, intern]"))
	const call = "GET http://catalog.${NS}.mesh.internal:8080/"
	cases := []callCase{{a.Pod(t, mesh.PodConfig{App: "till"}), call, 200}, {b.Pod(t, mesh.PodConfig{App: "till"}), call, 200}}
	expectCases(t, append(cases, callCase{intern, call, 200}))
	load := startSteadyLoad(t, cases)

	reconnect := m.DisconnectAgent(t)
	m.Apply(t, catalog("clients: [till]"))
	m.Apply(t, catalog("clients: [till], routes: [{name: patient, timeout: 30s}]"), "--rollout", testfile.Temp(t, "{waves: [{clusters: [b]}], soak: 1h}"))
	mesh.Await(t, "the first wave", func() error {
		if !strings.Contains(b.Debug(t, "configz"), `"30s"`) {
			return errors.New("cluster b lacks the route")
		}
		return nil
	})
	bundles := func(node *meshwright.Node) string {
		return node.Run(t, "", "bundle", "a") + node.Run(t, "", "bundle", "b")
	}
	before := bundles(m.Hub)

	backup := filepath.Join(t.TempDir(), "upgrade.backup")
	m.Hub.Run(t, "", "admin", "backup", "--out", backup)
	if diff := diffObjects(renderBackup(t, old, backup), renderBackup(t, next, backup)); diff != "" {
		t.Errorf("the preview shows other changes than expected (-old +new):\n%s", diff)
	}

	nodes := m.Nodes(t)
	writer := startProjectWriter(t, nodes)
	for i, node := range nodes {
		load.step.Store(fmt.Sprint("upgrading node ", i))
		node.Stop(t)
		writer.awaitWrites(t)
		node.Program = next
		node.Launch(t)
		node.WaitReady(t)
		writer.awaitWrites(t)
		load.awaitAnswers(t, []*mesh.Pod{server})
		if diff := diffObjects(before, bundles(node)); diff != "" {
			t.Errorf("node %d generates other objects (-old +new):\n%s", i, diff)
		}
	}
	writer.verify(t)

	expectCases(t, []callCase{{intern, call, 200}}) // the agent has really been offline
	load.step.Store("reconnecting the old agent")
	reconnect()
	expectCases(t, []callCase{{intern, call, 403}})

	load.step.Store("upgrading the agent without the hub")
	reconnect = m.DisconnectAgent(t)
	a.Agent.Stop(t)
	a.Agent.Program = next
	a.Agent.Launch(t)
	a.Agent.WaitReady(t)
	reconnect()
	wait.True(t, "the new agent to connect", func() bool { return a.Agent.Status(t).Connected })
	mesh.Await(t, "all sidecars to replace the earlier filter for failed calls", func() error {
		for _, pod := range []*mesh.Pod{server, cases[0].from, cases[1].from} {
			if strings.Contains(pod.Admin(t, "config_dump?resource=dynamic_listeners&mask=active_state"), earlierFilter) {
				return errors.New(pod.Name + " still has it")
			}
		}
		return nil
	})
	load.awaitAnswers(t, []*mesh.Pod{server})
}

// earlierFilter is part of the filter for failed calls of 162b4b00, and of no other object.
const earlierFilter = `"key": "upstream"`

// diffObjects compares two lists of objects in YAML. The filter for failed calls of 162b4b00 must have changed, and nothing else.
func diffObjects(old, next string) string {
	before, after := strings.Split(old, "---\n"), strings.Split(next, "---\n")
	for i := range min(len(before), len(after)) {
		const name = "name: mw-failed-calls\n"
		if strings.Contains(before[i], name) && strings.Contains(before[i], "key: upstream\n") {
			if before[i] == after[i] || !strings.Contains(after[i], name) {
				return "the filter for failed calls has not been replaced"
			}
			before[i] = after[i]
		}
	}
	return cmp.Diff(before, after)
}

func renderBackup(t *testing.T, program, backup string) string {
	t.Helper()
	out, err := exec.Command(program, "admin", "render", backup).CombinedOutput()
	if err != nil {
		t.Fatalf("%s admin render: %v\n%s", program, err, out)
	}
	return string(out)
}

// A projectWriter creates numbered projects through each node in turn.
type projectWriter struct {
	nodes        []*meshwright.Node
	acknowledged atomic.Int64
	stop         func()
}

func startProjectWriter(t *testing.T, nodes []*meshwright.Node) *projectWriter {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	w := &projectWriter{nodes: nodes, stop: func() { cancel(); running.Wait() }}
	t.Cleanup(w.stop)
	running.Go(func() {
		ticks := time.Tick(50 * time.Millisecond)
		for i := 0; ctx.Err() == nil; i++ {
			<-ticks
			name := fmt.Sprint("p", w.acknowledged.Load())
			status, _, err := nodes[i%len(nodes)].Send(http.MethodPut, "/v2/projects/"+name, "{metadata: {name: "+name+"}, spec: {}}")
			if err == nil && status/100 == 2 {
				w.acknowledged.Add(1)
			}
		}
	})
	return w
}

func (w *projectWriter) awaitWrites(t *testing.T) {
	t.Helper()
	want := w.acknowledged.Load() + 30
	wait.True(t, "more writes", func() bool { return w.acknowledged.Load() >= want })
}

// verify stops the writer, and checks that every node has every acknowledged write.
func (w *projectWriter) verify(t *testing.T) {
	t.Helper()
	w.stop()
	for _, node := range w.nodes {
		for i := range w.acknowledged.Load() {
			node.Get(t, fmt.Sprintf("/v2/projects/p%d?consistency=linearizable", i), new(any))
		}
	}
	t.Logf("%d writes were acknowledged", w.acknowledged.Load())
}
