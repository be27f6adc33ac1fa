// Package access authenticates callers by client certificate or token, and tells
// what their roles allow. It also keeps the certificates of the listeners current.
package access
