package response

import "time"

// JoinToken is a new join token. No other response shows the token.
type JoinToken struct {
	Cluster   string    `json:"cluster"` // provider/cluster
	Token     string    `json:"token"`
	ExpiresAt time.Time `json:"expiresAt"`
	Warnings  []string  `json:"warnings,omitempty"`
}
