package expiry

import (
	"crypto/x509"
	"encoding/base64"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/state"
)

// InStore returns a source for [Monitor.Watch], with the hub's CAs, the clusters' mesh CAs, and the certificates in intents.
func InStore(latest func() *state.State) func() []Deadline {
	var parsed map[*intent.Object][]Deadline // from the previous call
	return func() []Deadline {
		st := latest()
		known := parsed
		all := ofHubCAs(st)
		for cluster := range st.List(intent.KindCluster, "") {
			all = append(all, ofCluster(st, cluster)...)
		}
		parsed = map[*intent.Object][]Deadline{}
		for _, kind := range []intent.Kind{intent.KindService, intent.KindExternalService, intent.KindGenerator} {
			for o := range st.List(kind, "") {
				found := known[o]
				if found == nil {
					found = OfIntent(o)
				}
				if found != nil {
					parsed[o] = found
					all = append(all, found...)
				}
			}
		}
		return all
	}
}

// HubCAOverdueAt returns when one of the hub's CAs must be replaced. From a month later on, it shortens the year for which
// a cluster can be offline.
func HubCAOverdueAt(expiresAt time.Time) time.Time { return expiresAt.AddDate(0, -13, 0) }

// ofHubCAs returns the deadlines of the CAs that sign.
func ofHubCAs(st *state.State) (all []Deadline) {
	add := func(credential string, certificates ...*x509.Certificate) {
		for _, d := range Of(credential, certificates) {
			d.OverdueAt = HubCAOverdueAt(d.ExpiresAt)
			all = append(all, d)
		}
	}
	if o := st.Get(intent.AgentCAPath); o != nil {
		if trusted := meshca.Certificates(o.AgentCASpec().Certificate); len(trusted) > 0 {
			add("agent-ca", trusted[0])
		}
	}
	if spec := st.MeshCA(); spec != nil {
		if chain := meshca.Certificates(spec.Current.Chain); len(chain) > 0 {
			add("issuing-ca", chain[:len(chain)-1]...)
			add("mesh-root", chain[len(chain)-1])
		}
	}
	return all
}

// ofCluster returns the deadline of the mesh CA that a cluster has reported.
func ofCluster(st *state.State, cluster *intent.Object) []Deadline {
	facts := st.Facts(cluster.Path).Facts
	if facts == nil || cluster.IsShutOut() {
		return nil
	}
	d := Deadline{Credential: "cluster-ca", Holder: cluster.Path}
	for _, m := range facts.Meshes {
		if !m.CAExpiry.IsZero() && (d.ExpiresAt.IsZero() || m.CAExpiry.Before(d.ExpiresAt)) {
			d.ExpiresAt = m.CAExpiry
		}
	}
	if d.ExpiresAt.IsZero() {
		return nil
	}

	d.OverdueAt = d.ExpiresAt.Add(-30 * day)
	if ca := facts.MeshCA; ca != nil && !ca.IssuedAt.IsZero() {
		d.OverdueAt = slices.MinFunc([]time.Time{d.OverdueAt, ca.IssuedAt.Add(2 * meshca.RenewalInterval)}, time.Time.Compare)
	}
	if time.Since(st.AgentStatus(cluster.Path).At) > day { // a dead cluster's alert must not hide the others
		d.Credential = "offline-cluster-ca"
	}
	return []Deadline{d}
}

// OfIntent returns the deadline of the certificates in o, or nothing if it has none.
func OfIntent(o *intent.Object) []Deadline {
	var own, trusted string
	switch spec := o.Spec.(type) {
	case *v1.ServiceSpec:
		if certs := spec.StoredCertificates(); certs != nil {
			own = certs.ServerCertificate
			trusted = certs.CACertificate
		}
	case *v1.ExternalServiceSpec:
		if spec.TLS != nil {
			own = spec.TLS.ClientCertificate
			trusted = spec.TLS.CACertificate
		}
	case *v1.GeneratorSpec:
		if spec.TLS != nil {
			own = spec.TLS.ClientCertificate
			trusted = spec.TLS.CACertificate
		}
	}
	found := Of("intent", append(decode(own), decode(trusted)...))
	if found != nil {
		found[0].Holder = o.Path
	}
	return found
}

// decode returns the certificates in a field of an intent, which is base64-encoded PEM.
func decode(value string) []*x509.Certificate {
	text, _ := base64.StdEncoding.DecodeString(value) // the intent is valid
	return meshca.Certificates(string(text))
}
