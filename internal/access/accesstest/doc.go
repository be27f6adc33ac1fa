// Package accesstest provides credentials for tests: a small OIDC issuer and a
// certificate authority.
package accesstest
