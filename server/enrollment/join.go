package enrollment

import (
	"context"
	"crypto/ecdsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/conflict"
	"github.com/meshwright/meshwright/internal/state"
)

// Join exchanges a join token for the first certificate of an agent.
func (s *Server) Join(ctx context.Context, r *agentpb.JoinRequest) (*agentpb.Credentials, error) {
	return s.answer(ctx, "join", func() (*agentpb.Credentials, error) {
		key, err := parseRequest(r.CertificateRequest)
		if err != nil {
			return nil, err
		}
		set, cluster, err := s.useToken(ctx, r.Token, key)
		if err != nil {
			return nil, err
		}
		return s.issue(set, cluster, key)
	})
}

// useToken uses up a join token for a key. It returns the cluster, and the Set in which the
// token was good: a revocation that comes later must count for the certificate.
func (s *Server) useToken(ctx context.Context, token string, key *ecdsa.PublicKey) (*state.Set, intent.Path, error) {
	cluster, hash := access.ParseJoinToken(token)
	if cluster == "" {
		return nil, "", refusef(codes.InvalidArgument, "this is not a join token: `meshwright cluster token PROVIDER/CLUSTER` makes one")
	}
	der, err := x509.MarshalPKIXPublicKey(key)
	if err != nil {
		return nil, "", fmt.Errorf("encode the public key: %w", err)
	}
	sum := sha256.Sum256(der)
	user := hex.EncodeToString(sum[:])
	if err := s.config.Store.Barrier(ctx); err != nil {
		return nil, "", err
	}
	var checked *state.Set
	err = conflict.Retry(s.config.Store, func(set *state.Set) error {
		checked = set
		now := s.config.Now()
		agent := set.Agent(cluster)
		agent.JoinTokens = slices.Clone(agent.JoinTokens)
		i := slices.IndexFunc(agent.JoinTokens, func(t intent.JoinToken) bool { return t.Hash == hash })
		if i < 0 {
			return refusef(codes.Unauthenticated, "the join token is not known: it is old, or it was revoked, or its cluster was deleted: make a new one")
		}
		t := &agent.JoinTokens[i]
		switch isUsed := !t.UsedAt.IsZero(); {
		case isUsed && t.UsedBy != user:
			return refusef(codes.Unauthenticated, "the join token was used at %s, and is good for one agent: make a new one", t.UsedAt.Format(time.RFC3339))
		case !now.Before(t.ExpiresAt):
			return refusef(codes.Unauthenticated, "the join token expired at %s: make a new one", t.ExpiresAt.Format(time.RFC3339))
		case isUsed: // the agent asks again because it did not get the answer
			return nil
		}
		t.UsedAt, t.UsedBy = now.UTC().Truncate(time.Millisecond), user
		_, err := s.config.Store.Propose(ctx, state.Command{
			Kind: state.Transact, At: t.UsedAt, By: access.AgentName(cluster), Ops: []intent.Op{set.PutAgent(cluster, agent)},
		})
		if err != nil {
			return fmt.Errorf("use up a join token: %w", err)
		}
		return nil
	})
	return checked, cluster, err
}
