// Package accesstest provides credentials for tests: a small OIDC issuer, certificate
// authorities, and keys.
package accesstest
