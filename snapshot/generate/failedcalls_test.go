package generate_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// failedCallFilter returns the filter for a cluster record, after checking that Istio accepts it.
func failedCallFilter(t *testing.T, spec *v1.ClusterSpec) string {
	t.Helper()
	spec.ReportFailedCalls = new(true)
	cluster := &intent.Object{Path: intent.ClusterPath("edge", "shop-1"), Spec: spec}
	cluster.Normalize()
	filter := generate.FailedCallFilter(plan.FailedCallReportsOf(cluster))

	if err := errors.Join(check.ValidateDeliverable(filter), check.ValidateRelease(filter.Type, filter.Spec, cluster)); err != nil {
		t.Error(err)
	}

	text, err := yaml.Marshal(manifestsOf(t, []resource.Config{*filter})[0])
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestFailedCallFilterIsConstant guards the filter against edits. The flag -update does not rewrite the expected
// file, so that the filter can't change by accident.
func TestFailedCallFilterIsConstant(t *testing.T) {
	got := failedCallFilter(t, &v1.ClusterSpec{Istio: &v1.IstioInstall{Version: "1.30.0"}})
	if diff := cmp.Diff(testfile.Read(t, "testdata/failed-calls.yaml"), got); diff != "" {
		t.Errorf("The filter is part of every listener. If it changes, upgrading the hub closes all open TCP connections in every cluster "+
			"that reports failed calls, without a warning or a rollout, and older agents may not understand the reports (-want +got):\n%s", diff)
	}
}

// TestFailedCallFilterFollowsRecord checks the parts of the filter that depend on the cluster record.
func TestFailedCallFilterFollowsRecord(t *testing.T) {
	const host = "agent.istio-system.svc.cluster.local."
	static := []string{
		"type: STRICT_DNS", "type: STATIC",
		"        dns_lookup_family: V4_PREFERRED\n", "", "        dns_refresh_rate: 60s\n", "", "        wait_for_warm_on_init: false\n", "",
	}
	for name, test := range map[string]struct {
		spec         v1.ClusterSpec
		replacements []string
	}{
		"unrelated fields": {v1.ClusterSpec{TrustDomain: "a.example", DataPlane: v1.Ambient, Istio: &v1.IstioInstall{Revision: "canary"}}, nil},
		"root namespace":   {v1.ClusterSpec{Istio: &v1.IstioInstall{RootNamespace: "mesh"}}, []string{"namespace: istio-system", "namespace: mesh"}},
		"cluster domain":   {v1.ClusterSpec{ClusterDomain: "k8s.local"}, []string{host, "agent.istio-system.svc.k8s.local."}},
		"host name":        {v1.ClusterSpec{FailedCallsAddress: "agent.mesh.svc:80"}, []string{host, "agent.mesh.svc", "15019", "80"}},
		"IPv4 address":     {v1.ClusterSpec{FailedCallsAddress: "192.0.2.1:15019"}, append([]string{host, "192.0.2.1"}, static...)},
		"IPv6 address":     {v1.ClusterSpec{FailedCallsAddress: "[fd00::1]:15019"}, append([]string{host, "fd00::1"}, static...)},
	} {
		want := strings.NewReplacer(test.replacements...).Replace(testfile.Read(t, "testdata/failed-calls.yaml"))
		if diff := cmp.Diff(want, failedCallFilter(t, &test.spec)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
