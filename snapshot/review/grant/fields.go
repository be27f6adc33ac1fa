package grant

import (
	"maps"
	"strings"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// A kind holds the rules for objects of one type. A type without rules is rejected.
type kind struct {
	fields     fields
	checkWhole func(*object)
	// isScoped reports whether a generated object affects only the hosts and ports that it names, in which case
	// it may be placed in a shared namespace. If isScoped is nil, the object must be in a granted namespace.
	isScoped func(*object) bool
	// isGeneratedOnly rejects IstioResources of this kind, because the kind can configure pods in any
	// namespace.
	isGeneratedOnly bool
}

// fields maps field paths to rules; see [object.walk].
type fields map[string]rule

// free returns rules that allow any value in the fields at the space-separated paths.
func free(paths string) fields { return with(nil, paths) }

func with(r rule, paths string) fields {
	out := fields{}
	for path := range strings.FieldsSeq(paths) {
		out[path] = r
	}
	return out
}

func join(parts ...fields) fields {
	out := fields{}
	for _, part := range parts {
		maps.Copy(out, part)
	}
	return out
}

// below returns the rules in parts, nested under each of the space-separated paths.
func below(paths string, parts ...fields) fields {
	out := fields{}
	for prefix := range strings.FieldsSeq(paths) {
		for path, r := range join(parts...) {
			out[prefix+"."+path] = r
		}
	}
	return out
}

// Rules for fields that are common to several kinds.
var (
	targets  = below("targetRef targetRefs", with(local, "group kind name"))
	policy   = join(targets, with(local, "selector"))
	endpoint = join(with(address, "address"), with(generated, "network"), free("ports labels locality weight serviceAccount"))

	clusterPolicy = join(
		free("loadBalancer connectionPool outlierDetection"),
		below("tls", with(credential, "credentialName"), with(caFile, "caCertificates"), with(local, "clientCertificate privateKey caCrl"),
			free("mode sni subjectAltNames insecureSkipVerify")))

	backend = join(with(namespace, "namespace"), free("name port weight"))
	route   = join(free("apiVersion"), below("spec",
		with(host, "hostnames"),
		below("parentRefs", with(namespace, "namespace"), free("group kind name sectionName port")),
		below("rules", free("name matches timeouts retry sessionPersistence"),
			below("backendRefs filters.requestMirror.backendRef", backend),
			below("filters", free("type requestHeaderModifier responseHeaderModifier requestRedirect urlRewrite cors requestMirror.percent requestMirror.fraction")))))
)

var kinds = map[resource.TypeID]kind{
	resource.Namespace: {fields: fields{}},
	resource.Secret:    {fields: free("type data"), isScoped: isAlwaysScoped},
	resource.Service: {
		fields: below("spec", with(address, "externalName"), free("selector ports type clusterIP ipFamilies ipFamilyPolicy")),
	},
	resource.EndpointSlice: {fields: join(with(address, "endpoints.addresses"), free("addressType ports endpoints.conditions"))},
	resource.NetworkPolicy: {fields: below("spec", free("podSelector policyTypes ingress egress"))},

	resource.ServiceEntry: {
		fields: join(with(host, "hosts"), with(address, "addresses"), with(export, "exportTo"), with(local, "workloadSelector"),
			below("endpoints", endpoint), free("ports location resolution subjectAltNames")),
		checkWhole: requireExport, isScoped: isAlwaysScoped,
	},
	resource.WorkloadEntry: {fields: endpoint},
	resource.WorkloadGroup: {fields: join(below("template", endpoint), free("metadata probe"))},
	resource.DestinationRule: {
		fields: join(with(host, "host"), with(export, "exportTo"), with(local, "workloadSelector"), free("subsets.name subsets.labels"),
			below("trafficPolicy subsets.trafficPolicy", clusterPolicy, free("proxyProtocol retryBudget"),
				below("portLevelSettings", clusterPolicy, free("port")))),
		checkWhole: requireExport, isScoped: isAlwaysScoped,
	},
	resource.Gateway: {
		fields: join(free("selector"), below("servers", with(serverHost, "hosts"), with(credential, "tls.credentialName"),
			with(generated, "tls.caCertCredentialName"), free("port tls.mode"))),
		checkWhole: checkServerPorts, isScoped: selectsGateway, isGeneratedOnly: true,
	},
	resource.VirtualService: {
		fields: join(with(host, "hosts tls.match.sniHosts"), with(export, "exportTo"), with(gatewayName, "gateways"),
			below("http.match tls.match tcp.match", with(gatewayName, "gateways"),
				free("port sourceLabels sourceNamespace destinationSubnets")),
			below("http.match", free("name uri scheme method authority headers withoutHeaders queryParams ignoreUriCase statPrefix")),
			below("http.route.destination tls.route.destination tcp.route.destination http.mirror http.mirrors.destination",
				with(host, "host"), free("subset port")),
			free("http.route.weight tls.route.weight tcp.route.weight"),
			below("http", free("name redirect directResponse rewrite timeout retries fault mirrorPercent mirrorPercentage mirrors.percentage corsPolicy headers route.headers"))),
		checkWhole: requireExport, isScoped: isAlwaysScoped,
	},
	resource.Sidecar: {
		fields: join(free("workloadSelector egress inboundConnectionPool outboundTrafficPolicy.mode"),
			below("ingress", free("port bind captureMode defaultEndpoint connectionPool"))),
	},
	resource.EnvoyFilter: {
		fields: join(targets, with(local, "workloadSelector"), free("priority"), below("configPatches", free("applyTo patch"),
			below("match", with(host, "cluster.service"), with(local, "proxy listener routeConfiguration waypoint"),
				free("context cluster.name cluster.portNumber cluster.subset")))),
		isScoped: patchesServices,
	},
	resource.ProxyConfig:        {fields: free("selector concurrency environmentVariables image")},
	resource.PeerAuthentication: {fields: free("selector mtls portLevelMtls")},
	resource.RequestAuthentication: {
		fields: join(policy, below("jwtRules", with(jwksURI, "jwksUri"),
			free("issuer audiences jwks fromHeaders fromParams fromCookies outputPayloadToHeader outputClaimToHeaders forwardOriginalToken timeout spaceDelimitedClaims presence"))),
		checkWhole: checkDiscovery,
	},
	resource.AuthorizationPolicy: {fields: join(targets, with(local, "provider"), free("selector action rules")), isScoped: deniesOwnCalls},
	resource.Telemetry:           {fields: join(policy, free("tracing metrics accessLogging"))},
	resource.WasmPlugin: {
		fields: join(policy, with(credential, "imagePullSecret"), free("url sha256 imagePullPolicy verificationKey pluginConfig pluginName phase priority failStrategy vmConfig match type")),
	},
	resource.TrafficExtension: {
		fields: join(policy, free("phase priority match lua"),
			below("wasm", with(credential, "imagePullSecret"), free("url sha256 imagePullPolicy verificationKey pluginConfig pluginName failStrategy vmConfig type"))),
	},

	resource.KubernetesGateway: {
		fields: below("spec", with(address, "addresses.value"), free("gatewayClassName addresses.type"),
			below("listeners", with(ownHost, "hostname"), with(credential, "tls.certificateRefs.name"),
				free("name port protocol allowedRoutes tls.mode"))),
		checkWhole: checkListenerPorts, isScoped: isAlwaysScoped, isGeneratedOnly: true,
	},
	resource.HTTPRoute: {fields: route, isScoped: hasHostnames},
	resource.GRPCRoute: {fields: route, isScoped: hasHostnames},
	resource.TLSRoute:  {fields: route, isScoped: hasHostnames},
	resource.TCPRoute:  {fields: route, isScoped: isAlwaysScoped}, // its listener has a granted port
	resource.ReferenceGrant: {
		fields: join(free("apiVersion"), below("spec", free("from to"))),
	},
	resource.DNSEndpoint: {
		fields: below("spec.endpoints", with(ownHost, "dnsName"), with(address, "targets"),
			with(generated, "setIdentifier providerSpecific"), free("recordType recordTTL")),
	},
}
