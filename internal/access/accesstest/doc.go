// Package accesstest provides credentials for tests: a small OIDC issuer, certificate
// CAs, and keys.
package accesstest
