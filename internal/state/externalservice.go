package state

import (
	"strconv"
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// addExternalServiceKeys adds the index keys for an external service in namespace.
func addExternalServiceKeys(namespace string, o *v1.ExternalServiceSpec, add func(Index, string)) {
	host := o.Host
	add(ByExternalService, namespace+"/"+host)
	add(ByExternalServiceHost, host)
	add(ByInstanceHost, HostOfInstance(host))
	if address := o.Address(); address != "" {
		add(ByExternalServiceAddress, ExternalServiceAddressKey(namespace, address, o.Port))
	}
	if o.NeedsVIP() {
		add(ByExternalServiceVIP, host)
	}
	if service := ServiceOfHost(host); service != "" {
		add(ByExternalServiceName, service)
	}
}

// ServiceOfHost returns namespace/service if a host is the Kubernetes name of a
// service in any cluster domain, or "".
func ServiceOfHost(host string) string {
	words := strings.SplitN(host, ".", 4)
	if len(words) == 2 || (len(words) > 2 && words[2] == "svc") {
		return words[1] + "/" + words[0]
	}
	return ""
}

// ExternalServiceAddressKey returns the value for [ByExternalServiceAddress].
func ExternalServiceAddressKey(namespace, address string, port int) string {
	return namespace + "/" + address + "/" + strconv.Itoa(port)
}
