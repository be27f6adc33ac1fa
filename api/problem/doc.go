// Package problem defines the REST API's error responses. They are problem details (RFC 9457), in which each
// violation is located by a JSON pointer (RFC 6901).
package problem
