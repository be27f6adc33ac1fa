package lint

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestFailoverToUnknownRegion(t *testing.T) {
	m, path := fleettest.Clusters(t, 3), fleettest.ServicePath(0, 0)
	for i, region := range []string{"eu", "us", "asia"} {
		record := fleettest.ClusterSpec(i)
		record.Region = region
		m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), record))
	}
	m.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 1))...)
	service := func(rules ...v1.Failover) []intent.Op {
		spec := fleettest.ServiceSpec(0)
		spec.CallsBetweenReplicas = v1.ReplicasDeny
		spec.TrafficPolicy = &v1.TrafficPolicy{Locality: &v1.Locality{Failover: rules}}
		return []intent.Op{fleettest.PutOp(t, path, spec), fleettest.PutOp(t, path+"/clients/c", fleettest.ClientSpec())}
	}
	unknown := func(region string) string {
		return `trafficPolicy.locality.failover names the region "` + region +
			`", but no cluster is in that region: correct the name, or set region in the cluster records`
	}

	expectWarnings(t, m, service(v1.Failover{From: "us", To: "asia"})) // the service need not run there yet
	expectWarnings(t, m, service(v1.Failover{From: "usa", To: "eu"}), unknown("usa"))
	expectWarnings(t, m, service(v1.Failover{From: "usa", To: "europe"}, v1.Failover{From: "asia", To: "europe"}), unknown("europe"))
}

// TestIdleTimeoutWarning sets idle timeouts, and expects a warning if the service's own sidecars would end a session earlier.
func TestIdleTimeoutWarning(t *testing.T) {
	capped := []string{"service catalog: trafficPolicy.idleTimeout is 8h, but the sidecars of the service's pods " +
		"close idle TCP connections after an hour: also set ISTIO_META_IDLE_TIMEOUT in the proxyMetadata of those pods, and restart them"}
	for _, test := range []struct {
		group, service, before, after string
		want                          []string
	}{
		{"", "protocol: TCP", "5m", "8h", capped},
		{"", "protocol: TLS", "5m", "8h", capped},
		{"", "protocol: TCP", "8h", "8h", nil},
		{"", "protocol: TCP", "5m", "1h", nil},
		{"", "protocol: HTTP", "5m", "8h", nil}, // an idle HTTP connection carries no request
		{"", "protocol: TCP, mesh: no-proxy", "5m", "8h", nil},
		{"dataPlane: ambient", "protocol: TCP", "5m", "8h", nil},
	} {
		documents := func(timeout string) string {
			return shopDocuments(test.group, test.service+", clients: [till], trafficPolicy: {idleTimeout: "+timeout+"}")
		}
		others := warningsOfEdit(t, documents("1m"), documents("2m"))
		got := warningsOfEdit(t, documents(test.before), documents(test.after))
		got = slices.DeleteFunc(got, func(w string) bool { return slices.Contains(others, w) })
		if !slices.Equal(got, test.want) {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
