// Package contract tests a node's OpenAPI document with a generated Python client and with Schemathesis.
// make test-contract installs these tools.
package contract
