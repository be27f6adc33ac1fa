// Command firewall enforces NetworkPolicies on a test cluster's node. It runs kube-router's controller the way
// k3s embeds it, and reads the file kubeconfig in its working directory.
package main

import (
	"errors"
	"log"
	"sync"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	coreinformers "k8s.io/client-go/informers/core/v1"
	networkinginformers "k8s.io/client-go/informers/networking/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

func main() { log.Fatal(run()) }

// run runs the controller. It returns only on error.
func run() error {
	access, err := clientcmd.BuildConfigFromFlags("", "kubeconfig")
	if err != nil {
		return err
	}
	client, err := kubernetes.NewForConfig(access)
	if err != nil {
		return err
	}
	index := cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc}
	pods, namespaces := coreinformers.NewPodInformer(client, "", 0, index), coreinformers.NewNamespaceInformer(client, 0, index)
	policies := networkinginformers.NewNetworkPolicyInformer(client, "", 0, index)
	for _, informer := range []cache.SharedIndexInformer{pods, namespaces, policies} {
		go informer.Run(nil)
		cache.WaitForCacheSync(nil, informer.HasSynced)
	}

	config := options.NewKubeRouterConfig()
	config.EnableIPv4, config.HostnameOverride, config.ClusterIPCIDRs = true, "node", []string{"10.96.0.0/16"}
	tables, sets, err := netpol.NewIPTablesHandlers(config)
	if err != nil {
		return err
	}
	controller, err := netpol.NewNetworkPolicyController(client, config, pods, policies, namespaces, &sync.Mutex{}, tables, sets)
	if err != nil {
		return err
	}
	_, podsErr := pods.AddEventHandler(controller.PodEventHandler)
	_, namespacesErr := namespaces.AddEventHandler(controller.NamespaceEventHandler)
	_, policiesErr := policies.AddEventHandler(controller.NetworkPolicyEventHandler)
	if err := errors.Join(podsErr, namespacesErr, policiesErr); err != nil {
		return err
	}

	var running sync.WaitGroup
	running.Add(1)
	heartbeats := make(chan *healthcheck.ControllerHeartbeat)
	go controller.Run(heartbeats, nil, &running)
	for {
		<-heartbeats // The controller blocks unless its heartbeats are read.
	}
}
