package intent

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// GeneratorSpec registers an external generator: a gRPC server that gives clusters
// objects of its own. Package snapshot/plugin asks it for them.
type GeneratorSpec struct {
	Host string `json:"host"`
	Port int    `json:"port"`

	// Priority decides which generator an object belongs to that several of them give a
	// cluster: the one with the lowest number.
	Priority        int           `json:"priority,omitempty"` // default 1
	TLS             *GeneratorTLS `json:"tls,omitempty"`
	Timeout         string        `json:"timeout,omitempty"`         // for an answer; default 10s
	RefreshInterval string        `json:"refreshInterval,omitempty"` // after which it is asked again although nothing has changed; default 10m
}

// GeneratorTLS configures the TLS connection to a generator.
type GeneratorTLS struct {
	ServerName        string `json:"serverName,omitempty"` // in the generator's certificate; default: its host
	CACertificate     string `json:"caCertificate,omitempty" max:"262144"`
	ClientCertificate string `json:"clientCertificate,omitempty" max:"65536"`
	ClientPrivateKey  string `json:"clientPrivateKey,omitempty" max:"65536"`
}

// GeneratorResultSpec holds the last good answer of a generator for one cluster. Only
// Meshwright writes it.
type GeneratorResultSpec struct {
	Objects []GeneratedObject `json:"objects" max:"1000"`
}

// GeneratedObject is an object that a generator gives a cluster.
type GeneratedObject struct {
	Resource KubernetesObject `json:"resource"`
	Intents  []Path           `json:"intents,omitempty"` // for which it was made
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

// checkDurationWithin refuses a text that is no duration in a range.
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

// ResultCluster returns the cluster of a generator's result.
func (p Path) ResultCluster() Path {
	return "/v2" + p[len(p.Parent()):]
}
