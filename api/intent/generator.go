package intent

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// GeneratorSpec registers an external generator: a gRPC server that supplies additional objects for clusters.
// Package snapshot/plugin requests the objects from it.
type GeneratorSpec struct {
	Host string `json:"host"`
	Port int    `json:"port"`

	// Priority resolves conflicts when several generators supply the same object for a cluster. The generator
	// with the lowest number wins.
	Priority        int           `json:"priority,omitempty"` // default 1
	TLS             *GeneratorTLS `json:"tls,omitempty"`
	Timeout         string        `json:"timeout,omitempty"`         // how long to wait for a response; default 10s
	RefreshInterval string        `json:"refreshInterval,omitempty"` // how often the generator is called again when nothing has changed; default 10m
}

// GeneratorTLS configures the TLS connection to a generator.
type GeneratorTLS struct {
	ServerName        string `json:"serverName,omitempty"` // name expected in the generator's certificate; defaults to its host
	CACertificate     string `json:"caCertificate,omitempty" max:"262144"`
	ClientCertificate string `json:"clientCertificate,omitempty" max:"65536"`
	ClientPrivateKey  string `json:"clientPrivateKey,omitempty" max:"65536"`
}

// GeneratorResultSpec holds a generator's last successful response for one cluster. Only Meshwright writes this
// kind.
type GeneratorResultSpec struct {
	Objects []GeneratedObject `json:"objects" max:"1000"`
}

// GeneratedObject is an object that a generator supplies for a cluster.
type GeneratedObject struct {
	Resource KubernetesObject `json:"resource"`
	Intents  []Path           `json:"intents,omitempty"` // the intents that the object was generated for
}

func (g *GeneratorSpec) normalize() {
	g.Host = strings.ToLower(g.Host)
	g.Priority = cmp.Or(g.Priority, 1)
	g.Timeout = cmp.Or(g.Timeout, "10s")
	g.RefreshInterval = cmp.Or(g.RefreshInterval, "10m")
}

func (g *GeneratorSpec) validate(v *field.Violations) {
	v.In("host").Check(field.CheckHostOrIP(g.Host))
	v.In("port").Check(field.CheckRange(g.Port, 1, 65535))
	v.In("priority").Check(field.CheckRange(g.Priority, 1, 1_000_000))
	v.In("timeout").Check(checkDurationWithin(g.Timeout, time.Second, time.Minute))
	v.In("refreshInterval").Check(checkDurationWithin(g.RefreshInterval, 10*time.Second, 24*time.Hour))
	if t := g.TLS; t != nil {
		at := v.In("tls")
		if t.ServerName != "" {
			at.In("serverName").Check(field.CheckHostOrIP(t.ServerName))
		}
		certs := Certificates{ServiceCertificate: t.ClientCertificate, ServicePrivateKey: t.ClientPrivateKey, CACertificate: t.CACertificate}
		certs.validateAs(at, "clientCertificate", "clientPrivateKey")
	}
}

// checkDurationWithin checks that s is a duration from least to most, inclusive.
func checkDurationWithin(s string, least, most time.Duration) string {
	if d, err := time.ParseDuration(s); err != nil || d < least || d > most {
		return fmt.Sprintf("%q is not a duration from %s to %s", field.Clip(s), least, most)
	}
	return ""
}

func (r *GeneratorResultSpec) normalize() {
	for i := range r.Objects {
		r.Objects[i].Resource.normalize()
	}
}

func (r *GeneratorResultSpec) validate(v *field.Violations) {
	seen := map[string]int{}
	for i := range r.Objects {
		o, at := &r.Objects[i].Resource, v.In("objects").At(i).In("resource")
		o.validate(at)
		if o.Metadata.Namespace == "" {
			at.In("metadata").In("namespace").Add("must not be empty")
		}
		key := o.Key(o.Metadata.Namespace)
		if first, ok := seen[key]; ok {
			at.In("metadata").In("name").Add("%s %s/%s is already at index %d", o.Kind, o.Metadata.Namespace, o.Metadata.Name, first)
		} else {
			seen[key] = i
		}
	}
}

// GeneratorResultPath returns the path of a generator's result for a cluster.
func GeneratorResultPath(generator, cluster Path) Path {
	return generator + Path(strings.TrimPrefix(string(cluster), "/v2"))
}

// ResultCluster returns the path of the cluster that the generator result at p belongs to.
func (p Path) ResultCluster() Path {
	return "/v2" + p[len(p.Parent()):]
}
