package node

import (
	"slices"

	"github.com/meshwright/meshwright/internal/access"
)

var (
	unauthenticatedREST   = access.Risk{Name: "unauthenticated-rest", Effect: "anyone who can reach --rest-addr from another machine has admin access"}
	plaintextREST         = access.Risk{Name: "plaintext-rest", Effect: "an attacker on the network can read and modify REST requests, including their tokens and private keys"}
	anyHost               = access.Risk{Name: "any-host", Effect: "a web page can use DNS rebinding to call a REST API that has no authentication"}
	plaintextXDS          = access.Risk{Name: "plaintext-xds", Effect: "an attacker on the network can read and modify the configuration that --xds-addr serves"}
	unauthenticatedRaft   = access.Risk{Name: "unauthenticated-raft", Effect: "anyone who can reach --raft-addr, including every local user, can read and modify all data"}
	plaintextGenerators   = access.Risk{Name: "plaintext-generators", Effect: "an attacker on the network can read intents and modify the objects that generators return"}
	plaintextOrchestrator = access.Risk{Name: "plaintext-orchestrator", Effect: "an attacker on the network can read the token in --orchestrator-token-file"}
)

// Risks lists the valid values of [Config.Insecure].
var Risks = access.Risks{
	unauthenticatedREST, plaintextREST, anyHost, plaintextXDS, unauthenticatedRaft, plaintextGenerators, plaintextOrchestrator,
}

func (c Config) accepts(r access.Risk) bool { return slices.Contains(splitList(c.Insecure), r.Name) }

// mustStayAlone reports whether the node must refuse connections from other nodes. Without Raft certificates,
// it can't distinguish other nodes from local users, who could then bypass the REST API's authentication.
func (c Config) mustStayAlone() bool {
	return c.requiresRESTCredentials() && c.RaftCert == "" && !c.accepts(unauthenticatedRaft)
}

// raftRemedy is the advice for allowing other members to join.
var raftRemedy = "specify --raft-cert, --raft-key and --raft-ca, or " + unauthenticatedRaft.Acceptance()
