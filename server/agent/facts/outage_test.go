package facts

import (
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// These fields make a pod ready, starting or failed at the time epoch + 1h.
const (
	readyStatus    = "status: {conditions: [{type: Ready, status: 'True'}]}"
	startingStatus = "status: {conditions: [{type: Ready, status: 'False', lastTransitionTime: '2026-01-01T00:59:50Z'}]}"
	failedStatus   = "status: {conditions: [{type: Ready, status: 'False'}]}"
)

func TestWaypointOutage(t *testing.T) {
	const attached = "istio.io/use-waypoint: w"
	waypoint := func(name, status string) string {
		return "{metadata: {labels: {gateway.networking.k8s.io/gateway-name: " + name + "}}, " + status + "}"
	}
	for name, c := range map[string]struct {
		labels string
		pods   []string
		want   intent.Outage
	}{
		"not attached":         {"", nil, ""},
		"opted out":            {"istio.io/use-waypoint: none", nil, ""},
		"in another namespace": {attached + ", istio.io/use-waypoint-namespace: shared", nil, ""},
		"one ready replica":    {attached, []string{waypoint("w", failedStatus), waypoint("w", readyStatus)}, ""},
		"restarting":           {attached, []string{waypoint("w", startingStatus)}, intent.OutageStarting},
		"not ready":            {attached, []string{waypoint("w", failedStatus)}, intent.OutageTotal},
		"only another one":     {attached, []string{waypoint("other", readyStatus)}, intent.OutageTotal},
	} {
		n := newNamespace("", nil, summarize[service](t, "metadata: {name: web, labels: {"+c.labels+"}}"), summarize[podObject](t, c.pods...))
		if got := n.waypointOutage(intent.Workload{Service: "web"}, epoch.Add(time.Hour)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestZtunnelOutage(t *testing.T) {
	ztunnels := map[string][]*pod{
		"up":       summarize[podObject](t, startingStatus, readyStatus), // a rolling update
		"starting": summarize[podObject](t, startingStatus),
		"down":     summarize[podObject](t, failedStatus),
	}
	ambient := func(node, status string) string {
		return "{metadata: {annotations: {ambient.istio.io/redirection: enabled}}, spec: {nodeName: " + node + "}, " + status + "}"
	}
	const sidecar = "{spec: {nodeName: down, containers: [{name: istio-proxy}]}, " + readyStatus + "}"
	for name, c := range map[string]struct {
		pods []string
		want intent.Outage
	}{
		"ready":                  {[]string{ambient("up", readyStatus)}, ""},
		"a sidecar":              {[]string{sidecar}, ""},
		"a node that is off":     {[]string{ambient("up", readyStatus), ambient("down", failedStatus)}, ""},
		"starting":               {[]string{ambient("up", readyStatus), ambient("starting", readyStatus)}, intent.OutageStarting},
		"one of two nodes":       {[]string{ambient("up", readyStatus), ambient("down", readyStatus)}, intent.OutagePartial},
		"some pods are sidecars": {[]string{sidecar, ambient("down", readyStatus)}, intent.OutagePartial},
		"all nodes":              {[]string{ambient("bare", readyStatus), ambient("down", readyStatus)}, intent.OutageTotal},
	} {
		for where, cluster := range map[string]*cluster{
			"a system namespace, beside an impostor": {ztunnels: ztunnels, otherZtunnels: map[string][]*pod{"down": ztunnels["up"]}},
			"another namespace":                      {otherZtunnels: ztunnels},
		} {
			if got := cluster.ztunnelOutage(summarize[podObject](t, c.pods...), epoch.Add(time.Hour)); got != c.want {
				t.Errorf("%s, with ztunnel in %s: got %q, want %q", name, where, got, c.want)
			}
		}
	}
}
