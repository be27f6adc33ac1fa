package access

import (
	"crypto/x509"
	"net/url"
	"slices"
	"strings"

	"github.com/spiffe/go-spiffe/v2/spiffeid"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// clusterIDPrefix is the path prefix of SPIFFE IDs that grant the cluster role for a cluster: spiffe://<any
// domain>/cluster/<provider>/<cluster>.
const clusterIDPrefix = "/cluster/"

// identityFromCertificate returns the identity in a verified certificate. The name is
// the SPIFFE ID, or else the common name. The groups are the organizations.
func identityFromCertificate(cert *x509.Certificate) (*Identity, error) {
	id := &Identity{Name: cert.Subject.CommonName, ExpiresAt: cert.NotAfter, issuedAt: cert.NotBefore}
	for _, group := range cert.Subject.Organization {
		if isPlainName(group) {
			id.Groups = append(id.Groups, group)
		}
	}
	uris := slices.DeleteFunc(slices.Clone(cert.URIs), func(u *url.URL) bool { return u.Scheme != "spiffe" })
	if len(uris) > 1 {
		return nil, CredentialError("the client certificate has several SPIFFE IDs, but only one is allowed")
	}
	if len(uris) == 1 {
		spiffe, err := spiffeid.FromURI(uris[0])
		if err != nil {
			return nil, CredentialError("the client certificate has an invalid SPIFFE ID: " + err.Error())
		}
		id.Name = spiffe.String()
		cluster, isClusterID := strings.CutPrefix(spiffe.Path(), clusterIDPrefix)
		if isClusterID && intent.ParseClusterName(cluster) != "" {
			id.certifiedCluster = cluster
		}
		return id, nil
	}
	if !isPlainName(id.Name) {
		return nil, CredentialError("the client certificate has no usable name: it needs a SPIFFE ID, or a common name that is not a URL")
	}
	return id, nil
}

// isPlainName reports whether a name in a certificate is valid and can't be mistaken
// for a name from a token, or for a SPIFFE ID.
func isPlainName(name string) bool {
	return name != "" && v1.CheckSubject(name) == "" && !strings.Contains(name, "://")
}

// ClaimedCluster returns the cluster that a certificate names, or "". It does not verify the
// certificate, so the result must never be used to grant access.
func ClaimedCluster(certificate *x509.Certificate) intent.Path {
	id, err := identityFromCertificate(certificate)
	if err != nil {
		return ""
	}
	return id.CertifiedCluster()
}
