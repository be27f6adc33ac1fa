package intent

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// ClientSpec is an app that calls an inbound service.
type ClientSpec struct {
	App            string    `json:"app"`
	AppLabel       string    `json:"appLabel"`
	ServiceName    string    `json:"serviceName,omitempty"`
	Namespaces     []string  `json:"namespaces" max:"64"` // required, but may be empty
	CIDRs          []string  `json:"cidrs"`               // required, but may be empty
	ServiceAccount string    `json:"serviceAccount,omitempty"`
	Group          *GroupRef `json:"group,omitempty"` // of the app, if it is another group than the inbound's
}

// GroupRef names a deployment intent group.
type GroupRef struct {
	Project      string `json:"project"`
	CompositeApp string `json:"compositeApp"`
	Version      string `json:"version"`
	Group        string `json:"group"`
}

// Path returns the path of the group.
func (r GroupRef) Path() Path {
	return Path("/v2/projects/" + r.Project + "/composite-apps/" + r.CompositeApp + "/" + r.Version +
		"/deployment-intent-groups/" + r.Group)
}

func (c *ClientSpec) normalize() {}

func (c *ClientSpec) validate(v *field.Violations) {
	v.In("app").Check(field.CheckName(c.App))
	v.In("appLabel").Check(field.CheckAppLabel(c.AppLabel))
	if c.ServiceName != "" {
		v.In("serviceName").Check(field.CheckDNSLabel(c.ServiceName))
	}
	v.In("namespaces").Check(field.CheckRequired(c.Namespaces, "[] for none"))
	for i, ns := range c.Namespaces {
		v.In("namespaces").At(i).Check(field.CheckDNSLabel(ns))
	}
	v.In("cidrs").Check(field.CheckRequired(c.CIDRs, "[] for none"))
	for i, s := range c.CIDRs {
		at := v.In("cidrs").At(i)
		prefix, err := netip.ParsePrefix(s)
		switch {
		case err != nil:
			at.Add("%q is not a CIDR such as 10.1.0.0/16", field.Clip(s))
		case prefix.Masked() != prefix:
			at.Add("%s has host bits set: write %s", s, prefix.Masked())
		}
	}
	if c.ServiceAccount != "" {
		v.In("serviceAccount").Check(field.CheckDNSName(c.ServiceAccount))
	}
	if g := c.Group; g != nil {
		at := v.In("group")
		at.In("project").Check(field.CheckName(g.Project))
		at.In("compositeApp").Check(field.CheckName(g.CompositeApp))
		at.In("version").Check(field.CheckName(g.Version))
		at.In("group").Check(field.CheckName(g.Group))
	}
}

// Action is what an access point does with the calls that match it.
type Action string

// The actions.
const (
	Allow Action = "ALLOW"
	Deny  Action = "DENY"
)

// AccessPointSpec describes what a client may call, or may not call.
type AccessPointSpec struct {
	Action Action      `json:"action"`
	URL    []string    `json:"url"`             // paths
	Access []string    `json:"access"`          // methods, or *
	Ports  []int       `json:"ports,omitempty"` // of the workload
	Users  []User      `json:"users,omitempty" max:"64"`
	When   []Condition `json:"when,omitempty"`
}

// User is an end user, identified by a token from Issuer. If there are
// Subjects, the token must be for one of them. For each of the Claims it must
// have one of the values. If an access point has several users, a call must
// match one of them.
type User struct {
	Issuer   string              `json:"issuer"`
	Subjects []string            `json:"subjects,omitempty"`
	Claims   map[string][]string `json:"claims,omitempty"` // by name, or by [name][name] for a claim within another
}

// Condition is one of Istio's authorization conditions:
// https://istio.io/latest/docs/reference/config/security/conditions/
type Condition struct {
	Key       string   `json:"key"`
	Values    []string `json:"values,omitempty"`
	NotValues []string `json:"notValues,omitempty"`
}

func (a *AccessPointSpec) normalize() {
	a.Action = Action(strings.ToUpper(string(a.Action)))
	field.UpperMethods(a.Access)
}

func (a *AccessPointSpec) validate(v *field.Violations) {
	v.In("action").OneOf(string(a.Action), string(Allow), string(Deny))
	v.In("url").Check(field.CheckRequired(a.URL, `["*"] for all`))
	for i, u := range a.URL {
		v.In("url").At(i).Check(field.CheckAuthorizationPath(u))
	}
	v.In("access").Check(field.CheckRequired(a.Access, `["*"] for all`))
	for i, m := range a.Access {
		v.In("access").At(i).Check(field.CheckAccess(m))
	}
	v.In("ports").Check(field.CheckNotEmptied(a.Ports))
	for i, p := range a.Ports {
		v.In("ports").At(i).Check(field.CheckPort(p))
	}
	v.In("users").Check(field.CheckNotEmptied(a.Users))
	for i, u := range a.Users {
		u.validate(v.In("users").At(i))
	}
	v.In("when").Check(field.CheckNotEmptied(a.When))
	for i, c := range a.When {
		c.validate(v.In("when").At(i))
	}
}

func (u *User) validate(v *field.Violations) {
	v.In("issuer").Check(field.CheckIdentity(u.Issuer))
	v.In("subjects").Check(field.CheckNotEmptied(u.Subjects))
	for i, s := range u.Subjects {
		v.In("subjects").At(i).Check(field.CheckIdentity(s))
	}
	if u.Claims != nil && len(u.Claims) == 0 {
		v.In("claims").Add(field.Emptied)
	}
	for _, name := range sortedKeys(u.Claims) {
		at := v.In("claims").In(name)
		at.Check(field.CheckClaimName(name))
		if len(u.Claims[name]) == 0 {
			at.Add("must hold at least one value")
		}
		at.EachNotEmpty(u.Claims[name])
	}
}

func (c *Condition) validate(v *field.Violations) {
	v.In("key").Check(field.CheckConditionKey(c.Key))
	if len(c.Values) == 0 && len(c.NotValues) == 0 {
		v.Add("give values, notValues or both")
	}
	v.In("values").EachNotEmpty(c.Values)
	v.In("notValues").EachNotEmpty(c.NotValues)
}

// NeedsHTTP reports whether the condition is about an HTTP request, so that a
// proxy can't evaluate it on a TCP port.
func (c *Condition) NeedsHTTP() bool { return strings.HasPrefix(c.Key, "request.") }

// NeedsHTTP reports whether the access point has end users or conditions that a
// proxy can't evaluate on a TCP port.
func (a *AccessPointSpec) NeedsHTTP() bool {
	return len(a.Users) > 0 || slices.ContainsFunc(a.When, func(c Condition) bool { return c.NeedsHTTP() })
}

// ClaimKey returns the condition key for a claim of a [User].
func ClaimKey(name string) string {
	if strings.HasPrefix(name, "[") {
		return "request.auth.claims" + name
	}
	return "request.auth.claims[" + name + "]"
}

// acceptsIssuer reports whether the service accepts tokens of an issuer.
func (s *InboundSpec) acceptsIssuer(issuer string) bool {
	return slices.ContainsFunc(s.JWT, func(j JWTRule) bool { return j.Issuer == issuer })
}

// checkUsers requires that the service accepts the tokens of an access point's
// users. Otherwise nobody could be identified as one of them: ALLOW would admit
// nobody and DENY would exclude nobody.
func (tx *txn) checkUsers(o *Object, spec *AccessPointSpec) error {
	inbound := tx.next.Get(o.Path.Inbound())
	var v field.Violations
	for i, u := range spec.Users {
		if !inbound.Spec.(*InboundSpec).acceptsIssuer(u.Issuer) {
			v.In("spec").In("users").At(i).In("issuer").Add("%q is not an issuer in the jwt of %s: add it there first", field.Clip(u.Issuer), inbound.Path)
		}
	}
	return conflictError(&v, "the service does not accept these users' tokens")
}

// checkIssuers requires that an inbound keeps the issuers that its access
// points use.
func (tx *txn) checkIssuers(o *Object, spec *InboundSpec) error {
	var v field.Violations
	for ap := range tx.next.List(KindAccessPoint, o.Path) {
		for _, u := range ap.Spec.(*AccessPointSpec).Users {
			if !spec.acceptsIssuer(u.Issuer) {
				v.In("spec").In("jwt").Add("access point %s names users of issuer %q: keep the issuer, or take them out there first", ap.Path, field.Clip(u.Issuer))
			}
		}
	}
	return conflictError(&v, "an access point needs an issuer's tokens")
}

// ClientClusters returns the clusters on which a client's app runs, in path
// order.
func (s *Set) ClientClusters(client *Object) []Path {
	return s.ClustersOfApp(ClientGroup(client), client.Spec.(*ClientSpec).App)
}

// ClientGroup returns the group to which a client's app belongs.
func ClientGroup(client *Object) Path {
	if g := client.Spec.(*ClientSpec).Group; g != nil {
		return g.Path()
	}
	return client.Path.Group()
}

// ClientNamespaces returns the namespaces from which a client calls, in order:
// those of its spec, or else the one of its app's group.
func (s *Set) ClientNamespaces(client *Object) []string {
	if named := client.Spec.(*ClientSpec).Namespaces; len(named) > 0 {
		return slices.Compact(slices.Sorted(slices.Values(named)))
	}
	if ns := s.Namespace(ClientGroup(client)); ns != "" {
		return []string{ns}
	}
	return nil
}

// ClientsInNamespace returns the clients, of any group, that call from a
// namespace on a cluster, in path order.
func (s *Set) ClientsInNamespace(namespace string, cluster Path) []*Object {
	found := map[Path]bool{}
	add := func(client *Object) {
		if slices.Contains(s.ClientNamespaces(client), namespace) && slices.Contains(s.ClientClusters(client), cluster) {
			found[client.Path] = true
		}
	}
	for _, group := range s.GroupsInNamespace(namespace, cluster) {
		for client := range s.List(KindClient, group.Path) {
			add(client)
		}
		for p := range s.CrossGroupClients(group.Path) {
			add(s.Get(p))
		}
	}
	for group := range s.SelectingCluster(cluster) {
		for p := range s.lookup(byClientNamespace, namespace+string(group.Path)) {
			add(s.Get(p))
		}
	}
	var out []*Object
	for _, p := range sortedKeys(found) {
		out = append(out, s.Get(Path(p)))
	}
	return out
}
