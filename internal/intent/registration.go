package intent

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// GeneratorSpec registers an external generator: a gRPC server that gives clusters
// objects of its own. Package generators asks it for them.
type GeneratorSpec struct {
	Host string `json:"host"`
	Port int    `json:"port"`
	Type string `json:"type,omitempty"` // always action: EMCO's clients send it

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
	g.Host, g.Type = strings.ToLower(g.Host), strings.ToLower(g.Type)
	if g.Type == "" {
		g.Type = "action"
	}
	if g.Priority == 0 {
		g.Priority = 1
	}
	if g.Timeout == "" {
		g.Timeout = "10s"
	}
	if g.RefreshInterval == "" {
		g.RefreshInterval = "10m"
	}
}

func (g *GeneratorSpec) validate(v *field.Violations) {
	v.In("host").Check(field.CheckHostOrIP(g.Host))
	v.In("port").Check(field.CheckRange(g.Port, 1, 65535))
	v.In("type").OneOf(g.Type, "action")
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
		key := o.key(o.Metadata.Namespace)
		if first, ok := seen[key]; ok {
			at.In("metadata").In("name").Add("%s %s/%s is already at index %d", o.Kind, o.Metadata.Namespace, o.Metadata.Name, first)
		} else {
			seen[key] = i
		}
	}
}

// GeneratorResultPath returns the path of what a generator gave a cluster.
func GeneratorResultPath(generator, cluster Path) Path {
	return generator + Path(strings.TrimPrefix(string(cluster), "/v2"))
}

// ResultCluster returns the cluster of a generator's result.
func (p Path) ResultCluster() Path {
	return "/v2" + p[len(p.Parent()):]
}

// GeneratorResults yields what all generators gave a cluster, in the order of their names.
func (s *Set) GeneratorResults(cluster Path) iter.Seq[*Object] {
	return func(yield func(*Object) bool) {
		for g := range s.List(KindGenerator, "") {
			if r := s.Get(GeneratorResultPath(g.Path, cluster)); r != nil && !yield(r) {
				return
			}
		}
	}
}

// precedes reports whether objects that two generators give belong to the first one.
func (s *Set) precedes(a, b Path) bool {
	first, second := s.Get(a).Spec.(*GeneratorSpec).Priority, s.Get(b).Spec.(*GeneratorSpec).Priority
	return first < second || first == second && a < b
}

// OwnerOf returns the intent or generator to which an object of a generator's result
// belongs on the result's cluster, or "" if the generator may have it. The rules are those
// for Istio resources, except that a generator never stands in the way of an intent.
func (s *Set) OwnerOf(result *Object, o *KubernetesObject) Path {
	namespace, cluster := o.Metadata.Namespace, result.Path.ResultCluster()
	for other := range s.lookup(byIstioResource, o.key(namespace)) {
		if s.Get(other).Spec.(*IstioResourceSpec).Clusters.Includes(s.Get(cluster)) {
			return other
		}
	}
	for _, host := range o.entryHosts() {
		for other := range s.lookup(byHost, host) {
			return other
		}
		for other := range s.lookup(byOutboundHost, host) {
			if slices.Contains(s.OutboundClusters(s.Get(other)), cluster) {
				return other
			}
		}
	}
	for _, inbound := range s.inboundsRoutedBy(o, namespace) {
		if s.hasRoutesIn(s.Get(inbound), namespace, cluster) {
			return inbound
		}
	}
	if o.isNamespaceSidecar() {
		if group := s.SidecarScopeGroup(namespace, cluster); group != nil {
			return group.Path
		}
	}
	for other := range s.GeneratorResults(cluster) {
		if _, given := s.index.Get(indexKey(byGenerated, o.key(namespace), other.Path)); given && s.precedes(other.Path.Parent(), result.Path.Parent()) {
			return other.Path.Parent()
		}
	}
	return ""
}

// hasRoutesIn reports whether the routing rules of an inbound lead calls from a namespace
// on a cluster.
func (s *Set) hasRoutesIn(inbound *Object, namespace string, cluster Path) bool {
	if !s.isRouted(inbound) {
		return false
	}
	namespaces, clusters := s.callers(inbound)
	return namespaces[namespace] && slices.Contains(clusters, cluster)
}

// addGeneratedKeys adds the keys of everything in a generator's result that may belong to
// an intent or to another generator.
func addGeneratedKeys(r *GeneratorResultSpec, add func(indexClass, string)) {
	for i := range r.Objects {
		o := &r.Objects[i].Resource
		namespace := o.Metadata.Namespace
		add(byGenerated, o.key(namespace))
		for _, host := range append(o.entryHosts(), o.routedHosts(namespace)...) {
			if !strings.ContainsRune(host, 0) { // NUL separates the parts of a key
				add(byGenerated, host)
			}
		}
		if o.isNamespaceSidecar() {
			add(byGenerated, sidecarKey(namespace))
		}
	}
}

func sidecarKey(namespace string) string { return "sidecar/" + namespace }

// ResultsClaiming yields the results of generators with something that may belong to an
// intent or to another generator's result.
func (s *Set) ResultsClaiming(o *Object) iter.Seq[Path] {
	var keys []string
	switch spec := o.Spec.(type) {
	case *IstioResourceSpec:
		keys = []string{s.istioResourceKey(o)}
	case *InboundSpec:
		host := s.Host(o)
		keys = []string{host, routedHost(host, ""), spec.ServiceName + "." + s.Namespace(o.Path) + ".svc"}
	case *OutboundSpec:
		keys = []string{spec.ExternalServiceName}
	case *GroupSpec:
		keys = []string{sidecarKey(spec.Namespace)}
	}
	return func(yield func(Path) bool) {
		for _, key := range keys {
			for p := range s.lookup(byGenerated, key) {
				if !yield(p) {
					return
				}
			}
		}
		if o.Kind() == KindGeneratorResult {
			for other := range s.GeneratorResults(o.Path.ResultCluster()) {
				if other.Path != o.Path && !yield(other.Path) {
					return
				}
			}
		}
	}
}

// RelayAuthorityPath is the path of the relay authority.
const RelayAuthorityPath Path = "/v2/relay-authority"

// RelayAuthoritySpec is the authority that issues the certificates of relays.
type RelayAuthoritySpec struct {
	Certificate string `json:"certificate" max:"65536"` // PEM; those of earlier authorities may follow
	PrivateKey  string `json:"privateKey" max:"65536"`  // PEM, of the first certificate
}

func (a *RelayAuthoritySpec) normalize() {}

func (a *RelayAuthoritySpec) validate(v *field.Violations) {
	if _, _, err := a.Parse(); err != nil {
		v.Add("%v", err)
	}
}

// Parse returns the certificates and the key. The errors reveal nothing of the key.
func (a *RelayAuthoritySpec) Parse() ([]*x509.Certificate, *ecdsa.PrivateKey, error) {
	pair, err := tls.X509KeyPair([]byte(a.Certificate), []byte(a.PrivateKey))
	if err != nil { // the error may quote the key
		return nil, nil, errors.New("the first certificate and the private key can't be read, or do not belong together")
	}
	key, ok := pair.PrivateKey.(*ecdsa.PrivateKey)
	if !ok || key.Curve != elliptic.P256() {
		return nil, nil, errors.New("the private key must be an ECDSA key on the curve P-256")
	}
	var certificates []*x509.Certificate
	for i, der := range pair.Certificate {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return nil, nil, fmt.Errorf("certificate %d can't be read", i)
		}
		if !c.IsCA || c.KeyUsage != 0 && c.KeyUsage&x509.KeyUsageCertSign == 0 {
			return nil, nil, fmt.Errorf("certificate %d is not that of an authority: it may not sign certificates", i)
		}
		certificates = append(certificates, c)
	}
	return certificates, key, nil
}

// RelaySpec is what the store knows of the relays of a cluster.
type RelaySpec struct {
	JoinTokens              []JoinToken `json:"joinTokens,omitempty"`              // the oldest first
	CertificatesValidFrom   time.Time   `json:"certificatesValidFrom,omitzero"`    // those that were issued earlier are revoked
	DeletionsPermittedUntil Revision    `json:"deletionsPermittedUntil,omitempty"` // see relay.proto
}

// JoinToken is a token with which one relay can join.
type JoinToken struct {
	Hash      string    `json:"hash,omitempty"` // SHA-256 of the token; nobody can read the token itself
	ExpiresAt time.Time `json:"expiresAt"`
	UsedAt    time.Time `json:"usedAt,omitzero"`
	UsedBy    string    `json:"usedBy,omitempty"` // SHA-256 of the relay's public key
}

func (r *RelaySpec) normalize()                 {}
func (r *RelaySpec) validate(*field.Violations) {}

// RelayPath returns the path of what the store knows of the relays of a cluster.
func RelayPath(cluster Path) Path { return cluster + "/relay" }

// Relay returns what the store knows of the relays of a cluster. It is empty before the
// first one can join.
func (s *Set) Relay(cluster Path) RelaySpec {
	if o := s.Get(RelayPath(cluster)); o != nil {
		return *o.Spec.(*RelaySpec)
	}
	return RelaySpec{}
}

// RelayCertificatesValidFrom returns the time before which the relay authority must have
// issued no certificate that is valid for a cluster. It is not earlier than the cluster
// itself: the relays of a deleted cluster do not belong to a new one of the same name.
func (s *Set) RelayCertificatesValidFrom(cluster Path) time.Time {
	from := s.Relay(cluster).CertificatesValidFrom
	if o := s.Get(cluster); o != nil && o.Metadata.CreatedAt.After(from) {
		from = o.Metadata.CreatedAt.Truncate(time.Second) // certificates have no fractions of seconds
	}
	return from
}

// HasSameRelays reports whether nothing that decides about relays differs between two
// versions of a Set. It takes the same short time for any number of relays.
func (s *Set) HasSameRelays(other *Set) bool {
	return s.tree(KindRelay) == other.tree(KindRelay) && s.tree(KindRelayAuthority) == other.tree(KindRelayAuthority)
}

// PutRelay returns the operation that replaces what the store knows of the relays of a
// cluster. It fails with [Precondition] if that has changed since s.
func (s *Set) PutRelay(cluster Path, spec RelaySpec) Op {
	p := RelayPath(cluster)
	op := Op{Method: Put, Path: p, Object: &Object{Path: p, Metadata: Metadata{Name: p.Name()}, Spec: &spec}, IfNoneMatch: true}
	if old := s.Get(p); old != nil {
		op.IfNoneMatch, op.IfMatch = false, []string{old.Metadata.ResourceVersion}
	}
	return op
}

// ThisRevision stands for the revision that a command makes, in its relay records. Nobody
// knows that revision before the command is applied.
const ThisRevision Revision = math.MaxUint64

// permitDeletions replaces [ThisRevision] in a relay record.
func (tx *txn) permitDeletions(o *Object) {
	if spec, ok := o.Spec.(*RelaySpec); ok && spec.DeletionsPermittedUntil == ThisRevision {
		changed := *spec
		changed.DeletionsPermittedUntil = tx.next.revision
		o.Spec = &changed
	}
}
