// Package problem is how the REST API reports errors: as problem details (RFC
// 9457), with each violation at its JSON pointer (RFC 6901).
package problem
