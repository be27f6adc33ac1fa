package intent

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/routing"
)

// TestSharedFields merges two intents that describe the same service. Only fields tagged "service" are merged,
// and neither input may be modified.
func TestSharedFields(t *testing.T) {
	balancing, breaking := &routing.LoadBalancing{}, &routing.CircuitBreaking{}
	specs := func() []ServiceSpec {
		return []ServiceSpec{
			{Port: 80, TrafficPolicy: &routing.TrafficPolicy{LoadBalancing: balancing}},
			{Port: 80, Headless: true, ExternalName: "shop.example.com", TrafficPolicy: &routing.TrafficPolicy{CircuitBreaking: breaking}},
		}
	}
	given := specs()
	one, other := &Object{Spec: &given[0]}, &Object{Spec: &given[1]}

	var v field.Violations
	CheckAgreement(one, other, field.Mention{}, func(*Object) string { return "shop.mesh.internal" }, func(*Object) string { return "app=shop" }, &v)
	if len(v.All()) > 0 {
		t.Errorf("inbounds that give different fields contradict each other: %v", v.All())
	}
	want := &ServiceSpec{Port: 80, Headless: true, TrafficPolicy: &routing.TrafficPolicy{LoadBalancing: balancing, CircuitBreaking: breaking}}
	if diff := cmp.Diff(want, MergeServiceSpecs([]*Object{one, other})); diff != "" {
		t.Errorf("the service (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(specs(), given); diff != "" {
		t.Errorf("the inbounds have changed (-want +got):\n%s", diff)
	}
}
