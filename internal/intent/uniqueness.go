package intent

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// validateChanges checks the rules that concern several objects, such as
// references and unique names, and allocates virtual addresses. It runs once
// for all operations of a transaction, so one transaction may swap the names of
// two intents.
func (tx *txn) validateChanges(ops []Op) error {
	inbounds, resources := affectedObjects{}, affectedObjects{}
	for _, c := range tx.changes() {
		tx.keepPlacements(c)
		if err := tx.validateChange(c, inbounds, resources); err != nil {
			return withOp(err, lastOpOn(ops, c.Path), c.Path)
		}
	}
	for _, p := range sortedKeys(inbounds) {
		if err := tx.checkInbound(tx.next.Get(Path(p))); err != nil {
			return inbounds.attribute(err, ops, Path(p))
		}
	}
	for _, p := range sortedKeys(resources) {
		if err := tx.checkOutboundOrResource(tx.next.Get(Path(p))); err != nil {
			return resources.attribute(err, ops, Path(p))
		}
	}
	if host, err := tx.allocateVIPs(inbounds); err != nil {
		return inbounds.attribute(err, ops, host)
	}
	return nil
}

// affectedObjects maps the objects that have to be validated again to the
// change that is the reason: a change of the object itself, of its group, or of
// a cluster.
type affectedObjects map[Path]Path

// add marks p as affected by a change of cause. A change of p itself takes
// precedence, because then the error can point at the fields of the request.
func (a affectedObjects) add(p, cause Path) {
	if _, ok := a[p]; !ok || p == cause {
		a[p] = cause
	}
}

// attribute assigns an error about p to the operation that caused it. If that
// operation is about another object, its body does not contain the fields in
// question, so they become part of the error's detail.
func (a affectedObjects) attribute(err error, ops []Op, p Path) error {
	cause := a[p]
	if e, ok := err.(*Error); ok && cause != p {
		e.Path = p
		err = Errorf(e.Kind, "with this change, %s", e.Error())
	}
	return withOp(err, lastOpOn(ops, cause), cause)
}

// lastOpOn returns the index of the last operation that changed or deleted the
// object at a path.
func lastOpOn(ops []Op, p Path) int {
	for i, op := range slices.Backward(ops) {
		if op.Path == p || op.Cascade && strings.HasPrefix(string(p), string(op.Path)+"/") {
			return i
		}
	}
	return 0
}

// validateChange checks the references from and to one changed object. It also
// collects the objects whose names or routes the change may affect.
func (tx *txn) validateChange(c Change, inbounds, resources affectedObjects) error {
	if c.New == nil {
		return tx.checkUnreferenced(c)
	}
	switch spec := c.New.Spec.(type) {
	case *ClusterSpec:
		if err := tx.checkAuthorities(c.New, spec); err != nil {
			return err
		}
		tx.addAffectedByIngress(c, inbounds, resources)
		if c.Old == nil || !maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels) {
			for o := range tx.next.SelectingByLabel(c.New.Metadata.Labels) {
				tx.addAffected(o, c.Path, inbounds, resources)
			}
		}
	case *GroupSpec:
		if c.Old == nil || !samePlacement(c.Old.Spec.(*GroupSpec), spec) {
			tx.addAffected(c.New, c.Path, inbounds, resources)
		}
		return tx.checkGroup(c, spec)
	case *LogicalCloudSpec:
		return tx.checkGroupsOfCloud(c.New, spec)
	case *InboundSpec:
		inbounds.add(c.Path, c.Path)
		return tx.checkIssuers(c.New, spec)
	case *RoutingRuleSpec:
		inbounds.add(c.Path.Inbound(), c.Path)
		return tx.checkRule(c.New)
	case *AccessPointSpec:
		return tx.checkUsers(c.New, spec)
	case *ClientSpec:
		if spec.Group != nil && tx.next.Get(spec.Group.Path()) == nil {
			var v field.Violations
			v.In("spec").In("group").Add("%s does not exist", spec.Group.Path())
			return conflictError(&v, "the client's group does not exist: create it first")
		}
		inbounds.add(c.Path.Inbound(), c.Path)
	case *IstioResourceSpec:
		var v field.Violations
		tx.checkClusters(v.In("spec").In("clusters").In("clusters"), spec.Clusters.Clusters)
		if err := conflictError(&v, "it names a cluster that does not exist: register it first"); err != nil {
			return err
		}
		resources.add(c.Path, c.Path)
		for _, in := range tx.routedInbounds(c.New) {
			inbounds.add(in, c.Path)
		}
	case *OutboundSpec:
		resources.add(c.Path, c.Path)
	case *GeneratorResultSpec:
		if cluster := c.Path.ResultCluster(); tx.next.Get(cluster) == nil {
			return Errorf(Conflict, "the cluster %s does not exist", cluster)
		}
	}
	return nil
}

// checkGroup requires that a group's clusters exist, and that it keeps the
// service accounts of clients.
func (tx *txn) checkGroup(c Change, spec *GroupSpec) error {
	var v field.Violations
	for i, p := range spec.Placements {
		tx.checkClusters(v.In("spec").In("placements").At(i).In("clusters"), p.Clusters)
	}
	if err := conflictError(&v, "a placement names a cluster that does not exist: register it first"); err != nil {
		return err
	}
	tx.checkLogicalCloud(c.New, &v)
	if err := conflictError(&v, "it contradicts the logical cloud"); err != nil {
		return err
	}
	return tx.checkLostAccounts(c)
}

// samePlacement reports whether two versions of a group have the same
// namespace, placements and sidecar scope.
func samePlacement(a, b *GroupSpec) bool {
	return a.Namespace == b.Namespace && a.SidecarScope == b.SidecarScope && reflect.DeepEqual(a.Placements, b.Placements)
}

// addAffected marks o, or everything below it, as affected by a change of
// cause.
func (tx *txn) addAffected(o *Object, cause Path, inbounds, resources affectedObjects) {
	if o.Kind() == KindIstioResource {
		resources.add(o.Path, cause)
		for _, in := range tx.routedInbounds(o) {
			inbounds.add(in, cause)
		}
		return
	}
	tx.addAffectedCallees(o.Path, cause, inbounds)
	for in := range tx.next.List(KindInbound, o.Path) {
		inbounds.add(in.Path, cause)
	}
	for out := range tx.next.List(KindOutbound, o.Path) {
		resources.add(out.Path, cause)
	}
	for r := range tx.next.List(KindIstioResource, o.Path) {
		resources.add(r.Path, cause)
		for _, in := range tx.routedInbounds(r) {
			inbounds.add(in, cause)
		}
	}
	for r := range tx.competingSidecars(o) {
		resources.add(r.Path, cause)
	}
}

// checkClusters requires that the referenced clusters exist.
func (tx *txn) checkClusters(v *field.Violations, refs []ClusterRef) {
	for i, r := range refs {
		if r.ClusterLabel == "" && tx.next.Get(r.Path()) == nil {
			v.At(i).Add("cluster %s/%s does not exist", r.ClusterProvider, r.Cluster)
		}
	}
}

// checkUnreferenced refuses to delete an object that others refer to.
func (tx *txn) checkUnreferenced(c Change) error {
	if err := tx.checkRouteReferences(c.Path); err != nil {
		return err
	}
	class, what := byCluster, "names this cluster: take it out there first"
	switch c.Path.Kind() {
	case KindCluster:
	case KindGroup:
		class, what = byClientGroup, "has an app of this group as its client: delete that first"
	case KindLogicalCloud:
		class, what = byLogicalCloud, "names this logical cloud: delete it first, or give it another one"
	default:
		return nil
	}
	for p := range tx.next.lookup(class, string(c.Path)) {
		return Errorf(Conflict, "the %s %s %s", p.Kind().Noun(), p, what)
	}
	return nil
}

// checkInbound requires that the inbound's global host belongs to its service alone, that
// no other inbound contradicts what it says about the service, and that no other group or
// app has a Kubernetes service of that name on any of its clusters.
func (tx *txn) checkInbound(in *Object) error {
	spec := in.Spec.(*InboundSpec)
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
	for other := range tx.next.lookup(byHost, host) {
		if !tx.next.IsSameService(in, tx.next.Get(other)) {
			at.Add("host %q is claimed by %s: choose another globalName, or add the port to that intent's ports", host, other)
		}
	}
	for other := range tx.next.lookup(byEntryHost, host) {
		at.Add("host %q is claimed by the ServiceEntry in %s", host, other)
	}
	for other := range tx.next.lookup(byOutboundHost, host) {
		at.Add("host %q is declared as an external service by %s", host, other)
	}
	service := tx.next.Namespace(in.Path) + "/" + spec.ServiceName
	for other := range tx.next.lookup(byOutboundService, service) {
		v.In("spec").In("serviceName").Add("service %s is declared as an external service by %s", service, other)
	}
	for other := range tx.next.InboundsWithSameService(in) {
		if tx.next.IsSameService(in, other) {
			continue
		}
		if shared := firstCommon(tx.next.ServerClusters(in), tx.next.ServerClusters(other)); shared != "" {
			v.In("spec").In("serviceName").Add("service %s on cluster %s is claimed by %s: intents that describe one service are in one group and have the same app", service, shared.ClusterName(), other.Path)
		}
	}
	tx.checkService(in, v.In("spec"))
	tx.checkKubernetesName(in, v.In("spec"))
	tx.checkIssuerKeys(in, v.In("spec"))
	tx.checkExternal(in, v.In("spec"))
	if err := conflictError(&v, "it conflicts with another intent"); err != nil {
		return err
	}
	return tx.checkRoutingRules(in)
}

// checkKubernetesName refuses a global name that is the Kubernetes name of
// another service. The clients' namespaces get a ServiceEntry for the global
// name, which takes precedence over the Kubernetes service, so calls to that
// service would arrive here.
func (tx *txn) checkKubernetesName(in *Object, v *field.Violations) {
	spec, namespace := in.Spec.(*InboundSpec), tx.next.Namespace(in.Path)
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
		if !tx.next.IsSameService(in, tx.next.Get(other)) {
			v.In("serviceName").Add("%s.%s, a Kubernetes name of the service, is the global name of %s", spec.ServiceName, namespace, other)
		}
	}
}

// checkIssuerKeys requires that inbounds with the same pods on a cluster agree
// on the keys and audiences of an issuer. Istio accepts the tokens that any of
// them accepts, so one inbound could add keys of its own for an issuer that
// another one trusts.
func (tx *txn) checkIssuerKeys(in *Object, v *field.Violations) {
	spec := in.Spec.(*InboundSpec)
	if len(spec.JWT) == 0 {
		return
	}
	clusters := tx.next.ServerClusters(in)
	for other := range tx.next.InboundsWithSamePods(in) {
		shared := firstCommon(clusters, tx.next.ServerClusters(other))
		for i, j := range spec.JWT {
			differs := func(t JWTRule) bool { return t.Issuer == j.Issuer && !t.acceptsSameTokens(&j) }
			if shared != "" && slices.ContainsFunc(other.Spec.(*InboundSpec).JWT, differs) {
				v.In("jwt").At(i).Add("%s has the same pods on cluster %s and takes other tokens of issuer %q: give the same keys and audiences", other.Path, shared.ClusterName(), field.Clip(j.Issuer))
			}
		}
	}
}

// acceptsSameTokens reports whether two rules for the same issuer accept the
// same tokens.
func (j *JWTRule) acceptsSameTokens(other *JWTRule) bool {
	sorted := func(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
	return j.JWKSURI == other.JWKSURI && j.JWKS == other.JWKS && slices.Equal(sorted(j.Audiences), sorted(other.Audiences))
}

// checkAuthorities requires that no other cluster has one of the cluster's
// authorities.
func (tx *txn) checkAuthorities(o *Object, spec *ClusterSpec) error {
	var v field.Violations
	for i, a := range spec.Authorities {
		for other := range tx.next.lookup(byAuthority, a) {
			if other != o.Path {
				v.In("spec").In("authorities").At(i).Add("%q is an authority of cluster %s already", a, other.ClusterName())
			}
		}
	}
	return conflictError(&v, "another cluster's istiod connects to the same name, so connections of the two could not be distinguished")
}

// firstCommon returns the first path that two sorted lists have in common, or
// "".
func firstCommon(a, b []Path) Path {
	for _, p := range a {
		if _, ok := slices.BinarySearch(b, p); ok {
			return p
		}
	}
	return ""
}

// checkRouteReferences refuses to delete an object that a routing rule refers
// to.
func (tx *txn) checkRouteReferences(gone Path) error {
	switch gone.Kind() {
	case KindCluster:
		for rule := range tx.next.lookup(byRoutedCluster, string(gone)) {
			return Errorf(Conflict, "the routing rule %s names this cluster: take it out there first", rule)
		}
	case KindInbound:
		for rule := range tx.next.MirroredBy(gone) {
			return Errorf(Conflict, "the routing rule %s mirrors calls to this inbound intent: take it out there first", rule)
		}
	case KindClient:
		for rule := range tx.next.RoutingRules(gone.Inbound()) {
			for _, m := range rule.Spec.(*RoutingRuleSpec).Match {
				if slices.Contains(m.Clients, gone.Name()) {
					return Errorf(Conflict, "the routing rule %s matches calls of this client: take it out there first", rule.Path)
				}
			}
		}
	}
	return nil
}

// addAffectedCallees marks the inbounds of other groups that a group's apps
// call as affected, because the routes of these calls may have changed.
func (tx *txn) addAffectedCallees(group, cause Path, inbounds affectedObjects) {
	for client := range tx.next.CrossGroupClients(group) {
		inbounds.add(client.Inbound(), cause)
	}
}
