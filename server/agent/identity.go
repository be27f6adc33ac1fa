package agent

import (
	"crypto/ecdsa"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
)

// identity is the certificate of an agent with its key, and the CAs of its hub.
type identity struct {
	cluster     intent.Path
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
	cas         []*x509.Certificate // the CAs that issue agents' certificates and sign checkpoints
	tokenHash   string              // the hash of the join token that the agent used

	// formerCAs are trusted only for the stored configuration. An agent that has joined a different store keeps
	// the previous store's configuration, even across restarts, until an admin accepts the new configuration.
	formerCAs []*x509.Certificate
}

// maxFormerCAs bounds identity.formerCAs.
const maxFormerCAs = 16

// fileCAs returns the CAs that may have signed the stored configuration, the newest first.
func (id *identity) fileCAs() []*x509.Certificate {
	return slices.Concat(id.cas, id.formerCAs)
}

// identityFile keeps the identity in one PEM file: the certificate, its key, and the
// CAs. The cluster and the hash of the token are headers of the certificate.
type identityFile struct {
	storage storage
	current atomic.Pointer[identity] // nil before the agent has joined

	// replacing is held during a join or a renewal, so that the renewal of an old certificate
	// can't undo a join.
	replacing channelLock
}

const (
	identityName = "identity.pem"

	clusterHeader = "Cluster"
	tokenHeader   = "Join-Token-SHA256"

	formerCABlock = "FORMER AUTHORITY"
)

// load reads the file. A missing file is not an error.
func (f *identityFile) load() error {
	text, err := f.storage.read(identityName)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the agent's certificate: %w", err)
	}
	id, err := parseIdentity(text)
	if err != nil {
		return fmt.Errorf("%s can't be used: %w: remove it, and start the agent with a new join token",
			f.storage.location(identityName), err)
	}
	f.current.Store(id)
	return nil
}

// expiration returns when the certificate expires, in Unix time, or 0 if there is none.
func (f *identityFile) expiration() float64 {
	if id := f.current.Load(); id != nil {
		return float64(id.certificate.NotAfter.Unix())
	}
	return 0
}

func parseIdentity(text []byte) (*identity, error) {
	id := &identity{}
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		switch block.Type {
		case "PRIVATE KEY":
			key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
			if err != nil {
				return nil, errors.New("the file contains no valid key") // the error may quote the key
			}
			id.key, _ = key.(*ecdsa.PrivateKey)
		case formerCABlock:
			certificate, err := x509.ParseCertificate(block.Bytes)
			if err != nil {
				return nil, err
			}
			id.formerCAs = append(id.formerCAs, certificate)
		case "CERTIFICATE":
			certificate, err := x509.ParseCertificate(block.Bytes)
			if err != nil {
				return nil, err
			}
			if id.certificate != nil {
				id.cas = append(id.cas, certificate)
				continue
			}
			id.certificate = certificate
			id.tokenHash = block.Headers[tokenHeader]
			id.cluster = intent.ParseClusterName(block.Headers[clusterHeader])
		}
	}

	hasKeyPair := id.certificate != nil && id.key != nil
	if !hasKeyPair || len(id.cas) == 0 || id.cluster == "" {
		return nil, errors.New("the file is incomplete")
	}
	if !id.key.PublicKey.Equal(id.certificate.PublicKey) {
		return nil, errors.New("the key does not match the certificate")
	}
	return id, nil
}

// store writes id to the file, and then makes it the current identity.
func (f *identityFile) store(id *identity) error {
	key, err := x509.MarshalPKCS8PrivateKey(id.key)
	if err != nil {
		return fmt.Errorf("encode the agent's key: %w", err)
	}
	text := pem.EncodeToMemory(&pem.Block{
		Type: "CERTIFICATE", Bytes: id.certificate.Raw,
		Headers: map[string]string{clusterHeader: id.cluster.ClusterName(), tokenHeader: id.tokenHash},
	})
	text = append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	for _, ca := range id.cas {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Raw})...)
	}
	if old := f.current.Load(); old != nil {
		former := slices.DeleteFunc(old.fileCAs(), func(c *x509.Certificate) bool { return slices.ContainsFunc(id.cas, c.Equal) })
		id.formerCAs = former[:min(len(former), maxFormerCAs)]
	}
	for _, ca := range id.formerCAs {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: formerCABlock, Bytes: ca.Raw})...)
	}
	if err := f.storage.write(identityName, text); err != nil {
		return fmt.Errorf("store the agent's certificate: %w", err)
	}
	f.current.Store(id)
	_ = f.storage.remove(nextKeyName) // at worst the next certificate has the same key
	return nil
}

// newIdentity returns the identity for the credentials that a node has issued for a cluster.
func newIdentity(c *agentpb.Credentials, cluster intent.Path, key *ecdsa.PrivateKey, tokenHash string) (*identity, error) {
	id := &identity{cluster: cluster, key: key, tokenHash: tokenHash}
	var err error
	if id.certificate, err = x509.ParseCertificate(c.Certificate); err != nil {
		return nil, fmt.Errorf("the hub sent an invalid certificate: %w", err)
	}
	if id.cas, err = x509.ParseCertificates(slices.Concat(c.Authorities...)); err != nil {
		return nil, fmt.Errorf("the hub sent an invalid CA certificate: %w", err)
	}
	if len(id.cas) == 0 || !key.PublicKey.Equal(id.certificate.PublicKey) {
		return nil, errors.New("the hub sent no CA certificate, or a certificate for a different key")
	}
	return id, nil
}

// clientCertificate implements tls.Config.GetClientCertificate for connections to nodes.
func (f *identityFile) clientCertificate(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	id := f.current.Load()
	if id == nil { // the agent is about to join
		return &tls.Certificate{}, nil
	}
	return &tls.Certificate{Certificate: [][]byte{id.certificate.Raw}, PrivateKey: id.key, Leaf: id.certificate}, nil
}

func hashToken(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}
