// Package plan turns intents and one cluster into plain data: services, endpoints, routes and
// access rules. Package generate renders that data as Istio and Kubernetes objects.
//
// A unit is an intent for which objects are generated: a service intent with everything below it,
// an external service, an Istio resource, a group, the result of an external generator, or a draining route. [Build]
// returns the plan of one unit on one cluster. A plan has no Istio type and no reference to
// the store, and all decisions are made in it: it also lists the problems, which are the
// parts of the intents that the cluster can't get.
//
// The package is pure: the same intents and cluster give the same plan on every node.
//
// The files for a service intent follow the way of a call:
//
//	service.go     the service as the cluster sees it; client.go has its clients
//	visibility.go  the clusters that are in its scope
//	entry.go       the meaning of its global name in each namespace; instance.go has per-cluster names
//	route.go       routes; destination.go divides their calls, and subset.go selects versions
//	endpoint.go    this cluster's pods, and the gateways of other clusters
//	ingress.go     calls from outside the mesh; dns.go publishes their host name, virtualhost.go
//	               divides its requests, and outsidecaller.go says who may make them
//	waypoint.go    the policies and routes of a waypoint; ambient.go has the rest of ambient mode
//	access.go      who may call; scope.go says which calls, and pods.go at which ports
//	targetport.go  ports of the pods that are unknown; openport.go has those that stay open
//	drainingroute.go  routes that stay for clusters which lack a change; gatewayroutes.go lists a gateway's
//	jwt.go         the keys of end-user tokens
package plan
