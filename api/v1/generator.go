package v1

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Generator describes an external gRPC server that generates additional objects for clusters.
type Generator struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata NamedMetadata `json:"metadata"`
	// Registers an external generator: a gRPC server that produces additional objects for clusters. The hub requests
	// each cluster's objects from the generator, and repeats the request whenever an intent that affects the cluster
	// changes. If the generator fails, clusters keep the objects that it last returned. You can register up to 32
	// generators.
	Spec GeneratorSpec `json:"spec"`
	Exported
}

// GeneratorSpec registers an external generator: a gRPC server that supplies additional objects for clusters.
// Package clusters/controllers/generators requests the objects from it.
type GeneratorSpec struct {
	// The host name or IP address of the generator.
	Host string `json:"host"`
	// The generator's gRPC port.
	Port int `json:"port" jsonschema:"minimum=1,maximum=65535"`

	// Resolves conflicts when several generators produce the same object for a cluster. The generator with the lowest
	// number wins, and ties go to the name that sorts first. Defaults to 1.
	Priority int `json:"priority,omitempty" jsonschema:"minimum=0,maximum=1000000"`
	// TLS settings for connecting to the generator. TLS is used by default, unless the generator runs on the same
	// machine as the node, or the nodes run with --insecure plaintext-generators. Set an empty object to enable TLS in
	// those cases too.
	TLS *GeneratorTLS `json:"tls,omitempty"`
	// The timeout for a request to the generator, from 1s to 1m. Defaults to 10s.
	Timeout string `json:"timeout,omitempty"`
	// How often to call the generator even if no intent has changed, because its output may depend on other data. From
	// 10s to 24h. Defaults to 10m.
	RefreshInterval string `json:"refreshInterval,omitempty"`
}

// GeneratorTLS configures the TLS connection to a generator.
type GeneratorTLS struct {
	// The name to expect in the generator's certificate. Defaults to `host`.
	ServerName string `json:"serverName,omitempty"`
	// The CA certificates for verifying the generator's certificate, as base64-encoded PEM. Defaults to the node's
	// system roots.
	CACertificate string `json:"caCertificate,omitempty" max:"262144"`
	// The client certificate to present to the generator, as base64-encoded PEM.
	ClientCertificate string `json:"clientCertificate,omitempty" max:"65536"`
	// The private key for `clientCertificate`, as base64-encoded PEM. Responses show only its fingerprint (sha256:…).
	ClientPrivateKey string `json:"clientPrivateKey,omitempty" max:"65536"`
}

// Normalize converts values to their canonical form, and fills in defaults.
func (g *GeneratorSpec) Normalize() {
	g.Host = strings.ToLower(g.Host)
	g.Priority = cmp.Or(g.Priority, 1)
	g.Timeout = cmp.Or(g.Timeout, "10s")
	g.RefreshInterval = cmp.Or(g.RefreshInterval, "10m")
}

// Validate adds the violations that can be detected without other documents to v.
func (g *GeneratorSpec) Validate(v *field.Violations) {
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
		certs := Certificates{
			ServerCertificate: t.ClientCertificate,
			ServerPrivateKey:  t.ClientPrivateKey,
			CACertificate:     t.CACertificate,
		}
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
