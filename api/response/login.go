package response

// Login describes how users sign in with OpenID Connect. The resulting ID token is their credential.
type Login struct {
	// The provider's URL. The endpoints are listed in its discovery document.
	Issuer   string   `json:"issuer"`
	ClientID string   `json:"clientId"` // the ID of a public client, which has no secret
	Scopes   []string `json:"scopes"`   // scopes to request, if the provider supports them
}
