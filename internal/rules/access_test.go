package rules

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// TestListedAccess removes a client's last ALLOW rule in each kind of transaction. The client's access
// field must be set to "listed", unless the transaction also contains the client's document.
func TestListedAccess(t *testing.T) {
	const service = "G/web/S/cart"
	client := putOp(lengthen(service+"/K/front"), &intent.ClientSpec{App: "front", Labels: map[string]string{"app": "front"}}, nil)
	allow := func(name string) intent.Op {
		return putOp(lengthen(service+"/K/front/A/"+name), &v1.ClientRuleSpec{Action: v1.Allow, Methods: []string{}, Paths: []string{"/" + name}}, nil)
	}
	unlimited := mustApply(t, state.New(), transaction(
		putOp(lengthen("G/web"), &intent.GroupSpec{Namespace: "shop"}, nil),
		putOp(lengthen(service), &v1.ServiceSpec{App: "cart", Labels: map[string]string{"app": "cart"}, ServiceName: "cart", Ports: []v1.ServicePort{{Port: 80, Protocol: "HTTP"}}}, nil),
		client,
	))
	limited := mustApply(t, unlimited, transaction(allow("read")))
	remove := intent.Op{Method: intent.Delete, Path: allow("read").Path}
	for name, c := range map[string]struct {
		ops  []intent.Op
		want string
	}{
		"deletion":    {[]intent.Op{remove}, v1.AccessListed},
		"replacement": {[]intent.Op{remove, allow("list")}, ""},
		"prune":       {[]intent.Op{client, remove}, ""},
		"restore":     {OpsToRestore(limited, unlimited, lengthen("G/web")), ""},
	} {
		t.Run(name, func(t *testing.T) {
			rollout := transaction(c.ops...)
			rollout.Rollout = &RolloutPlan{Steps: []waves.Step{{Clusters: []string{"acme/a"}}}}
			for how, st := range map[string]*state.State{"at once": mustApply(t, limited, transaction(c.ops...)), "in a rollout": mustApply(t, limited, rollout).ForCluster(lengthen("C/acme/a"))} {
				if got := st.Get(client.Path).ClientSpec().Access; got != c.want || st.Get(remove.Path) != nil {
					t.Errorf("%s, the client has the access %q, want %q; the client rule is %v", how, got, c.want, st.Get(remove.Path))
				}
			}
		})
	}
}
