package intent

import (
	"strings"
)

// SplitLabel splits an appLabel of the form key=value.
func SplitLabel(s string) (key, value string) {
	key, value, _ = strings.Cut(s, "=")
	return key, value
}

// RestrictsCallers reports whether only declared clients can call the ports of a service.
func RestrictsCallers(service *Object) bool { return service.ServiceSpec().RestrictsCallers() }
