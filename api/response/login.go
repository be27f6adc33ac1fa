package response

// Login describes how users sign in with OpenID Connect. The resulting ID token is their credential.
type Login struct {
	Issuer   string   `json:"issuer"`
	ClientID string   `json:"clientId"` // ID of a public OAuth client
	Scopes   []string `json:"scopes"`   // scopes to request, if the provider supports them
}
