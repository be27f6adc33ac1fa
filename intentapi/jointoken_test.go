package intentapi_test

import "testing"

// TestAddClusterWithUntestedIstio checks that the default for reportFailedCalls never makes a record invalid.
func TestAddClusterWithUntestedIstio(t *testing.T) {
	s := start(t)
	for name, test := range map[string]struct {
		version string
		want    any
	}{"old": {"1.29.6", nil}, "tested": {"1.31.0", true}} {
		s.must(201, "POST", clustersPath+"/"+name+"/add", `{"cluster":{"metadata":{"name":"`+name+`"},"spec":{"istio":{"version":"`+test.version+`"}}}}`)
		spec := s.must(200, "GET", clustersPath+"/"+name, "").member(t, "spec").(map[string]any)
		diff(t, "reportFailedCalls with Istio "+test.version, test.want, spec["reportFailedCalls"])
	}
}
