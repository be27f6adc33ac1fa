package intentcmd

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/documents"
)

func TestStandInIsMentioned(t *testing.T) {
	a := assumptions{
		standIns: make([]documents.Document, 2),
		clusters: map[intent.Path]bool{intent.ClusterPath("edge", "gateway"): true, intent.ClusterPath("acme", "depot"): true},
	}
	for message, want := range map[string]bool{
		"the instances on cluster gateway are unreachable": true,
		"cluster gateway's addresses are IPv6":             true,
		"calls from shop-1, acme/depot may fail":           true,
		"on gateway, clients reach only their own cluster": true,
		"add an egress gateway to the cluster record":      false,
		"the instances on cluster shop-1 receive no calls": false,
	} {
		if got := a.isMentionedIn(message); got != want {
			t.Errorf("isMentionedIn(%q) = %t, want %t", message, got, want)
		}
	}
}
