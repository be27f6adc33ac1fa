// Command pause does nothing until it is stopped. It is the first process of each pod, which
// holds the pod's namespaces, because the tests can't pull Kubernetes' own image for that.
package main

import (
	"os"
	"os/signal"
	"syscall"
)

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
}
