package rules

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/pem"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/agentca"
	"github.com/meshwright/meshwright/internal/state"
)

// mergeAgents returns the object to store when o, from a backup, is restored over the store's existing object
// own, which may be nil. The agents and revocations of both remain in effect.
func (tx *txn) mergeAgents(backup *state.State, o, own *intent.Object) *intent.Object {
	merged := *o
	switch spec := o.Spec.(type) {
	case *v1.ClusterSpec:
		// Re-registering a cluster revokes its earlier agents, unless they belong to an unrelated store.
		isReregistered := own != nil && own.Metadata.CreatedAt.After(o.Metadata.CreatedAt)
		if isReregistered && tx.base.Timeline().IsRelated(backup.Timeline()) {
			merged.Metadata.CreatedAt = own.Metadata.CreatedAt
		}
	case *intent.AgentSpec:
		agent := *spec
		agent.JoinTokens = nil // the tokens may have been used since the backup
		if own != nil {
			merged = *own
			agent = *own.AgentSpec()
		}
		if spec.CertificatesValidFrom.After(agent.CertificatesValidFrom) {
			agent.CertificatesValidFrom = spec.CertificatesValidFrom
		}
		merged.Spec = &agent
	case *v1.AgentCASpec:
		if own != nil {
			merged = *own
			merged.Spec = mergeCAs(own.AgentCASpec(), spec, tx.next.RetiredCAs())
		}
	default:
		return o
	}
	return &merged
}

// mergeCAs returns a CA that has the certificates of both the store and the backup, except retired
// certificates. If the backup's signing key is new to the store, it becomes the signer, because most agents
// trust only that key.
func mergeCAs(own, backup *v1.AgentCASpec, retired []string) *v1.AgentCASpec {
	isRetired := func(c certificate) bool { return slices.Contains(retired, c.hash) }
	first, second := splitCertificates(own), splitCertificates(backup)
	if len(first) == 0 || len(second) == 0 {
		return own
	}

	merged := *own
	merged.PrivateKey = joinKeys(own, backup)
	hasKey := !isRetired(first[0])
	offersKey := !isRetired(second[0])
	switch {
	case offersKey && (!hasKey || !slices.Contains(first, second[0])):
		first, second = second, first
		merged.PrivateKey = joinKeys(backup, own)
	case !hasKey:
		return own
	}

	var all []certificate
	for _, c := range slices.Concat(first, second) {
		if !isRetired(c) && !slices.Contains(all, c) {
			all = append(all, c)
		}
	}
	if slices.Equal(all, splitCertificates(own)) {
		return own
	}
	merged.Certificate = ""
	for _, c := range all {
		merged.Certificate += c.text
	}
	return agentca.InheritKeys(&merged, own) // drop the keys of retired certificates
}

// joinKeys returns the private keys of both CAs as PEM, without duplicates. The first key is the signer.
func joinKeys(first, second *v1.AgentCASpec) (keys string) {
	for block, rest := pem.Decode([]byte(first.PrivateKey + "\n" + second.PrivateKey)); block != nil; block, rest = pem.Decode(rest) {
		if key := string(pem.EncodeToMemory(block)); !strings.Contains(keys, key) {
			keys += key
		}
	}
	return keys
}

// maxRetiredCAs limits the number of removed CA certificates that a store tracks.
const maxRetiredCAs = 100

// retireCAs records the certificates that a write removes from the agent CA, so that a restore can't bring them
// back. Their keys may have been stolen.
func (tx *txn) retireCAs(old, next *intent.Object) {
	if old == nil {
		return
	}
	var removed []string
	for _, c := range splitCertificates(old.AgentCASpec()) {
		removed = append(removed, c.hash)
	}
	current := splitCertificates(next.AgentCASpec())
	tx.SetRetiredCAs(slices.DeleteFunc(mergeRetired(removed, tx.next.RetiredCAs()), func(hash string) bool {
		return slices.ContainsFunc(current, func(c certificate) bool { return c.hash == hash })
	}))
}

// mergeRetired returns the union of newer and older, truncated to maxRetiredCAs hashes.
func mergeRetired(newer, older []string) (all []string) {
	for _, hash := range slices.Concat(newer, older) {
		if len(all) < maxRetiredCAs && !slices.Contains(all, hash) {
			all = append(all, hash)
		}
	}
	return all
}

// certificate is one certificate of an agent CA.
type certificate struct {
	text string // PEM
	hash string // SHA-256
}

func splitCertificates(spec *v1.AgentCASpec) (all []certificate) {
	for block, rest := pem.Decode([]byte(spec.Certificate)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "CERTIFICATE" {
			sum := sha256.Sum256(block.Bytes)
			all = append(all, certificate{
				string(pem.EncodeToMemory(&pem.Block{Type: block.Type, Bytes: block.Bytes})),
				hex.EncodeToString(sum[:]),
			})
		}
	}
	return all
}

// keepCAKeys lets a new agent CA inherit the keys of the earlier certificates that
// it still lists.
func keepCAKeys(o, old *intent.Object) {
	if spec, ok := o.Spec.(*v1.AgentCASpec); ok && old != nil {
		o.Spec = agentca.InheritKeys(spec, old.AgentCASpec())
	}
}
