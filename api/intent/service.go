package intent

// RestrictsCallers reports whether only declared clients can call the ports of a service.
func RestrictsCallers(service *Object) bool { return service.ServiceSpec().RestrictsCallers() }
