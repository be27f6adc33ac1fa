// Package plan converts intents into plain data for one cluster: services, endpoints, routes and access rules.
// Package generate renders that data as Istio and Kubernetes objects.
//
// A unit is an intent for which objects are generated: a service with all its child intents, an external
// service, an IstioResource, a group, an external generator's result, or a draining route. [Build] returns the
// plan for one unit on one cluster. A plan contains no Istio types and no references to the store. All
// decisions are made during planning, so the plan also lists the problems, which are the parts of the intents
// that can't be applied on the cluster.
//
// The package is pure: the same intents and cluster produce the same plan on every node.
//
// The files that plan a service follow the path of a call:
//
//	service.go        the service as seen from the cluster; client.go covers its clients
//	visibility.go     the clusters in the service's scope
//	entry.go          what the global name resolves to in each namespace; instance.go covers per-cluster names
//	route.go          routes; destination.go splits their traffic, and subset.go selects versions
//	endpoint.go       this cluster's pods and other clusters' gateways
//	ingress.go        calls from outside the mesh; dns.go publishes the host name, virtualhost.go divides
//	                  a host's requests among services, and outsidecaller.go decides who may call;
//	                  gatewayclient.go admits the gateways for routes that Meshwright does not generate
//	waypoint.go       a waypoint's policies and routes; ambient.go covers the rest of ambient mode
//	access.go         who may call; scope.go decides which calls, and pods.go on which ports;
//	                  closednamespace.go decides where a namespace is closed
//	targetport.go     unknown pod ports; openport.go covers the ports that stay open
//	drainingroute.go  routes kept for clusters that are behind; gatewayroutes.go lists a gateway's routes
//	jwt.go            the keys that verify end-user tokens
package plan
