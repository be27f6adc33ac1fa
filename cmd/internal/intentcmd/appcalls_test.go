package intentcmd

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

// TestWriteAppCalls checks that the calls that proxies have reported precede the calls that work.
func TestWriteAppCalls(t *testing.T) {
	const app, shop = "shop/prod/checkout", "edge/shop-117"
	at := time.Date(2026, 3, 1, 14, 0, 0, 0, time.UTC)
	calls := &response.AppCalls{
		App: app, Cluster: shop, Reporting: response.ReportingCurrent,
		Calls: []response.DeclaredCall{
			{Host: "stock.shop.mesh.internal", Port: 80, Outcome: response.Outcome{Verdict: response.VerdictRefused, Message: "no pod is ready", Fix: "Check the pods."}},
			{Host: "prices.shop.mesh.internal", Port: 80, Outcome: response.Outcome{Verdict: response.VerdictAllowed, Message: "the client allows the call"}},
		},
		FailedCalls: []response.FailedCall{
			{Cluster: shop, Reporter: app, Client: app, Host: "pay.example.com", Port: 443, Reason: intent.FailureTimeout, Message: "Calls time out.", Fix: "Check the load.", Count: 7, LastSeen: at},
			{
				Cluster: "edge/center", Reporter: "shop/prod/orders", IsIncoming: true, Client: app, Identity: "shop-117.example/ns/shop/sa/checkout", Port: 80,
				Reason: intent.FailureDenied, Message: "PUT /orders requests are denied.", Fix: "Allow them.", Count: 2, LastSeen: at,
			},
			{Cluster: shop, Reporter: app, IsIncoming: true, Source: "a node", Port: 80, Reason: intent.FailurePlaintext, Message: "Calls are refused.", Count: 1, LastSeen: at},
		},
	}
	var out strings.Builder
	if err := cli.PrintValue(&out, cli.FormatTable, calls, func(w io.Writer) { writeAppCalls(w, calls) }); err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "testdata/appcalls.txt", out.String())
}
