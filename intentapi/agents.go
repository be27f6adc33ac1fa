package intentapi

import (
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// revokeAgents revokes the certificates of a cluster's agents, and its join tokens.
func revokeAgents(r *request) (*rest.Response, error) {
	return r.respondWithAgent(func(cluster intent.Path, agent *intent.AgentSpec) {
		agent.JoinTokens = nil
		r.revokeCertificates(cluster, agent)
	})
}

// revokeCertificates changes an agent record so that no certificate issued so far counts.
func (r *request) revokeCertificates(cluster intent.Path, agent *intent.AgentSpec) {
	// Certificates have no fractions of seconds, and may be from this second.
	next := r.Set.AgentCertificatesValidFrom(cluster).Add(time.Second)
	if agent.CertificatesValidFrom = r.CommandTime().Truncate(time.Second); agent.CertificatesValidFrom.Before(next) {
		agent.CertificatesValidFrom = next
	}
}

// respondWithAgent changes the agent record of the cluster in the request's URL, and
// returns it.
func (r *request) respondWithAgent(change func(cluster intent.Path, agent *intent.AgentSpec)) (*rest.Response, error) {
	cluster, err := r.Path()
	if err != nil {
		return nil, err
	}
	done, err := r.commitLatest(func() ([]intent.Op, error) {
		if r.Set.Get(cluster) == nil {
			return nil, objectNotFound(cluster)
		}
		agent := r.Set.Agent(cluster)
		change(cluster, &agent)
		return []intent.Op{r.Set.PutAgent(cluster, agent)}, nil
	})
	if err != nil {
		return nil, err
	}
	o := done.Objects[0]
	return &rest.Response{Status: http.StatusOK, Body: codec.RedactKeys(o), ETag: o.Metadata.ResourceVersion, Revision: done.Revision}, nil
}
