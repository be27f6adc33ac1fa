package intent

import (
	"fmt"
	"net/netip"

	"github.com/meshwright/meshwright/api/intent/field"
)

// ClientSpec is an app that calls an inbound service.
type ClientSpec struct {
	App            string    `json:"app"`
	AppLabel       string    `json:"appLabel,omitempty"` // key=value; overrides the labels of the app
	ServiceName    string    `json:"serviceName,omitempty"`
	Namespaces     []string  `json:"namespaces" max:"64"` // required, but may be empty
	CIDRs          []string  `json:"cidrs"`               // required, but may be empty
	Plaintext      bool      `json:"plaintext,omitempty"` // it calls the pods from its CIDRs, without a sidecar
	ServiceAccount string    `json:"serviceAccount,omitempty"`
	Access         string    `json:"access,omitempty"` // all or listed; the default depends on its access points
	Group          *GroupRef `json:"group,omitempty"`  // of the app, if it is another group than the service's
}

// The values of ClientSpec.Access. DENY access points apply with both.
const (
	AccessAll    = "all"    // the client may make every call
	AccessListed = "listed" // it may make only the calls of its ALLOW access points
)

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

func (c *ClientSpec) normalize() {
	// EMCO's clients expect lists in responses, and not null.
	if c.Namespaces == nil {
		c.Namespaces = []string{}
	}
	if c.CIDRs == nil {
		c.CIDRs = []string{}
	}
}

func (c *ClientSpec) validate(v *field.Violations) {
	v.In("app").Check(field.CheckName(c.App))
	if c.AppLabel != "" {
		v.In("appLabel").Check(field.CheckAppLabel(c.AppLabel))
	}
	if c.ServiceName != "" {
		v.In("serviceName").Check(field.CheckDNSLabel(c.ServiceName))
	}
	for i, ns := range c.Namespaces {
		v.In("namespaces").At(i).Check(field.CheckDNSLabel(ns))
	}
	for i, s := range c.CIDRs {
		v.In("cidrs").At(i).Check(checkCIDR(s))
	}
	if c.Plaintext && len(c.CIDRs) == 0 {
		v.In("plaintext").Add("requires cidrs: a caller without a sidecar is recognized only by its address")
	}
	if c.ServiceAccount != "" {
		v.In("serviceAccount").Check(field.CheckDNSName(c.ServiceAccount))
	}
	v.In("access").OneOf(c.Access, "", AccessAll, AccessListed)
	if g := c.Group; g != nil {
		at := v.In("group")
		at.In("project").Check(field.CheckName(g.Project))
		at.In("compositeApp").Check(field.CheckName(g.CompositeApp))
		at.In("version").Check(field.CheckName(g.Version))
		at.In("group").Check(field.CheckName(g.Group))
	}
}

func checkCIDR(s string) string {
	prefix, err := netip.ParsePrefix(s)
	switch {
	case err != nil:
		return fmt.Sprintf("%q is not a CIDR such as 10.1.0.0/16", field.Clip(s))
	case prefix.Masked() != prefix:
		return fmt.Sprintf("%s has host bits set: write %s", s, prefix.Masked())
	}
	return ""
}

// ClientGroup returns the group to which a client's app belongs.
func ClientGroup(client *Object) Path {
	if g := client.ClientSpec().Group; g != nil {
		return g.Path()
	}
	return client.Path.Group()
}
