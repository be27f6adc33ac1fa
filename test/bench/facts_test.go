//go:build manual

package bench

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// recordedFacts is the field "facts" from `meshwright doctor shop-1 -o json` in TestPods, where a real agent observes
// real pods.
//
//go:embed testdata/facts.json
var recordedFacts []byte

// healthyFacts returns a function that describes a healthy cluster. It repeats the recorded facts for each workload
// on the watchlist. Like real clusters, the simulated clusters differ in their network, locality and CA.
func (r row) healthyFacts(name func(number int) string) func(int, intent.Watchlist) *intent.ClusterFacts {
	var recorded intent.ClusterFacts
	r.check(json.Unmarshal(recordedFacts, &recorded))
	find := func(matches func(intent.Workload) bool) intent.WorkloadFacts {
		list := recorded.Kubernetes.Workloads
		return list[slices.IndexFunc(list, func(f intent.WorkloadFacts) bool { return matches(f.Workload) })]
	}
	gateway := find(func(w intent.Workload) bool { return w.IsGateway })
	service := find(func(w intent.Workload) bool { return w.Service != "" && !w.IsGateway })
	client := find(func(w intent.Workload) bool { return w.Service == "" })
	expiry := time.Now().AddDate(1, 0, 0).Truncate(time.Second)

	return func(number int, watchlist intent.Watchlist) *intent.ClusterFacts {
		facts, k, mesh := recorded, *recorded.Kubernetes, recorded.Meshes[0]
		mesh.TrustDomain, mesh.CAExpiry = "cluster.local", expiry.Add(time.Duration(number)*time.Minute)
		k.Network, k.Localities = name(number), []intent.Locality{{Region: []string{"north", "south", "east", "west"}[number%4]}}
		facts.Meshes, facts.Kubernetes, facts.MeshCA, facts.Probes, facts.FailedCalls = []intent.MeshFacts{mesh}, &k, nil, nil, nil

		k.Workloads = make([]intent.WorkloadFacts, len(watchlist.Workloads))
		for i, w := range watchlist.Workloads {
			f := client
			if w.IsGateway {
				f = gateway
			} else if w.Service != "" {
				f = service
			}
			pod := f.Pods[0]
			pod.ServiceAccount = strings.TrimPrefix(w.Selector, "app=")
			f.Workload, f.Pods = w, []intent.PodFacts{pod}
			k.Workloads[i] = f
		}
		for _, g := range watchlist.Gateways {
			if g.Cluster != "" {
				facts.Probes = append(facts.Probes, intent.ProbeFacts{Cluster: g.Cluster, Address: g.Address, Result: intent.ProbeVerified})
				continue
			}
			for _, port := range g.Ports {
				facts.Probes = append(facts.Probes, intent.ProbeFacts{Port: port, Result: intent.ProbeVerified})
			}
		}
		return &facts
	}
}

// restartApp changes facts so that an app's only pod is starting.
func restartApp(facts *intent.ClusterFacts, selector string) {
	for i := range facts.Kubernetes.Workloads {
		if f := &facts.Kubernetes.Workloads[i]; f.Workload.Selector == selector {
			f.HasReadyPod, f.IsStarting = false, true
		}
	}
}

var firstFailure = time.Now().Truncate(time.Second)

// addFailedCall adds a call that no intent allows, and that a proxy has therefore refused.
func addFailedCall(facts *intent.ClusterFacts, shop int) {
	at := firstFailure.Add(-time.Duration(shop) * time.Millisecond)
	facts.FailedCalls = append(facts.FailedCalls, intent.FailedCallFacts{
		FailedCallKey: intent.FailedCallKey{
			Reporter: intent.Pods{Namespace: "shop", Selector: "app=local-5"}, IsIncoming: true, Reason: intent.FailureDenied,
			Caller: intent.Account{Namespace: "shop", Name: "local-12"}, Port: 8080, Method: "GET", Path: "/items/*",
		},
		TrustDomain: "cluster.local", Count: 1 + shop%7, FirstSeen: at, LastSeen: at,
	})
}
