package node

import (
	"slices"

	"github.com/meshwright/meshwright/internal/access"
)

var (
	unauthenticatedREST   = access.Risk{Name: "unauthenticated-rest", Effect: "whoever reaches --rest-addr from another machine is an admin"}
	plaintextREST         = access.Risk{Name: "plaintext-rest", Effect: "the network can read and change REST requests, with their tokens and private keys"}
	anyHost               = access.Risk{Name: "any-host", Effect: "a web page can call a REST API without authentication by DNS rebinding"}
	plaintextXDS          = access.Risk{Name: "plaintext-xds", Effect: "the network can read and change the configuration that --xds-addr serves"}
	unauthenticatedRaft   = access.Risk{Name: "unauthenticated-raft", Effect: "whoever reaches --raft-addr, including every local user, can read and change everything"}
	plaintextGenerators   = access.Risk{Name: "plaintext-generators", Effect: "the network can read intents, and change the objects of generators"}
	plaintextOrchestrator = access.Risk{Name: "plaintext-orchestrator", Effect: "the network can read the token of --orchestrator-token-file"}
)

// Risks are the values of [Config.Insecure].
var Risks = access.Risks{
	unauthenticatedREST, plaintextREST, anyHost, plaintextXDS, unauthenticatedRaft, plaintextGenerators, plaintextOrchestrator,
}

func (c Config) accepts(r access.Risk) bool { return slices.Contains(splitList(c.Insecure), r.Name) }

// mustStayAlone reports whether the node must refuse all other nodes. Without certificates it can't
// tell them from local users, who would so get around the authentication of the REST API.
func (c Config) mustStayAlone() bool {
	return c.requiresRESTCredentials() && c.RaftCert == "" && !c.accepts(unauthenticatedRaft)
}

// raftRemedy says how a node gets other members.
var raftRemedy = "give --raft-cert, --raft-key and --raft-ca, or " + unauthenticatedRaft.Acceptance()
