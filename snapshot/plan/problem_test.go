package plan

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	shopIntents = intent.Path("/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main")
	opsIntents  = intent.Path("/v2/projects/ops/composite-apps/watch/v1/deployment-intent-groups/prod/traffic-group-intents/main")
)

// TestShortNames checks the names of intents in messages about other intents.
func TestShortNames(t *testing.T) {
	client := shopIntents + "/inbound-intents/reviews/clients/web"
	for _, test := range []struct {
		path, about intent.Path
		want        string
	}{
		{client + "/access-points/read", client + "/access-points/write", "access point read"},
		{client + "/access-points/read", shopIntents + "/inbound-intents/reviews/clients/bot", "access point web/read"},
		{shopIntents + "/inbound-intents/ratings", client, "service ratings"},
		{opsIntents + "/inbound-intents/metrics", client, "service ops/watch/v1/prod/main/metrics"},
		{opsIntents.Group(), "", "group ops/watch/v1/prod"},
		{client + "/access-points/read", shopIntents.Group(), "accesspoint shop/store/v1/prod/main/reviews/web/read"},
		{client, client, "client web"},
		{"/v2/cluster-providers/edge/clusters/a", client, "cluster a"},
	} {
		if got := ShortName(test.path, test.about); got != test.want {
			t.Errorf("ShortName(%s, %s) = %q, want %q", test.path, test.about, got, test.want)
		}
	}
}
