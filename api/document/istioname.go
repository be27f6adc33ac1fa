package document

import (
	"reflect"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// istioNames is like [otherNames], for the fields of VirtualService, DestinationRule, AuthorizationPolicy and PeerAuthentication.
// TestIstioNames finds the fields that lack a hint.
var istioNames = map[string][]string{
	// VirtualService
	"allowOrigin":      {"allowOrigins"},
	"corsPolicy":       {"cors"},
	"destination":      {"version", "cluster", "service"},
	"directResponse":   {"abort"},
	"fixedDelay":       {"duration"},
	"gateways":         {"expose"},
	"http":             {"routes"},
	"httpStatus":       {"status"},
	"method":           {"methods"},
	"mirrorPercent":    {"percent"},
	"mirrorPercentage": {"percent"},
	"mirrors":          {"mirror"},
	"percentage":       {"percent"},
	"redirectCode":     {"status"},
	"route":            {"split"},
	"sourceLabels":     {"clients"},
	"sourceNamespace":  {"clients"},
	"tcp":              {"routes"},
	"uri":              {"path"},

	// DestinationRule
	"caCertCredentialName":     {"credentialName"},
	"caCertificates":           {"caCertificate"},
	"connectionPool":           {"circuitBreaking"},
	"consecutiveErrors":        {"consecutive5xxErrors"},
	"consecutiveGatewayErrors": {"consecutive5xxErrors"},
	"distribute":               {"weights"},
	"httpHeaderName":           {"httpHeader"},
	"httpQueryParameterName":   {"httpQueryParameter"},
	"loadBalancer":             {"loadBalancing"},
	"localityLbSetting":        {"locality"},
	"maxConnectionDuration":    {"maxConnectionAge"},
	"outlierDetection":         {"circuitBreaking"},
	"privateKey":               {"clientPrivateKey", "serverPrivateKey"},
	"ringHash":                 {"minimumRingSize"},
	"simple":                   {"type"},
	"warmupDurationSecs":       {"warmup"},

	// AuthorizationPolicy
	"action":            {"allow", "deny"},
	"ipBlocks":          {"cidrs"},
	"principals":        {"serviceAccount"},
	"remoteIpBlocks":    {"cidrs"},
	"requestPrincipals": {"users"},
	"rules":             {"clients", "allow"},
	"serviceAccounts":   {"serviceAccount"},

	// PeerAuthentication
	"mtls": {"tlsMode"},
}

// istioFeatures holds the hints for Istio's fields that no single field replaces, or whose names mean something else in a document.
// The key is the type in which a user writes such a field.
var istioFeatures = map[reflect.Type]map[string]string{
	reflect.TypeFor[v1.ServiceDocumentSpec](): {
		"host":             "write the Kubernetes Service's name in serviceName, or a public host name in expose.hosts",
		"mode":             "set tlsMode for mutual TLS, or mesh for pods without a sidecar",
		"portLevelMtls":    "list the ports that anyone may call without mutual TLS in openPorts, or give a client cidrs and plaintext: true",
		"targetRef":        targetHint,
		"targetRefs":       targetHint,
		"workloadSelector": "a trafficPolicy applies to all callers; to select the service's own pods, set labels",
	},
	reflect.TypeFor[v1.Certificates](): {
		"mode": "for mutual TLS, set requireClientCertificate with credentialName, or caCertificate with inline certificates",
	},
	reflect.TypeFor[v1.Match](): {
		"authority": matchHint,
		"gateways":  "a route applies to the gateways too: publish the service in spec.expose",
		"name":      matchHint,
		"port":      matchHint,
		"scheme":    matchHint,
	},
	reflect.TypeFor[v1.Split](): {
		"host": destinationHint,
		"port": destinationHint,
	},
	reflect.TypeFor[v1.Mirror]():   {"host": "write the name of the service that receives the copies in service"},
	reflect.TypeFor[v1.Redirect](): {"port": "add the port to authority, as in shop.example:8443"},
	reflect.TypeFor[v1.Rewrite](): {
		"uriRegexRewrite": "a rewrite has no regular expressions: path replaces the prefix that the route matches",
	},
	reflect.TypeFor[v1.TrafficPolicy](): {
		"tls": "set spec.tlsMode, or spec.tls in an ExternalService",
	},
	reflect.TypeFor[v1.Locality](): {"enabled": "set mode to local-first, weighted or none"},
	reflect.TypeFor[v1.CircuitBreaking](): {
		"http": poolHint,
		"tcp":  poolHint,
	},
	reflect.TypeFor[v1.ClientEntry](): {
		"from":                 sourceHint,
		"source":               sourceHint,
		"to":                   operationHint,
		"operation":            operationHint,
		"notIpBlocks":          negationHint("source.ip"),
		"notNamespaces":        negationHint("source.namespace"),
		"notPrincipals":        negationHint("source.principal"),
		"notRemoteIpBlocks":    negationHint("remote.ip"),
		"notRequestPrincipals": negationHint("request.auth.principal"),
		"notServiceAccounts":   negationHint("source.principal"),
		"notTrustDomains":      trustDomainHint,
		"trustDomains":         trustDomainHint,
	},
	reflect.TypeFor[v1.Rule](): {
		"from":       sourceHint,
		"to":         operationHint,
		"operation":  operationHint,
		"hosts":      `add a condition to the rule, as in when: [{key: "request.headers[host]", values: [HOST]}]`,
		"notHosts":   negationHint(`"request.headers[host]"`),
		"notMethods": exclusionHint,
		"notPaths":   exclusionHint,
		"notPorts":   exclusionHint,
	},
}

// These hints serve several of the [istioFeatures].
const (
	targetHint      = "a Service document applies to the pods of its app, or to those with its labels"
	matchHint       = "a route can match only clients, headers, methods, path and queryParams"
	destinationHint = "a route sends calls only to its own service, at the port that was called: select pods with version or cluster"
	poolHint        = "write the limits directly in circuitBreaking, as in circuitBreaking: {maxConnections: 100}"
	sourceHint      = "each entry of clients is one caller: name its app, as in clients: [{name: frontend}], or list its cidrs"
	operationHint   = "list a client's calls in allow or deny, as in allow: [{methods: [GET], paths: [/items/*]}]"
	exclusionHint   = "list only the permitted calls in allow, or the others in deny"
	trustDomainHint = "a client is admitted from the clusters that run its app: change the app's placement, or the service's scope"
)

// negationHint returns the hint for a field that excludes values of the attribute with the given condition key.
func negationHint(key string) string {
	return "add a condition to a rule, as in when: [{key: " + key + ", notValues: [VALUE]}]"
}
