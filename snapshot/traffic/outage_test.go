package traffic

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
)

// TestOutage checks the effect of a lost cluster on services and calls.
func TestOutage(t *testing.T) {
	for _, test := range []struct {
		fleet, cluster string
		want           []string
	}{
		{"cross-cluster-http", "a", []string{
			"reviews.shop.mesh.internal runs nowhere else, and becomes unavailable",
			"calls from prod/web on b to reviews.shop.mesh.internal:9080 fail",
		}},
		{"several-servers", "a", []string{
			"reviews.shop.mesh.internal still runs on b and c",
			"calls from prod/web on d to reviews.shop.mesh.internal:9080 fail over to b and c",
		}},
		{"several-servers", "b", []string{"reviews.shop.mesh.internal still runs on a and c"}},
		{"weighted-servers", "a", []string{
			"reviews.shop.mesh.internal still runs on b and c",
			"calls from prod/web on b to reviews.shop.mesh.internal:9080 fail over to its own cluster",
		}},
	} {
		st := fleettest.ReadFleet(t, "../generate/testdata/"+test.fleet+"/in.yaml")
		outage, err := NewOutage(t.Context(), st, intent.ClusterPath("edge", test.cluster), nil)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, s := range outage.Services {
			got = append(got, s.Text)
		}
		for _, c := range outage.Calls {
			got = append(got, c.Text)
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s without %s (-want +got):\n%s", test.fleet, test.cluster, diff)
		}
	}
}
