package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// TestApplyRefusesMalformed applies malformed commands that no decoder would return, but that other code in the
// process could construct.
func TestApplyRefusesMalformed(t *testing.T) {
	p := intent.ClusterPath("acme", "a")
	o := &intent.Object{Path: p, Metadata: intent.Metadata{Name: "a"}, Spec: &v1.ClusterSpec{}}
	confirmation := func(c intent.ClusterStatus) Command {
		return Command{Kind: Acknowledge, Acknowledgments: []intent.ClusterStatus{c}}
	}
	for name, c := range map[string]Command{
		"no path":          {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Object: o}}},
		"not canonical":    {Kind: Transact, Ops: []intent.Op{{Method: intent.Delete, Path: testGroup + "web/"}}},
		"no method":        {Kind: Transact, Ops: []intent.Op{{Path: p, Object: o}}},
		"no object":        {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: p}}},
		"no spec":          {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: p, Object: &intent.Object{}}}},
		"nil spec":         {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: p, Object: &intent.Object{Spec: (*v1.ClusterSpec)(nil)}}}},
		"another's spec":   {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: p, Object: &intent.Object{Spec: &intent.GroupSpec{}}}}},
		"long ID":          {Kind: Transact, ID: strings.Repeat("x", MaxIdempotencyKeyBytes+1)},
		"unknown kind":     {Kind: "reboot"},
		"confirm nothing":  confirmation(intent.ClusterStatus{Cluster: p}),
		"confirm no type":  confirmation(intent.ClusterStatus{Cluster: p, Types: map[string]intent.Acknowledgment{"": {}}}),
		"confirm long":     confirmation(intent.ClusterStatus{Cluster: p, Types: map[string]intent.Acknowledgment{strings.Repeat("x", 201): {}}}),
		"confirm long ver": confirmation(intent.ClusterStatus{Cluster: p, Types: map[string]intent.Acknowledgment{"x": {Version: strings.Repeat("x", 201)}}}),
	} {
		s := state.New()
		next, r, err := Apply(s, c)
		e, ok := err.(*intent.Error)
		if next != s || !ok || e.Kind != intent.Malformed || e.Detail == "" {
			t.Errorf("%s: %+v, %v", name, r, err)
		}
	}
	large := Command{Kind: Transact, ID: strings.Repeat("x", MaxIdempotencyKeyBytes), Ops: slices.Repeat([]intent.Op{{Method: intent.Put, Path: p, Object: o}}, 3*intent.MaxOps)}
	if next, _, err := Apply(state.New(), large); err != nil || next.Len(intent.KindCluster) != 1 {
		t.Errorf("a large command with the longest ID: %v", err)
	}
}
