package response

import (
	"time"

	"github.com/meshwright/meshwright/api/warning"
)

// JoinToken is a newly created join token. This is the only response that reveals the token.
type JoinToken struct {
	Cluster string `json:"cluster"`      // the cluster, as provider/cluster, or provider/* for a shared token
	ID      string `json:"id,omitempty"` // the ID of a shared token
	// The token. It ends with the fingerprint that the agent uses to authenticate the hub. It is omitted if the script is
	// for a cluster that keeps its connected agent.
	Token      string            `json:"token,omitempty"`
	ExpiresAt  time.Time         `json:"expiresAt,omitzero"`
	Script     string            `json:"script,omitempty"`     // shell commands to run for the cluster; they contain the token
	Registered bool              `json:"registered,omitempty"` // the request also registered the cluster
	Defaults   []string          `json:"defaults,omitempty"`   // the omitted fields of the cluster record that the request filled in, as lines of YAML
	Warnings   []warning.Warning `json:"warnings,omitempty"`
}

// SharedToken describes a join token that many clusters can use.
type SharedToken struct {
	ID                string            `json:"id"`
	Provider          string            `json:"provider"`
	Labels            map[string]string `json:"labels,omitempty"`
	Region            string            `json:"region,omitempty"`
	Zone              string            `json:"zone,omitempty"`
	TrustDomainSuffix string            `json:"trustDomainSuffix,omitempty"`
	ExpiresAt         time.Time         `json:"expiresAt"`
}
