package naming

import (
	"fmt"
	"strings"
	"testing"

	"istio.io/istio/pkg/config/labels"
	"k8s.io/apimachinery/pkg/util/validation"
	"pgregory.net/rapid"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// TestSubsetNames checks that names are readable, and have a hash only if they need one.
func TestSubsetNames(t *testing.T) {
	version := func(pairs ...string) *v1.Version {
		v := &v1.Version{Labels: map[string]string{}}
		for i := 0; i < len(pairs); i += 2 {
			v.Labels[pairs[i]] = pairs[i+1]
		}
		return v
	}
	for _, test := range []struct {
		version *v1.Version
		cluster string
		want    string
	}{
		{nil, "", ""},
		{version("version", "v2"), "", "version-v2"},
		{version("version", "v2-rc"), "", "version-v2-rc"},
		{version("version", "2.0"), "", "version-2-0--jnr3xmlv"},
		{version("app.kubernetes.io/version", "v2"), "", "version-v2--lbdv4jwb"},
		{version("version", "v2", "track", "beta"), "", "track-beta-version-v2--gzlouuuz"},
		{nil, "edge/shop-1", "on-edge-shop-1--iyzhugnm"},
		{version("version", "v2"), "edge/shop-1", "version-v2-on-edge-shop-1--pqiq4o5v"},
		{version("version", strings.Repeat("x", 63)), "", "version-" + strings.Repeat("x", 26) + "--oie3p7pb"},
	} {
		if got := Subset(test.version, test.cluster); got != test.want {
			t.Errorf("Subset(%v, %q) = %q, want %q", test.version, test.cluster, got, test.want)
		}
	}
}

// TestSubsetNamesDiffer checks that Istio accepts the names of subsets, and that different
// versions and clusters have different names and label values.
func TestSubsetNamesDiffer(t *testing.T) {
	names := map[string]string{}
	rapid.Check(t, func(rt *rapid.T) {
		v := &v1.Version{Labels: rapid.MapOfN(
			rapid.SampledFrom([]string{"a", "a-b", "b", "on", "x.io/a", "x.io/A-b", "c", "d", "e", "f", "g", "h"}),
			rapid.SampledFrom([]string{"", "v1", "b-v1", "V1", "1.0", "a--b", strings.Repeat("long-", 12) + "x"}), 1, 12).Draw(rt, "labels")}
		cluster := rapid.SampledFrom([]string{"", "edge/a", "edge.a/b", "edge/a.b", strings.Repeat("p", 63) + "/" + strings.Repeat("C", 63)}).Draw(rt, "cluster")
		name := Subset(v, cluster)
		if !labels.IsDNS1123Label(name) || len(name) > 63 {
			rt.Fatalf("%q is no name for a subset", name)
		}
		meaning := fmt.Sprint(v.Labels, cluster)
		if other, ok := names[name]; ok && other != meaning {
			rt.Fatalf("%q means %s and %s", name, other, meaning)
		}
		names[name] = meaning
		if cluster != "" {
			if wrong := validation.IsValidLabelValue(Cluster(cluster)); len(wrong) > 0 {
				rt.Fatalf("%q is no label's value: %v", Cluster(cluster), wrong)
			}
		}
	})
	if Cluster("a.b/c") == Cluster("a/b.c") {
		t.Error("two clusters share a label's value")
	}
}
