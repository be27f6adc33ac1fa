package intent

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// TestSharedFields merges two intents that describe the same service. Only fields tagged "service" are merged,
// and neither input may be modified.
func TestSharedFields(t *testing.T) {
	balancing, breaking := &v1.LoadBalancing{}, &v1.CircuitBreaking{}
	specs := func() []v1.ServiceSpec {
		return []v1.ServiceSpec{
			{Ports: []v1.ServicePort{{Port: 80}}, TrafficPolicy: &v1.TrafficPolicy{LoadBalancing: balancing}},
			{Ports: []v1.ServicePort{{Port: 80}}, Headless: true, Expose: &v1.Expose{}, TrafficPolicy: &v1.TrafficPolicy{CircuitBreaking: breaking}},
		}
	}
	given := specs()
	one, other := &Object{Spec: &given[0]}, &Object{Spec: &given[1]}

	var v field.Violations
	CheckAgreement(one, other, field.Mention{}, func(*Object) string { return "shop.mesh.internal" }, func(*Object) string { return "app=shop" }, &v)
	if len(v.All()) > 0 {
		t.Errorf("inbounds that give different fields contradict each other: %v", v.All())
	}
	want := &v1.ServiceSpec{Ports: []v1.ServicePort{{Port: 80}}, Headless: true, TrafficPolicy: &v1.TrafficPolicy{LoadBalancing: balancing, CircuitBreaking: breaking}}
	if diff := cmp.Diff(want, MergeServiceSpecs([]*Object{one, other})); diff != "" {
		t.Errorf("the service (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(specs(), given); diff != "" {
		t.Errorf("the inbounds have changed (-want +got):\n%s", diff)
	}
}
