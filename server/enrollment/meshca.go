package enrollment

import (
	"context"
	"crypto/x509"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/meshca"
)

// IssueMeshCA issues a mesh CA to the agent of a cluster. It writes nothing to the store.
func (s *Server) IssueMeshCA(ctx context.Context, r *agentpb.MeshCARequest) (*agentpb.MeshCAResponse, error) {
	a, err := parseRequest(r.CertificateRequest)
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	isInvalid := func(name string) bool { return field.CheckDNSLabel(name) != "" }
	hasValidRevisions := len(r.Revisions) <= meshca.MaxRevisions && !slices.ContainsFunc(r.Revisions, isInvalid)
	if isInvalid(r.Namespace) || !hasValidRevisions {
		return nil, status.Errorf(codes.InvalidArgument,
			"the request must contain a namespace and at most %d revisions, all of them DNS labels",
			meshca.MaxRevisions)
	}

	// The State is read before the agent is authenticated. Otherwise an agent that is revoked in between could
	// receive a CA for the trust domain of its successor.
	if err := s.config.Store.Barrier(ctx); err != nil {
		return nil, errUnavailable
	}
	st := s.config.Store.State()
	cluster, err := s.config.Authenticate(ctx)
	if err != nil {
		return nil, err
	}
	if meshca.Version(st, cluster) == "" {
		return nil, status.Errorf(codes.FailedPrecondition, "the hub does not issue the mesh CA of cluster %s", cluster.ShortClusterName())
	}

	spec := st.MeshCA()
	constraints := meshca.ConstraintsOf(st.ForCluster(cluster).Get(cluster).ClusterSpec())
	constraints.Namespace = r.Namespace
	constraints.Revisions = append(constraints.Revisions, r.Revisions...)
	var chain []*x509.Certificate
	issuer, err := meshca.Parse(spec.Current.Chain, spec.Current.PrivateKey)
	if err == nil {
		chain, err = issuer.IssueClusterCA(a.key, constraints, s.config.Now())
	}
	if err != nil {
		return nil, status.Errorf(codes.FailedPrecondition,
			"the hub can't use its issuing CA (%v): replace it with `meshwright admin ca rotate`",
			err)
	}
	s.meshCAs.Inc()
	s.config.Logger.InfoContext(ctx, "mesh CA issued to an agent", "cluster", cluster.ClusterName(), "peer", peerAddress(ctx),
		"trust_domain", constraints.TrustDomain,
		"serial", chain[0].SerialNumber.Text(16), "not_after", chain[0].NotAfter)
	return &agentpb.MeshCAResponse{
		Chain:     meshca.EncodeCertificates(chain...),
		Roots:     meshca.Roots(spec),
		ChangedAt: timestamppb.New(spec.ChangedAt),
	}, nil
}
