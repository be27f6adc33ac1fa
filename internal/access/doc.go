// Package access authenticates callers by client certificate or token, and resolves
// their roles. It also sets up TLS for clients and listeners, and reloads their certificates.
package access
