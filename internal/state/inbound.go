package state

import (
	"cmp"
	"encoding/json"
	"iter"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// Host returns the global name of an inbound: the one that its spec gives, or
// the default, which consists of its service, its group's namespace and the
// store's suffix.
func (s *Set) Host(inbound *intent.Object) string {
	spec := inbound.Spec.(*intent.InboundSpec)
	if spec.GlobalName != "" {
		return spec.GlobalName
	}
	return spec.ServiceName + "." + s.Namespace(inbound.Path) + "." + s.settings.HostSuffix
}

// ServerClusters returns the clusters that serve an inbound, in path order.
func (s *Set) ServerClusters(inbound *intent.Object) []intent.Path {
	return s.ClustersOfApp(inbound.Path.Group(), inbound.Spec.(*intent.InboundSpec).App)
}

// InboundsWithSameService yields the other inbounds with the same Kubernetes
// service name and namespace, in path order.
func (s *Set) InboundsWithSameService(inbound *intent.Object) iter.Seq[*intent.Object] {
	return s.otherInbounds(inbound, byService, inbound.Spec.(*intent.InboundSpec).ServiceName)
}

// InboundsSelecting yields the inbounds in a namespace that have an appLabel.
func (s *Set) InboundsSelecting(namespace, appLabel string) iter.Seq[*intent.Object] {
	return s.objectsAt(s.lookup(byPodLabel, namespace+"/"+appLabel))
}

// InboundsWithSamePods yields the other inbounds that select the same pods, by
// namespace and label, in path order.
func (s *Set) InboundsWithSamePods(inbound *intent.Object) iter.Seq[*intent.Object] {
	return s.otherInbounds(inbound, byPodLabel, inbound.Spec.(*intent.InboundSpec).AppLabel)
}

// otherInbounds yields the other inbounds that share an indexed value in an
// inbound's namespace.
func (s *Set) otherInbounds(inbound *intent.Object, class indexClass, value string) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for p := range s.lookup(class, s.Namespace(inbound.Path)+"/"+value) {
			if p != inbound.Path && !yield(s.Get(p)) {
				return
			}
		}
	}
}

// defaultAuthorization fills in the authorization of an inbound.
func defaultAuthorization(o *intent.Object) {
	in, ok := o.Spec.(*intent.InboundSpec)
	if !ok || in.Authorization != "" {
		return
	}
	filled := *in
	filled.Authorization = intent.AuthorizeClients
	o.Spec = &filled
}

// InboundsOfService returns the inbounds that describe the same service as the given
// one, and that one itself, in path order.
func (s *Set) InboundsOfService(inbound *intent.Object) []*intent.Object {
	out := []*intent.Object{inbound}
	for other := range s.InboundsWithSameService(inbound) {
		if intent.IsSameService(inbound, other) {
			out = append(out, other)
		}
	}
	slices.SortFunc(out, func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) })
	return out
}

// checkService refuses an inbound that contradicts another one of the same service.
func (tx *txn) checkService(in *intent.Object, v *field.Violations) {
	for _, other := range tx.next.InboundsOfService(in) {
		if other.Path != in.Path {
			intent.CheckAgreement(in, other, tx.next.Host, v)
		}
	}
}

// checkInbound requires that the inbound's global host belongs to its service alone, that
// no other inbound of the service contradicts it, and that it has no new [Conflict].
func (tx *txn) checkInbound(in *intent.Object) error {
	if err := tx.checkServiceSize(in); err != nil {
		return err
	}
	spec := in.Spec.(*intent.InboundSpec)
	host := tx.next.Host(in)
	var v field.Violations
	name := "globalName"
	if spec.GlobalName == "" {
		name = "serviceName"
	}
	at := v.In("spec").In(name)
	if msg := field.CheckHost(host); msg != "" {
		at.Add("the global name would be %s", msg)
	}
	for other := range tx.next.inboundsClaiming(host) {
		if !intent.IsSameService(in, tx.next.Get(other)) {
			at.Add("host %q is claimed by %s: choose another globalName, or add the port to that intent's ports", host, other)
		}
	}
	for other := range tx.next.lookup(byEntryHost, host) {
		at.Add("host %q is claimed by the ServiceEntry in %s", host, other)
	}
	for other := range tx.next.lookup(byRuleHost, host) {
		at.Add("host %q has the DestinationRule in %s, and istiod would follow the older of two: move its settings to trafficPolicy, and delete it", host, other)
	}
	for other := range tx.next.lookup(byOutboundHost, host) {
		at.Add("host %q is declared as an external service by %s", host, other)
	}
	if spec.PerClusterNames {
		for other := range tx.next.lookup(byInstanceHost, host) {
			v.In("spec").In("perClusterNames").Add("%s has a host of the form {cluster}.{provider}.%s: choose another globalName", other, host)
		}
	}
	service := tx.next.Namespace(in.Path) + "/" + spec.ServiceName
	for other := range tx.next.lookup(byOutboundService, service) {
		v.In("spec").In("serviceName").Add("service %s is declared as an external service by %s", service, other)
	}
	tx.checkService(in, v.In("spec"))
	tx.checkKubernetesName(in, v.In("spec"))
	if err := tx.checkConflicts(in, &v); err != nil {
		return err
	}
	if err := tx.checkScope(in); err != nil {
		return err
	}
	return tx.checkRoutingRules(in)
}

// findSameServiceName finds the Kubernetes services of other groups or apps with the same name.
func (f *conflictFinder) findSameServiceName() {
	for other := range f.set.InboundsWithSameService(f.own) {
		if intent.IsSameService(f.own, other) {
			continue
		}
		f.compare(ServicePart, other, func(v *field.Violations, cluster string) {
			v.In("serviceName").Add("service %s/%s on cluster %s is claimed by %s: intents that describe one service are in one group and have the same app",
				f.set.Namespace(other.Path), other.Spec.(*intent.InboundSpec).ServiceName, cluster, other.Path)
		})
	}
}

// maxServiceSize limits the product of a service's lists. Each client namespace receives a copy of
// each route for each port, so a small request could otherwise generate gigabytes.
const maxServiceSize = 50_000

// checkServiceSize rejects a service that exceeds [maxServiceSize]. The size does not depend on
// clusters, so a service that was accepted once stays valid as the fleet grows.
func (tx *txn) checkServiceSize(in *intent.Object) error {
	var clients, routes int
	ports := map[int]bool{}
	for _, inbound := range tx.next.InboundsOfService(in) {
		for _, port := range inbound.Spec.(*intent.InboundSpec).AllPorts() {
			ports[port.Port] = true
		}
		for client := range tx.next.List(intent.KindClient, inbound.Path) {
			clients += max(1, len(client.Spec.(*intent.ClientSpec).Namespaces))
		}
		for rule := range tx.next.RoutingRules(inbound.Path) {
			text, err := json.Marshal(rule.Spec)
			if err != nil {
				return err
			}
			routes += max(1, len(rule.Spec.(*intent.RoutingRuleSpec).Match), len(text)/1024)
		}
	}

	clients, routes = max(1, clients), max(1, routes)
	size := int64(clients) * int64(len(ports)) * int64(routes)
	if size <= maxServiceSize {
		return nil
	}
	return intent.Errorf(intent.Invalid, "the service exceeds the service size limit of %d: clients (%d, counted once per namespace) x ports (%d) x routes (%d, counted once per match or per KiB) = %d: shorten one of these lists, or split the service",
		maxServiceSize, clients, len(ports), routes, size)
}

// checkKubernetesName refuses a global name that is the Kubernetes name of
// another service. The clients' namespaces get a ServiceEntry for the global
// name, which takes precedence over the Kubernetes service, so calls to that
// service would arrive here.
func (tx *txn) checkKubernetesName(in *intent.Object, v *field.Violations) {
	spec, namespace := in.Spec.(*intent.InboundSpec), tx.next.Namespace(in.Path)
	words := strings.SplitN(tx.next.Host(in), ".", 4)
	full := len(words) > 2 && words[2] == "svc"
	if len(words) == 2 || full {
		named := words[1] + "/" + words[0]
		if own := named == namespace+"/"+spec.ServiceName; full && !own {
			v.In("globalName").Add("%q is the Kubernetes name of service %s: choose another globalName", spec.GlobalName, named)
		} else if !own {
			for other := range tx.next.lookup(byService, named) {
				v.In("globalName").Add("%q is a Kubernetes name of the service of %s: choose another globalName", spec.GlobalName, other)
			}
		}
	}
	for other := range tx.next.lookup(byHost, spec.ServiceName+"."+namespace) {
		if !intent.IsSameService(in, tx.next.Get(other)) {
			v.In("serviceName").Add("%s.%s, a Kubernetes name of the service, is the global name of %s", spec.ServiceName, namespace, other)
		}
	}
}
