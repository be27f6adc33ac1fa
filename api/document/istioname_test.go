package document_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/document"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

// istioPlaces says where in a document a user would write the fields of an Istio message. The fields of any other message go where
// those of its parent go.
var istioPlaces = map[protoreflect.Name]string{
	"HTTPRoute":                   "Service.routes[]",
	"TCPRoute":                    "Service.routes[]",
	"TLSRoute":                    "Service.routes[]",
	"HTTPMatchRequest":            "Service.routes[].match[]",
	"L4MatchAttributes":           "Service.routes[].match[]",
	"TLSMatchAttributes":          "Service.routes[].match[]",
	"StringMatch":                 "Service.routes[].match[].path",
	"HTTPRouteDestination":        "Service.routes[].split[]",
	"RouteDestination":            "Service.routes[].split[]",
	"HTTPMirrorPolicy":            "Service.routes[].mirror",
	"HTTPRedirect":                "Service.routes[].redirect",
	"HTTPRewrite":                 "Service.routes[].rewrite",
	"HTTPRetry":                   "Service.routes[].retries",
	"HTTPFaultInjection":          "Service.routes[].fault",
	"Abort":                       "Service.routes[].fault.abort",
	"Delay":                       "Service.routes[].fault.delay",
	"CorsPolicy":                  "Service.routes[].cors",
	"Headers":                     "Service.routes[].headers",
	"HeaderOperations":            "Service.routes[].headers.request",
	"TrafficPolicy":               "Service.trafficPolicy",
	"LoadBalancerSettings":        "Service.trafficPolicy.loadBalancing",
	"ConsistentHashLB":            "Service.trafficPolicy.loadBalancing.consistentHash",
	"HTTPCookie":                  "Service.trafficPolicy.loadBalancing.consistentHash.httpCookie",
	"LocalityLoadBalancerSetting": "Service.trafficPolicy.locality",
	"Failover":                    "Service.trafficPolicy.locality.failover[]",
	"ConnectionPoolSettings":      "Service.trafficPolicy.circuitBreaking",
	"OutlierDetection":            "Service.trafficPolicy.circuitBreaking",
	"TcpKeepalive":                "Service.trafficPolicy.tcpKeepalive",
	"ClientTLSSettings":           "ExternalService.tls",
	"Rule":                        "Service.clients[]",
	"Operation":                   "Service.clients[].allow[]",
	"Condition":                   "Service.clients[].allow[].when[]",
}

// istioOnly lists Istio's fields for features that no document has. They need no hint, and neither do the fields below them.
var istioOnly = strings.Fields(`
	delegate exportTo ignoreUriCase statPrefix withoutHeaders sniHosts sourceSubnet destinationSubnets
	derivePort prefixRewrite backoff retryIgnorePreviousHosts retryRemoteLocalities exponentialDelay grpcStatus http2Error unmatchedPreflights
	portLevelSettings proxyProtocol retryBudget tunnel backendUtilization zoneAwareLbSetting maglev attributes failoverPriority
	h2UpgradePolicy http2KeepAlive maxConcurrentStreams maxRetries useClientProtocol
	consecutiveLocalOriginFailures failurePercentageThreshold minHealthPercent outlierDetectionHttpErrorCodes
	splitExternalLocalOriginErrors caCrl insecureSkipVerify subjectAltNames provider
`)

// istioWholes lists the messages that a document replaces as a whole. The hint or the type of the field that holds one says how.
var istioWholes = []protoreflect.Name{
	"Distribute", "HTTPDirectResponse", "Percent", "PolicyTargetReference", "PortSelector", "RegexRewrite", "Subset", "WarmupConfiguration",
}

// hintFor writes a field at a place of [istioPlaces], and returns the hint for the name, or "" if the field exists.
func hintFor(place, name string) string {
	steps := strings.Split(place, ".")
	var spec any = map[string]any{name: "x"}
	for _, step := range slices.Backward(steps[1:]) {
		key, isList := strings.CutSuffix(step, "[]")
		if isList {
			spec = []any{spec}
		}
		spec = map[string]any{key: spec}
	}

	_, violations := document.DecodeAsWritten[v1.Service](map[string]any{"spec": spec})
	if steps[0] == "ExternalService" {
		_, violations = document.DecodeAsWritten[v1.ExternalService](map[string]any{"spec": spec})
	}
	for _, v := range violations {
		if hint, isUnknown := strings.CutPrefix(v.Message, "is not a known field: "); isUnknown {
			hint, _, _ = strings.Cut(hint, " It must") // the rest is about the value x
			return hint
		}
	}
	return ""
}

// TestIstioNames writes each field of Istio's four main kinds into a document. The field must exist, have a hint, or be in [istioOnly].
func TestIstioNames(t *testing.T) {
	var answers strings.Builder
	isVisited := map[protoreflect.FullName]bool{}
	var visit func(message protoreflect.MessageDescriptor, place string)
	visit = func(message protoreflect.MessageDescriptor, place string) {
		if message == nil || isVisited[message.FullName()] || !strings.HasPrefix(string(message.FullName()), "istio.") {
			return
		}
		if slices.Contains(istioWholes, message.Name()) {
			return
		}
		isVisited[message.FullName()] = true
		if own, hasPlace := istioPlaces[message.Name()]; hasPlace {
			place = own
		}

		for i := range message.Fields().Len() {
			f := message.Fields().Get(i)
			hint := hintFor(place, f.JSONName())
			isException := slices.Contains(istioOnly, f.JSONName())
			if hasNoHint := strings.HasPrefix(hint, "valid fields are"); hasNoHint != isException {
				t.Errorf("%s in %s is in istioOnly: %t, but its hint is %q", f.JSONName(), place, isException, hint)
			}
			if isException {
				continue
			}
			if hint != "" {
				fmt.Fprintf(&answers, "%s.%s in %s\n\t%s\n", message.Name(), f.JSONName(), place, hint)
			}
			if f.IsMap() {
				f = f.MapValue()
			}
			visit(f.Message(), place)
		}
	}
	for _, kind := range []proto.Message{
		&networking.VirtualService{}, &networking.DestinationRule{}, &security.AuthorizationPolicy{}, &security.PeerAuthentication{},
	} {
		visit(kind.ProtoReflect().Descriptor(), "Service")
	}
	golden.Check(t, "testdata/istio-names.txt", answers.String())
}
