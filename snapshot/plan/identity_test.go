package plan

import (
	"reflect"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
)

func TestClientDomainsOmitsNoPattern(t *testing.T) {
	found := 0
	for shops := 6; shops < 12; shops++ {
		st := fleettest.Shops(t, fleettest.Chain{Shops: shops, HasTrustDomains: true}).State()
		for client := range st.List(intent.KindClient, "") {
			visibility := topology.VisibilityOf(st, st.Get(client.Path.Service()))
			want := visibility.SummarizeDomains(client, allowsPatterns(st, new(NewClient(st, client)))).Patterns
			if got := ClientDomains(st, client).Patterns; !reflect.DeepEqual(got, want) {
				t.Errorf("%d shops: the patterns of %s are %v, want %v", shops, client.Path, got, want)
			}
			found += len(want)
		}
	}
	if found == 0 {
		t.Error("no client has a pattern")
	}
}
