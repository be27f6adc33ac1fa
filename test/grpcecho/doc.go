// Package grpcecho is a data plane without Envoy. It provides gRPC servers that respond with their name, and a
// proxyless gRPC client that receives its routes from an istiod over xDS.
package grpcecho
