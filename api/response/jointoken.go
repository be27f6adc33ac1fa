package response

import "time"

// JoinToken is a new join token. No other response shows the token.
type JoinToken struct {
	Cluster    string    `json:"cluster"`      // provider/cluster, or provider/* for a shared token
	ID         string    `json:"id,omitempty"` // of a shared token
	Token      string    `json:"token"`
	ExpiresAt  time.Time `json:"expiresAt"`
	Script     string    `json:"script,omitempty"`     // the shell commands for the site, which contain the token
	Registered bool      `json:"registered,omitempty"` // the request has registered the cluster
	Warnings   []string  `json:"warnings,omitempty"`
}

// SharedToken describes a join token for many sites.
type SharedToken struct {
	ID                string            `json:"id"`
	Provider          string            `json:"provider"`
	Labels            map[string]string `json:"labels,omitempty"`
	TrustDomainSuffix string            `json:"trustDomainSuffix,omitempty"`
	ExpiresAt         time.Time         `json:"expiresAt"`
}
