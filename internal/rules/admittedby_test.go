package rules

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// admittedBy returns a client that is admitted by a list of clusters or labels, such as "a b" or "x=1 y=2", or by all clusters.
func admittedBy(terms string) intent.Op {
	spec := &intent.ClientSpec{App: "c"}
	if terms != "" {
		spec.AdmittedBy = &intent.ClusterSelector{}
	}
	for term := range strings.FieldsSeq(terms) {
		key, value, isLabel := strings.Cut(term, "=")
		switch {
		case !isLabel:
			spec.AdmittedBy.Clusters = append(spec.AdmittedBy.Clusters, intent.ClusterRef{ClusterProvider: "edge", Cluster: "site-" + term})
		case spec.AdmittedBy.Selector == nil:
			spec.AdmittedBy.Selector = &v1.Selector{MatchLabels: map[string]string{key: value}}
		default:
			spec.AdmittedBy.Selector.MatchLabels[key] = value
		}
	}
	op := putOp(serviceOp("x").Path+"/clients/c", spec, nil)
	op.Object.Normalize()
	return op
}

func stateWithSites(t *testing.T, ops ...intent.Op) *state.State {
	for _, name := range []string{"a", "b", "c"} {
		ops = append(ops, putOp(intent.ClusterPath("edge", "site-"+name), &v1.ClusterSpec{}, nil))
	}
	return mustApply(t, seededState(t), transaction(append([]intent.Op{serviceOp("x")}, ops...)...))
}

func TestRevocationOfClusters(t *testing.T) {
	deny := putOp(admittedBy("").Path+"/rules/deny", &v1.ClientRuleSpec{Action: v1.Deny, Methods: []string{"*"}, Paths: []string{"/admin"}}, nil)
	for _, test := range []struct {
		before, after string
		want          bool
	}{
		{"", "a", true},
		{"", "x=1", true},
		{"a b", "a", true},
		{"a b", "b a", true},
		{"x=1", "x=1 y=2", true},
		{"a", "", false},
		{"a", "a b", false},
		{"a", "b", false},
		{"x=1", "a", false},
		{"a", "x=1", false},
		{"x=1", "x=2", false},
		{"x=1 y=2", "x=1", false},
	} {
		old := stateWithSites(t, admittedBy(test.before), deny)
		next := mustApply(t, old, transaction(admittedBy(test.after)))
		if got := onlyNarrowsClient(old, next, deny.Path.Parent()); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}

func TestRevocationOfHeldCluster(t *testing.T) {
	for _, test := range []struct{ held, stored, remaining, want string }{
		{"a b", "a b c", "a c", "a"},
		{"", "a c", "a", "a"},
		{"x=1", "y=2", "y=2 z=3", "x=1 y=2 z=3"},
		{"b", "b c", "c", "none"},
		{"x=1", "a b", "a", "none"},
	} {
		s := stateWithSites(t, admittedBy(test.held))
		s = mustApply(t, s, inWaves(admittedBy(test.stored)))
		held := clientVersion{mustApply(t, s, transaction(admittedBy(test.remaining))).BeforeRollouts(), admittedBy("").Path}
		got, want := held.object().ClientSpec().AdmittedBy, admittedBy(test.want).Object.ClientSpec().AdmittedBy
		if held.allowsNothing() != (test.want == "none") || (test.want != "none" && !intent.IsSameEncoded(got, want)) {
			t.Errorf("%+v: the held client is admitted by %+v, and allows %v", test, got, held.rules(v1.Allow))
		}
	}
}
