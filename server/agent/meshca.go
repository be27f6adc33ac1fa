package agent

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/server/agent/cacerts"
)

const meshCATimeout = 30 * time.Second

// newMeshCARenewer returns a function that renews the cluster's mesh CA if it is due, and returns the CA's
// facts. That function returns nil if the hub does not issue the CA. It removes the CA's twins from the observed roots.
func (a *Agent) newMeshCARenewer() (func(context.Context, *intent.ClusterFacts) *intent.MeshCAFacts, error) {
	renewer := &cacerts.Renewer{Namespace: a.config.Namespace, Issue: a.requestMeshCA, Logger: a.log, LocalTime: a.clock.local}
	if a.config.Kubernetes != nil {
		client, err := dynamic.NewForConfig(a.config.Kubernetes)
		if err != nil {
			return nil, err
		}
		renewer.Secrets = client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "secrets"}).Namespace(renewer.Namespace)
	}

	failure := ""
	return func(ctx context.Context, observed *intent.ClusterFacts) *intent.MeshCAFacts {
		version := a.link.Load().configuration.latest().checkpoint.MeshCaVersion
		if version == "" {
			return nil
		}
		if renewer.Secrets == nil {
			return &intent.MeshCAFacts{Message: "the agent has no access to the API server"}
		}
		ctx, cancel := context.WithTimeout(ctx, meshCATimeout)
		defer cancel()
		facts := renewer.Reconcile(ctx, version, observed, a.clock.now())
		if facts.Message != failure && facts.Message != "" { // each reason is logged once
			a.log.Warn("the agent can't install or renew the mesh CA", "error", facts.Message)
		}
		failure = facts.Message
		if k := observed.Kubernetes; k != nil {
			k.Roots = renewer.WithoutTwins(k.Roots)
		}
		return facts
	}, nil
}

func (a *Agent) requestMeshCA(ctx context.Context, request *agentpb.MeshCARequest) (issued *agentpb.MeshCAResponse, err error) {
	err = a.upstream.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		issued, err = agentpb.NewMeshCAClient(conn).IssueMeshCA(ctx, request)
		return err
	})
	if err != nil {
		return nil, errors.New(reasonOf(err))
	}
	return issued, nil
}
