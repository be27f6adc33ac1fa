// Package accesstest provides credentials for tests: a small OIDC issuer, CAs, and keys.
package accesstest
