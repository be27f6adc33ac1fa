package intentapi

import (
	"net/http"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/conflict"
	"github.com/meshwright/meshwright/internal/state"
)

// The lifetime of join tokens.
const (
	defaultTokenLifetime = time.Hour
	maxTokenLifetime     = 7 * 24 * time.Hour
)

// A cluster has at most maxJoinTokens. Those that expired longer than tokenMemory ago do not
// count: until then, an agent that comes too late hears why it is refused.
const (
	maxJoinTokens = 100
	tokenMemory   = 24 * time.Hour
)

// createJoinToken makes a token with which one agent can join. It also makes the agent
// authority if the store has none.
func createJoinToken(r *request) (*rest.Response, error) {
	body, err := r.ReadForm("JoinTokenRequest")
	if err != nil {
		return nil, err
	}
	lifetime := defaultTokenLifetime
	spec, _ := body["spec"].(map[string]any)
	if text, ok := spec["validFor"].(string); ok {
		if lifetime, err = time.ParseDuration(text); err != nil || lifetime < time.Second || lifetime > maxTokenLifetime {
			return nil, &intent.Error{Kind: intent.Invalid, Detail: "the request for a join token is invalid", Violations: []field.Violation{
				{Field: "/spec/validFor", Message: "must be a duration from 1s to 168h, such as 30m"},
			}}
		}
	}
	cluster, err := r.Path()
	if err != nil {
		return nil, err
	}
	token, hash := access.NewJoinToken(cluster)
	answer := response.JoinToken{Cluster: cluster.ClusterName(), Token: token, ExpiresAt: r.CommandTime().Add(lifetime)}
	done, err := r.changeAgent(cluster, func(agent *intent.AgentSpec) ([]intent.Op, error) {
		agent.JoinTokens = slices.DeleteFunc(slices.Clone(agent.JoinTokens), func(t intent.JoinToken) bool { return r.Now().Sub(t.ExpiresAt) > tokenMemory })
		if len(agent.JoinTokens) >= maxJoinTokens {
			return nil, intent.Errorf(intent.Conflict, "the cluster has %d join tokens, which is the limit: wait until some have expired, or revoke all of them together with the certificates of its agents", maxJoinTokens)
		}
		agent.JoinTokens = append(agent.JoinTokens, intent.JoinToken{Hash: hash, ExpiresAt: answer.ExpiresAt})
		ops, err := r.newAgentAuthority()
		answer.Warnings = r.warnUnencryptedKeys(ops)
		return ops, err
	})
	if err != nil {
		return nil, err
	}
	r.Gin.Header("Cache-Control", "no-store")
	return &rest.Response{Status: http.StatusCreated, Body: answer, Revision: done.Revision}, nil
}

// newAgentAuthority returns the operation that creates an agent authority, or none if the
// store has one.
func (r *request) newAgentAuthority() ([]intent.Op, error) {
	if r.Set.Get(intent.AgentAuthorityPath) != nil {
		return nil, nil
	}
	authority, err := access.NewAuthority(r.Now())
	if err != nil {
		return nil, err
	}
	spec, err := authority.Spec()
	if err != nil {
		return nil, err
	}
	o := &intent.Object{Path: intent.AgentAuthorityPath, Metadata: intent.Metadata{Name: intent.AgentAuthorityPath.Name()}, Spec: spec}
	return []intent.Op{{Method: intent.Put, Path: o.Path, Object: o, IfNoneMatch: true}}, nil
}

// revokeAgents revokes the certificates of a cluster's agents, and its join tokens.
func revokeAgents(r *request) (*rest.Response, error) {
	return r.respondWithAgent(func(cluster intent.Path, agent *intent.AgentSpec) {
		agent.JoinTokens = nil
		// Certificates have no fractions of seconds, and may be from this second.
		next := r.Set.AgentCertificatesValidFrom(cluster).Add(time.Second)
		if agent.CertificatesValidFrom = r.CommandTime().Truncate(time.Second); agent.CertificatesValidFrom.Before(next) {
			agent.CertificatesValidFrom = next
		}
	})
}

// respondWithAgent changes the agent record of the cluster in the request's URL, and
// returns it.
func (r *request) respondWithAgent(change func(cluster intent.Path, agent *intent.AgentSpec)) (*rest.Response, error) {
	cluster, err := r.Path()
	if err != nil {
		return nil, err
	}
	done, err := r.changeAgent(cluster, func(agent *intent.AgentSpec) ([]intent.Op, error) {
		change(cluster, agent)
		return nil, nil
	})
	if err != nil {
		return nil, err
	}
	o := done.Objects[0]
	return &rest.Response{Status: http.StatusOK, Body: codec.RedactKeys(o), ETag: o.Metadata.ResourceVersion, Revision: done.Revision}, nil
}

// changeAgent changes the agent record of a cluster, and applies the operations that change
// returns in the same transaction. It starts again when somebody else has changed the record
// or the authority at the same moment.
func (r *request) changeAgent(cluster intent.Path, change func(*intent.AgentSpec) ([]intent.Op, error)) (state.Result, error) {
	if err := r.Barrier(); err != nil {
		return state.Result{}, err
	}
	var done state.Result
	err := conflict.Retry(r.Store, func(set *state.Set) error {
		if r.Set = set; set.Get(cluster) == nil {
			return objectNotFound(cluster)
		}
		agent := set.Agent(cluster)
		others, err := change(&agent)
		if err != nil {
			return err
		}
		command := state.Command{Kind: state.Transact, Ops: append([]intent.Op{set.PutAgent(cluster, agent)}, others...)}
		r.SetAuthor(&command)
		done, err = r.Propose(command)
		return err
	})
	return done, err
}
