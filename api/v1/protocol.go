package v1

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Protocol is the protocol of a port, in upper case.
type Protocol string

// protocols contains the valid protocols of a service port. The value is true if Istio's proxies parse the
// protocol as HTTP.
var protocols = map[string]bool{
	"HTTP": true, "HTTP2": true, "GRPC": true, "GRPC-WEB": true,
	"HTTPS": false, "TLS": false, "TCP": false, "MONGO": false, "MYSQL": false, "REDIS": false, "UDP": false,
}

// Protocols returns the valid protocols, sorted.
func Protocols() []string { return slices.Sorted(maps.Keys(protocols)) }

// IsHTTP reports whether proxies parse the protocol as HTTP, which is required for rules that match on methods,
// paths or headers.
func (p Protocol) IsHTTP() bool { return protocols[string(p)] }

// IsTLS reports whether the apps themselves use TLS with the protocol.
func (p Protocol) IsTLS() bool { return p == "TLS" || p == "HTTPS" }

func checkProtocol(p Protocol) string {
	if _, ok := protocols[string(p)]; !ok {
		return fmt.Sprintf("%q is not one of %s", field.Clip(string(p)), strings.Join(Protocols(), ", "))
	}
	return ""
}

// IsKnown reports whether p is a valid protocol for a service port.
func (p Protocol) IsKnown() bool { return checkProtocol(p) == "" }
