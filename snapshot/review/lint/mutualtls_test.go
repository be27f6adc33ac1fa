package lint

import (
	"slices"
	"testing"
)

func TestAutoMTLSWarning(t *testing.T) {
	const plain = "protocol: HTTP, clients: [till], "
	relaxed := []string{"service catalog on a, b: callers in the same cluster no longer insist on mutual TLS, " +
		"and would send plain text to an endpoint without a sidecar: to prevent that, set tlsMode to ISTIO_MUTUAL"}
	for before, want := range map[string][]string{
		plain + "tlsMode: ISTIO_MUTUAL":                                                                relaxed,
		plain + "headless: true":                                                                       relaxed,
		plain + "scope: fleet":                                                                         relaxed,
		plain + "trafficPolicy: {loadBalancing: {type: PASSTHROUGH}}":                                  relaxed,
		"protocol: HTTP, clients: [till, {name: scraper, cidrs: [10.0.0.0/8]}]":                        relaxed,
		plain + "trafficPolicy: {idleTimeout: 5m}":                                                     nil,
		plain + "trafficPolicy: {tcpKeepalive: {time: 30s}}":                                           nil,
		plain + "trafficPolicy: {loadBalancing: {type: RANDOM}, circuitBreaking: {maxConnections: 9}}": nil,
	} {
		if got := warningsOfEdit(t, shopDocuments("", before), shopDocuments("", plain)); !slices.Equal(got, want) {
			t.Errorf("after %s: got %q, want %q", before, got, want)
		}
		if got := warningsOfEdit(t, shopDocuments("", before), shopDocuments("", plain+"tlsMode: ISTIO_MUTUAL")); got != nil {
			t.Errorf("with the remedy, after %s: got %q", before, got)
		}
	}
}
