package clustercmd

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/importer"
	"github.com/meshwright/meshwright/server/agent/installer"
	"github.com/meshwright/meshwright/snapshot/resource"
)

func openAPIServer(flags *cli.KubernetesFlags) (*installer.APIServer, error) {
	config, err := flags.Config()
	if err != nil {
		return nil, err
	}
	return installer.NewAPIServer(config)
}

// readCluster reads all objects of the kinds that configure Istio, and the objects that they
// affect.
func (i *importCommand) readCluster(ctx context.Context, server *installer.APIServer) error {
	namespaces, err := server.ListAll(ctx, schema.GroupVersionKind{Version: "v1", Kind: "Namespace"})
	if err != nil {
		return fmt.Errorf("list the namespaces: %w", err)
	}
	i.cluster.HasZtunnel = slices.ContainsFunc(namespaces, isAmbient)
	for _, t := range resource.Types {
		if !t.IsXDS() && t.Group != resource.GatewayAPI {
			continue
		}
		list, err := server.ListAll(ctx, schema.GroupVersionKind{Group: t.Group, Version: t.Version, Kind: t.Kind})
		if err != nil {
			return fmt.Errorf("list the objects of kind %s: %w", t.Kind, err)
		}
		i.objects = append(i.objects, list...)
	}
	return i.readWorkloads(ctx, server)
}

// isAmbient reports whether a namespace or pod is labeled for ambient mode.
func isAmbient(o unstructured.Unstructured) bool {
	return o.GetLabels()["istio.io/dataplane-mode"] == "ambient"
}

// readWorkloads reads the Services, and the labels of the pods and WorkloadEntries. If listing them is
// forbidden, the plan does not report which objects have no effect.
func (i *importCommand) readWorkloads(ctx context.Context, server *installer.APIServer) error {
	services, err := server.ListAll(ctx, schema.GroupVersionKind{Version: "v1", Kind: "Service"})
	if err != nil && !apierrors.IsForbidden(err) {
		return fmt.Errorf("list the services: %w", err)
	}
	pods, podsErr := server.ListAll(ctx, schema.GroupVersionKind{Version: "v1", Kind: "Pod"})
	if podsErr != nil && !apierrors.IsForbidden(podsErr) {
		return fmt.Errorf("list the pods: %w", podsErr)
	}
	if err == nil {
		i.cluster.Services = append([]unstructured.Unstructured{}, services...)
	}
	if apierrors.IsForbidden(podsErr) {
		return nil
	}
	i.cluster.HasZtunnel = i.cluster.HasZtunnel || slices.ContainsFunc(pods, isAmbient)
	i.cluster.Workloads = []importer.Workload{}
	for _, pod := range pods {
		i.cluster.Workloads = append(i.cluster.Workloads, importer.Workload{Namespace: pod.GetNamespace(), Labels: pod.GetLabels()})
	}
	for _, o := range i.objects {
		if o.GetKind() == "WorkloadEntry" {
			labels, _, _ := unstructured.NestedStringMap(o.Object, "spec", "labels")
			i.cluster.Workloads = append(i.cluster.Workloads, importer.Workload{Namespace: o.GetNamespace(), Labels: labels})
		}
	}
	return nil
}
